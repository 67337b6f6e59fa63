// The sections of an experiment that are for one verb each. All functions throw InputError.
#pragma once

#include "experiment/experiment.hpp"

namespace parley::experiment {

// The sum of parameters/stake, or n without it. The next two take it as `n`, which limits their fault budgets.
std::uint64_t total_weight(const Experiment& experiment);
ExploreSection read_explore(const Place& place, std::uint64_t n);
AttackSection read_attack(const Place& place, std::uint64_t n);
// `folder` is the experiment's.
VerifySection read_verify(const Place& place, const std::filesystem::path& folder);
DeploySection read_deploy(const Place& place);

std::uint32_t whole32(const Place& place, std::uint64_t least, std::uint64_t most = 0xffffffff);
std::vector<std::string> read_names(const Place& place);

}  // namespace parley::experiment
