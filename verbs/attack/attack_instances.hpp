// Other instances of an experiment's protocol: those that a campaign draws, and smaller ones for its finding.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "experiment/experiment.hpp"
#include "net/world/scope.hpp"
#include "protocols/core/range.hpp"
#include "support/function_ref.hpp"

namespace parley {
struct ProtocolTable;
}

namespace parley::verbs {

// A kit's adapter declares a durable state or files only to have its library's recovery tested. So its nodes restart
// unless the experiment gives attack/crashes. The documents get the number too, for traces and scenarios.
void add_default_restarts(const ProtocolTable& table, std::span<Experiment> instances);

// Different instances, each one of `given` with parameters drawn from `ranges`, of those that `accepts` accepts.
// Throws InputError if the experiment pins what is not drawn.
std::vector<Experiment> drawn_instances(std::span<const Experiment> given, std::span<const ParameterRange> ranges,
                                        std::uint64_t seed, FunctionRef<bool(const Experiment&)> accepts);

// Instances of fewer processes, the smallest first, that are as resilient as the experiment's, and in which as many
// more than t are faulty. They need not be valid.
std::vector<Experiment> smaller_instances(const Experiment& experiment);

// The arguments of --set that turn `from` into `to`.
std::vector<std::string> settings_between(const Experiment& from, const Experiment& to);

// The sizes with one more faulty process, the smallest first; none if the experiment or the protocol fixes n or t.
std::vector<Experiment> instances_with_next_t(const Experiment& given, std::span<const ParameterRange> ranges);

// Names the sizes that had runs, unless only the first instance's size had any. `runs` is by instance.
void add_sizes(std::span<const Experiment> instances, std::span<const std::uint64_t> runs, world::Scope& scope);

}  // namespace parley::verbs
