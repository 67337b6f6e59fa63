// Looks for a deadline beyond the end of a stalled run, by leaps of its counters. Such a leap is no step of the fault
// model, so it can raise a doubt about a violation, but never show one.
#pragma once

#include "checker/campaign/monitors/counters.hpp"

namespace parley::faults::campaign {

// A run that begins with a leap in the world of the first reading.
struct LeapTrial {
  FunctionRef<void(Snapshot&)> leap;
  FunctionRef<void(const Snapshot&)> watch;  // after each round
  std::uint64_t steps = 0;                   // until the deadline; the run goes on for a while after them
  bool is_brief = false;                     // one of thousands, for which that while is short
};

// Returns the properties that the trial fulfils. Nothing if a handler fails or time is up.
using PlayTrial = FunctionRef<std::optional<PropertySet>(const LeapTrial&)>;

// The properties that a deadline beyond the last reading may fulfil. Guesses at its value end after `most_steps`.
PropertySet awaiting_deadlines(const Counters& counters, PlayTrial play, std::uint64_t most_steps);

}  // namespace parley::faults::campaign
