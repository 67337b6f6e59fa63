// The TLA+ modules that need no file.
#pragma once

#include <string>
#include <string_view>

namespace parley::finite {

// Empty if there is none of that name.
std::string built_in_module(std::string_view name);

}  // namespace parley::finite
