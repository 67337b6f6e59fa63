// Whether each of some patterns can have a value of its own: a perfect bipartite matching.
#pragma once

#include <cstddef>
#include <vector>

namespace parley::scenario {

// `fits` takes the index of a pattern and that of a value.
template <class Fits>
bool can_pair_off(std::size_t patterns, std::size_t values, const Fits& fits) {
  if (patterns != values) return false;
  const std::size_t nobody = patterns;
  std::vector<std::size_t> owners(values, nobody);
  std::vector<bool> tried;
  const auto augment = [&](const auto& self, std::size_t pattern) -> bool {
    for (std::size_t at = 0; at < values; ++at) {
      if (tried[at] || !fits(pattern, at)) continue;
      tried[at] = true;
      if (owners[at] != nobody && !self(self, owners[at])) continue;
      owners[at] = pattern;
      return true;
    }
    return false;
  };
  for (std::size_t pattern = 0; pattern < patterns; ++pattern) {
    tried.assign(values, false);
    if (!augment(augment, pattern)) return false;
  }
  return true;
}

}  // namespace parley::scenario
