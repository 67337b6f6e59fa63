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
  kStall,
  kLivelock,  // the adversary keeps it going (search/livelock.hpp)
  kStarved,
  // Undecided.
  kCounting,
  kBackingOff,
  kTooSlow,
  kUnlucky,
  kBeyondTime,
  kPostponed,  // by the adversary of a livelock
};

// Of the stretch in which some properties have been unfulfilled all the time.
struct ProgressSoFar {
  bool is_open = true;     // there are such properties
  bool is_quiet = false;   // no message is in flight, and no timer armed
  bool is_cyclic = false;  // the whole state has returned, with no random draw and no look at a clock
  bool client_starves = false;
  std::uint64_t epochs = 0;
  std::uint64_t steps = 0;      // that no faulty process made or caused
  bool is_counting = false;     // a correct process keeps changing or reading its clock, with no new message
  bool is_backing_off = false;  // a timeout is growing, and may not be long enough yet
  bool is_out_of_budget = false;
};

// A stall needs many epochs, or fewer that take many steps.
struct Patience {
  std::uint64_t many_epochs = 0;
  std::uint64_t least_epochs = 0;
  std::uint64_t many_steps = 0;
};

constexpr Liveness classify(const ProgressSoFar& so_far, const Patience& patience) {
  if (!so_far.is_open) return Liveness::kSatisfied;
  if (so_far.is_quiet) return Liveness::kDeadlock;
  if (so_far.is_cyclic) return Liveness::kCycle;
  if (so_far.client_starves) return Liveness::kStarved;
  const bool has_many_steps = so_far.steps >= patience.many_steps;
  const bool has_waited =
      so_far.epochs >= patience.many_epochs || (has_many_steps && so_far.epochs >= patience.least_epochs);
  if (has_waited && !so_far.is_counting && !so_far.is_backing_off) return Liveness::kStall;
  if (so_far.is_counting && (so_far.is_out_of_budget || (has_waited && has_many_steps))) return Liveness::kCounting;
  if (!so_far.is_out_of_budget) return Liveness::kKeepRunning;
  return so_far.is_backing_off ? Liveness::kBackingOff : Liveness::kTooSlow;
}

constexpr bool is_violation(Liveness liveness) {
  return liveness >= Liveness::kDeadlock && liveness <= Liveness::kStarved;
}

constexpr bool is_undecided(Liveness liveness) {
  return liveness >= Liveness::kCounting;
}

constexpr bool needs_more_steps(Liveness liveness) {
  return liveness >= Liveness::kCounting && liveness <= Liveness::kTooSlow;
}

constexpr std::string_view why_undecided(Liveness liveness) {
  if (liveness == Liveness::kCounting) return "a process was still counting, perhaps towards a deadline";
  if (liveness == Liveness::kUnlucky) return "progress came only with rare values of context.choose";
  if (liveness == Liveness::kBeyondTime)
    return "a timer of over 2^46 ticks fired early, or time ran out after 2^53; explore has no such limit";
  if (liveness == Liveness::kPostponed)
    return "the adversary kept preventing progress, but a process was still counting, perhaps towards a deadline";
  return liveness == Liveness::kBackingOff ? "a timeout was still growing" : "too few timeouts had run out";
}

}  // namespace parley::faults::campaign
