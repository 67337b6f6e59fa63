// Runs as drawings.
#pragma once

#include <string>

#include "models/first_order/run.hpp"

namespace parley::first_order {

// An SVG document with a column for each element and a panel for each state. A table entry is a line that joins its
// arguments; the first panel shows all entries that are not false, the others what their step changed.
std::string to_svg(const Model& model, const Run& run);

}  // namespace parley::first_order
