// The value of --concurrency: a number of clients, or a multiple of the nodes such as 2n.
#pragma once

#include <charconv>
#include <cstdint>

#include "support/error.hpp"

namespace parley::targets {

inline std::uint32_t parse_concurrency(const std::string& text, std::uint32_t nodes) {
  const bool per_node = text.ends_with('n');
  const char* const end = text.data() + text.size() - (per_node ? 1 : 0);
  std::uint16_t count = 0;
  const auto [stop, error] = std::from_chars(text.data(), end, count);
  if (error != std::errc() || stop != end)
    throw InputError("command line", "--concurrency",
                     "expected a number up to 1000, or clients per node such as 2n; found " + text);
  return count * (per_node ? nodes : 1);
}

}  // namespace parley::targets
