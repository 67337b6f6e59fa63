// The cause of a finding that a search has made.
#pragma once

#include "experiment/result.hpp"
#include "verbs/driver/cause.hpp"

namespace parley::explain {

// What the steps show. It runs no code, so it serves for a run that is yet to be shrunk.
driver::Cause cause_of_steps(const std::string& property, const world::Trace& trace);

// Of the result's first trace, with what tells one failure or stall from another. It may execute the trace again.
driver::Cause cause_of_finding(const VerbResult& result, std::span<const PropertyInfo> properties);

// What tells a suspected stall from others, whatever has led to it: where threads are blocked, or else which kinds of
// message the correct processes keep sending. It executes the trace again.
struct LookOfStall {
  driver::Cause cause;
  bool names_places = false;
  std::string text = {};  // such as "it repeats Ask, Grant"
};
LookOfStall look_of_stall(const world::Trace& trace);

}  // namespace parley::explain
