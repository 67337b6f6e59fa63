// Writes out the `repeat` blocks of a scenario's text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace parley::scenario {

struct UnrolledText {
  std::string text;
  std::vector<std::size_t> lines;  // for each line of `text`, its number in the file
};

// Throws InputError with the line.
UnrolledText unroll(std::string_view text, const std::string& file);

}  // namespace parley::scenario
