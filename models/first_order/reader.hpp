// Reads models in mypyvy's .pyv language, in the new() and the old() dialect.
#pragma once

#include <string_view>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// Throws InputError(file, "line L, column C", expectation). Any bytes are safe to read.
Model read_pyv(std::string_view text, std::string_view file);

}  // namespace parley::first_order
