// The mix of a run, drawn from its seed: swarm testing (Groce et al., ISSTA 2012). A run that has everything at once
// hides what a run with little of it finds.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/campaign/coverage.hpp"
#include "checker/campaign/options.hpp"
#include "faults/attack.hpp"
#include "faults/plan.hpp"
#include "protocols/core/random.hpp"

namespace parley::faults {

struct AttackShape {
  std::string name;
  std::vector<std::string> parameters;
};

// What there is to draw from, for one protocol and one set of options.
struct SwarmSpace {
  std::uint32_t n = 0;          // processes 0 .. n-1 can be faulty
  std::uint32_t processes = 0;  // with clients
  bool durable = false;         // the protocol keeps something across crashes, so that a restart is no fault
  bool second_face = false;     // the protocol declares one
  bool has_timers = false;
  bool stands_liars = true;    // else nobody lies unless that is asked for by name
  ProcessSet may_lose_folder;  // by the protocol's promise
  std::vector<std::string> kinds;
  std::vector<AttackShape> attacks;
  bool attacks_alone = false;           // they are among the strategies that may be drawn
  std::vector<std::size_t> strategies;  // indexes into StrategySpec's alternatives
  CampaignOptions options;
  std::vector<std::uint64_t> stake = {};  // by server; if there is any, options.faulty is an amount of it

  // The budget as a number of processes, out of `most`.
  std::uint32_t faulty_of(std::uint32_t most) const {
    return options.faulty < most ? static_cast<std::uint32_t>(options.faulty) : most;
  }
  std::uint64_t weight(ProcessId id) const { return id.value < stake.size() ? stake[id.value] : 1; }
  std::uint32_t max_steps() const { return options.max_steps != 0 ? options.max_steps : 200 + 20 * n * n; }
  // Whether the first phase is too short for a message to be late: so are experiments with synchronous rounds made.
  bool is_synchronous() const { return options.max_steps != 0 && options.max_steps <= 5; }
  std::uint32_t healthy_steps() const { return options.healthy_steps != 0 ? options.healthy_steps : 5 * max_steps(); }
};

// Names of the strategies, in the order of StrategySpec's alternatives.
const std::vector<std::string_view>& strategy_names();

// Whether the strategy means nothing where nothing is durable.
bool is_of_the_disk(std::string_view strategy);

// Fills in `space.strategies`: those that the options want and that mean something for the protocol.
void choose_strategies(SwarmSpace& space);

// `alternative` is one of `space.strategies`.
StrategySpec draw_strategy(Rng& rng, const SwarmSpace& space, std::size_t alternative);

// Who is faulty, and how: the plan of the options, or a drawn one.
FaultPlan draw_faults(Rng& rng, const SwarmSpace& space);

// The servers that the budget allows to be faulty beside these.
std::vector<ProcessId> corruptible(const SwarmSpace& space, const std::vector<ByzantineFault>& faulty);

void count_strategies(const FaultPlan& plan, Coverage& coverage);

SwarmSpace swarm_space(CampaignOptions options, const ProtocolFacts& facts, std::uint32_t n, std::uint32_t processes);

template <Process P>
SwarmSpace swarm_space(CampaignOptions options, const typename P::Config& config) {
  if constexpr (requires { P::fallible(config); })
    if (options.faulty_processes.empty()) options.faulty_processes = P::fallible(config);
  SwarmSpace space = swarm_space(std::move(options), facts_of<P>(config), config.n, process_count(config));
  space.stake.assign(server_weights(config).begin(), server_weights(config).end());
  space.may_lose_folder = may_lose_folder<P>(config);
  if (!space.options.kinds.empty()) space.kinds = space.options.kinds;
  return space;
}

}  // namespace parley::faults
