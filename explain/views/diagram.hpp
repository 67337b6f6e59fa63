// A run as a space-time diagram: one column a process, time downwards, an arrow for each delivery.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "net/world/trace.hpp"

namespace parley::explain {

// How many steps are drawn at most; the rest is summed up in a last line.
struct DiagramLimits {
  std::size_t steps = 160;
};

// A diagram of more columns cannot be read.
inline constexpr std::uint64_t kMostDrawn = 16;

// Self-contained SVG, scaled to the width it is given. REQUIRES: processes_in(trace) <= kMostDrawn.
std::string to_svg(const world::Trace& trace, const DiagramLimits& limits = {});

// A listing for terminals: the lines of one step, and those of `steps` steps, of which the middle may be left out
// except for the rows in `kept`.
std::string step_text(const world::Trace& trace, const world::TraceStep& step, std::size_t row);
std::string list_steps(std::size_t steps, const DiagramLimits& limits,
                       const std::function<std::string(std::size_t row)>& text_of,
                       const std::set<std::size_t>& kept = {});

// For a terminal: messages may hold any bytes.
std::string printable(const std::string& text);

// The number of processes that a trace speaks of: one more than the largest id, whatever the instance's size.
std::uint64_t processes_in(const world::Trace& trace);

}  // namespace parley::explain
