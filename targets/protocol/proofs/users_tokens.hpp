// The tokens of a protocol's own files, in the preprocessor's output for symbolic_module.cpp.in.
#pragma once

#include <string_view>
#include <vector>

namespace parley::targets {

struct PlacedToken {
  std::string_view text;
  std::string_view file;
  std::size_t line = 0;
};

// Without what system headers and their macros put there. They point into `text`.
std::vector<PlacedToken> users_tokens(std::string_view text);

// `words` has a space before and after each.
bool is_among(std::string_view word, std::string_view words);

}  // namespace parley::targets
