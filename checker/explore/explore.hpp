// Exhaustive exploration of a small instance of a protocol: every schedule, every message of the Byzantine processes,
// every choice of a handler, and faults within budgets. See docs/explore.md for what the verdicts mean.
#pragma once

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "checker/explore/counterexample.hpp"
#include "checker/explore/options.hpp"
#include "checker/explore/walk.hpp"
#include "protocols/core/erase.hpp"
#include "protocols/core/topology.hpp"

namespace parley::explore {

template <Process P>
struct Exploration {
  ExploreResult result;
  // As result.properties: the events that violate or witness each, for a World of the same correct processes.
  std::array<std::optional<std::vector<world::Event<P>>>, 32> events;
};

// Classes of processes that the configuration does not tell apart: the correct and the Byzantine ones that it does not
// name. Whether handlers treat them alike is found out during the search.
template <Process P>
std::vector<std::vector<ProcessId>> alike_processes(const typename P::Config& config, const ProcessSet& byzantine) {
  const ProcessSet named = named_processes(config);
  std::vector<std::vector<ProcessId>> classes(2);
  for (std::uint32_t id = 0; id < config.n; ++id)
    if (!named.contains(ProcessId{id})) classes[byzantine.contains(ProcessId{id}) ? 1 : 0].push_back(ProcessId{id});
  std::erase_if(classes, [](const auto& members) { return members.size() < 2; });
  return classes;
}

namespace explore_detail {

inline CollapseOptions collapse_options(const ExploreOptions& options) {
  CollapseOptions collapse;
  collapse.faults = options.faults;
  collapse.crashes = options.crashes;
  collapse.restarts = options.restarts;
  collapse.losses = options.losses;
  collapse.duplications = options.duplications;
  collapse.explore_starts = options.explore_starts;
  collapse.loses_at_crashed = options.loses_at_crashed && !options.has_old_crashes;
  collapse.interrupted = [&limits = options.limits] { return limits.interrupted(); };
  return collapse;
}

}  // namespace explore_detail

Exploration<Erased> explore_erased(const ErasedConfig& config, const ExploreOptions& options);
std::unique_ptr<Walk> walk_erased(const ErasedConfig& config, const ExploreOptions& options);

// Throws NotApplicable when the adversary's alphabet is too large to enumerate.
template <Process P>
ExploreResult explore(const typename P::Config& config, const ExploreOptions& options) {
  return explore_erased(erase_config<P>(config), options).result;
}

}  // namespace parley::explore
