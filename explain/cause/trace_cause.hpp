// The cause of a finding that a search has made.
#pragma once

#include "experiment/driver/cause.hpp"
#include "experiment/result.hpp"

namespace parley::driver {

// What the steps show. It runs no code, so it serves for a run that is yet to be shrunk.
Cause cause_of_steps(const std::string& property, const world::Trace& trace);

// Of the result's first trace, with what tells one failure or stall from another. It may execute the trace again.
Cause cause_of_finding(const cli::VerbResult& result, std::span<const PropertyInfo> properties);

}  // namespace parley::driver
