// When a healthy phase violates an `eventually` property (docs/fault-model.md).
#pragma once

#include <cstdint>
#include <string_view>

namespace parley::faults::campaign {

enum class Liveness : std::uint8_t {
  kKeepRunning,
  kSatisfied,
  // Violations.
  kDeadlock,
  kCycle,
  kOverdue,   // past a declared bound
  kStall,     // past the derived bound
  kLivelock,  // the adversary keeps it going (search/livelock.hpp)
  kStarved,   // one client is past the derived bound
  // Undecided.
  kWithinBound,
  kBackingOff,
  kTooSlow,
  kBeyondTime,
  kPostponed,  // by the adversary of a livelock
  kUnsettled,  // an `eventually always` property was still relapsing
};

// Of the stretch in which some properties have been owed all the time.
struct ProgressSoFar {
  bool is_open = true;     // there are such properties
  bool is_quiet = false;   // no message is in flight, and no timer armed
  bool is_cyclic = false;  // the whole state has returned, with no random draw and no look at a clock
  bool is_past_declared_bound = false;
  bool is_past_derived_bound = false;
  bool client_starves = false;
  bool is_out_of_time = false;
  bool is_out_of_steps = false;
  // These only say why a run is undecided.
  bool has_declared_bound = false;
  bool is_backing_off = false;
};

constexpr Liveness classify(const ProgressSoFar& so_far) {
  if (so_far.is_open && so_far.is_quiet) return Liveness::kDeadlock;
  if (so_far.is_open && so_far.is_cyclic) return Liveness::kCycle;
  if (so_far.is_past_declared_bound) return Liveness::kOverdue;
  if (!so_far.is_open) return Liveness::kSatisfied;
  if (so_far.client_starves) return Liveness::kStarved;
  if (so_far.is_past_derived_bound) return Liveness::kStall;
  if (so_far.is_out_of_time) return Liveness::kBeyondTime;
  if (!so_far.is_out_of_steps) return Liveness::kKeepRunning;
  if (so_far.has_declared_bound) return Liveness::kWithinBound;
  return so_far.is_backing_off ? Liveness::kBackingOff : Liveness::kTooSlow;
}

constexpr bool is_violation(Liveness liveness) {
  return liveness >= Liveness::kDeadlock && liveness <= Liveness::kStarved;
}

constexpr bool is_undecided(Liveness liveness) {
  return liveness >= Liveness::kWithinBound;
}

constexpr bool needs_more_steps(Liveness liveness) {
  return (liveness >= Liveness::kWithinBound && liveness <= Liveness::kTooSlow) || liveness == Liveness::kUnsettled;
}

constexpr std::string_view why_undecided(Liveness liveness) {
  if (liveness == Liveness::kWithinBound) return "the declared bound had not run out";
  if (liveness == Liveness::kUnsettled) return "the property had not settled, and its bound had not run out";
  if (liveness == Liveness::kBeyondTime)
    return "a timer of over 2^46 ticks fired early, or time ran out after 2^53; explore has no such limit";
  if (liveness == Liveness::kPostponed)
    return "the adversary kept preventing progress, but a long timer or the declared bound had not run out";
  return liveness == Liveness::kBackingOff ? "a timeout was still growing, and attack/within declares no bound"
                                           : "too few timeouts had run out, and attack/within declares no bound";
}

}  // namespace parley::faults::campaign
