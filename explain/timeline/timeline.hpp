// Draws a linearizability violation: one bar per operation, from invocation to response. Only the order of times is
// kept, not their distances.
#pragma once

#include <string>
#include <string_view>

#include "checker/history/violation.hpp"

namespace parley::explain {

std::string timeline_text(const history::Violation& violation);

// A self-contained page.
std::string timeline_html(const history::Violation& violation, std::string_view title);

}  // namespace parley::explain
