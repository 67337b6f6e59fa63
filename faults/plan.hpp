// Who is faulty, and how: values that experiment files are read into, campaigns draw, and the shrinker makes smaller.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "faults/strategies/bit_rot.hpp"
#include "faults/strategies/clock.hpp"
#include "faults/strategies/craft.hpp"
#include "faults/strategies/crash.hpp"
#include "faults/strategies/delay.hpp"
#include "faults/strategies/drop_to_some.hpp"
#include "faults/strategies/equivocate.hpp"
#include "faults/strategies/fabricate.hpp"
#include "faults/strategies/full_disk.hpp"
#include "faults/strategies/lost_folder.hpp"
#include "faults/strategies/mirror.hpp"
#include "faults/strategies/mutate.hpp"
#include "faults/strategies/mute.hpp"
#include "faults/strategies/power_loss.hpp"
#include "faults/strategies/replay.hpp"
#include "faults/strategies/twins.hpp"
#include "protocols/core/facts.hpp"

namespace parley::faults {

// One of the protocol's own attacks (attack.hpp), by name.
struct ProtocolAttack {
  static constexpr std::string_view kName = "protocol";

  std::string attack;
  std::vector<std::pair<std::string, std::uint64_t>> parameters;
};

using StrategySpec = std::variant<Crash, Mute, Delay, DropToSome, Clock, PowerLoss, FullDisk, BitRot, WipedDisk, Replay,
                                  Equivocate, Twins, Mutate, Fabricate, ProtocolAttack, Craft, Censor, Mirror,
                                  LostFolder>;

inline std::string_view name_of(const StrategySpec& spec) {
  return std::visit([](const auto& strategy) { return strategy.kName; }, spec);
}

// Whether the process runs in two copies.
inline bool is_two_faced(const StrategySpec& spec) {
  return std::holds_alternative<Equivocate>(spec) || std::holds_alternative<Twins>(spec);
}

// Whether the process stops at a record that it cannot write, and has to be restarted.
inline bool stops_at_writes(const StrategySpec& spec) {
  return std::holds_alternative<PowerLoss>(spec) || std::holds_alternative<FullDisk>(spec);
}
// Whether a fault shows only when the process is restarted.
inline bool shows_at_restart(const StrategySpec& spec) {
  return std::holds_alternative<BitRot>(spec) || std::holds_alternative<WipedDisk>(spec) ||
         std::holds_alternative<LostFolder>(spec);
}

struct ByzantineFault {
  ProcessId process;
  std::vector<StrategySpec> strategies;  // the first next to the process; at most one that is two-faced
  Ticks from_tick = {};                  // after its start; until then it follows the protocol
};

// Whether a process with that strategy may say what an honest one would not, rather than only say less, later or
// sooner.
inline bool may_lie(const StrategySpec& spec) {
  return is_two_faced(spec) || std::holds_alternative<WipedDisk>(spec) || std::holds_alternative<Replay>(spec) ||
         std::holds_alternative<Mutate>(spec) || std::holds_alternative<Fabricate>(spec) ||
         std::holds_alternative<ProtocolAttack>(spec) || std::holds_alternative<Craft>(spec) ||
         std::holds_alternative<Censor>(spec) || std::holds_alternative<Mirror>(spec);
}
inline bool may_lie(const ByzantineFault& fault) {
  return std::any_of(fault.strategies.begin(), fault.strategies.end(),
                     [](const StrategySpec& spec) { return may_lie(spec); });
}

// What brings it about on a real host; to engines without one it is all the same.
enum class CrashCause : std::uint8_t { kKill, kSyncError, kTornWrite };
enum class PauseCause : std::uint8_t { kStop, kFullDisk };

// Their names in plans, by value.
inline constexpr std::array<std::string_view, 3> kCrashCauses{"kill", "sync_error", "torn_write"};
inline constexpr std::array<std::string_view, 2> kPauseCauses{"stop", "full_disk"};

// A crash that the network's scheduler carries out: all but what is durable is lost.
struct CrashFault {
  ProcessId process;
  Ticks at_tick;
  std::optional<Ticks> restart_at_tick;  // none: never
  CrashCause by = CrashCause::kKill;
};

// From then until then the process does nothing, and what reaches it waits.
struct PauseFault {
  ProcessId process;
  Ticks from_tick;
  Ticks until_tick;  // exclusive
  PauseCause by = PauseCause::kStop;
};

// Invariants: a process is named at most once among the Byzantine ones, and none of these is among the crashes.
struct FaultPlan {
  std::vector<ByzantineFault> byzantine;
  std::vector<CrashFault> crashes;
  ProcessSet churned;  // processes that come and go as their lifetimes are drawn; none of those above
  std::vector<PauseFault> pauses = {};
};

// The processes whose outputs do not count: those that may lie. A protocol that keeps something across crashes does not
// `forget`; where it does, one that restarts has forgotten its promises, and any faulty process is left out.
inline ProcessSet discounted(const FaultPlan& plan, bool forgets) {
  ProcessSet discounted;
  for (const ByzantineFault& fault : plan.byzantine)
    if (forgets || may_lie(fault)) discounted.insert(fault.process);
  if (!forgets) return discounted;
  for (const CrashFault& crash : plan.crashes) discounted.insert(crash.process);
  plan.churned.for_each([&](ProcessId process) { discounted.insert(process); });
  return discounted;
}

// Whether the process follows the protocol until it stops for good.
inline bool only_stops(const ByzantineFault& fault) {
  return !fault.strategies.empty() && std::ranges::all_of(fault.strategies, [](const StrategySpec& spec) {
    return std::holds_alternative<Crash>(spec);
  });
}

inline ProcessSet only_stopping(const FaultPlan& plan) {
  ProcessSet stopping;
  for (const ByzantineFault& fault : plan.byzantine)
    if (only_stops(fault)) stopping.insert(fault.process);
  for (const CrashFault& crash : plan.crashes) stopping.insert(crash.process);
  for (const CrashFault& crash : plan.crashes)
    if (crash.restart_at_tick) stopping.erase(crash.process);
  return stopping;
}

// The processes whose outputs the monitor of such a protocol does not get.
inline ProcessSet unheard(const FaultPlan& plan, const ProtocolFacts& facts) {
  ProcessSet unheard = discounted(plan, !facts.sees_restarted);
  if (facts.is_uniform) only_stopping(plan).for_each([&](ProcessId id) { unheard.erase(id); });
  return unheard;
}

// Those that restart without durable state, and whose outputs the monitor gets all the same. They are faulty, and
// invariants do not speak of their states.
inline ProcessSet seen_forgetful(const FaultPlan& plan, const ProtocolFacts& facts) {
  if (!facts.sees_restarted || facts.has_durable) return {};
  ProcessSet forgetful = plan.churned;
  for (const CrashFault& crash : plan.crashes)
    if (crash.restart_at_tick) forgetful.insert(crash.process);
  return forgetful;
}

// The plan of a run that is the same before `tick`, and in which no further process becomes faulty. One that `forgets`
// does so by a restart too.
inline FaultPlan plan_before(FaultPlan plan, std::uint64_t tick, bool forgets) {
  std::erase_if(plan.crashes, [tick](const CrashFault& crash) { return crash.at_tick.count >= tick; });
  for (CrashFault& crash : plan.crashes)
    if (forgets && crash.restart_at_tick && crash.restart_at_tick->count >= tick) crash.restart_at_tick.reset();
  return plan;
}

}  // namespace parley::faults
