// Shows a trace of `attack --bin` in its user's terms: n0 and c1 for p0 and p3, and each message under its own type.
// Other traces and texts pass unchanged.
#pragma once

#include "experiment/traces/foreign_body.hpp"
#include "explain/explanation.hpp"

namespace parley::explain {

std::string process_name(const world::Trace& trace, std::uint32_t process);

// Whether the trace is one of `attack --bin`.
bool is_foreign(const world::Trace& trace);

// Whether this is Parley's own process beside the nodes and their clients.
bool is_network(const world::Trace& trace, std::uint32_t process);

// Replaces each word such as p3.
std::string with_names(const world::Trace& trace, std::string_view text);

// The trace without Parley's own states, timers and outputs, and with a note for each message that does not arrive.
// None for the trace of another protocol.
std::optional<world::Trace> without_internals(const world::Trace& trace);

void use_own_names(const world::Trace& trace, Explanation& explanation);

}  // namespace parley::explain
