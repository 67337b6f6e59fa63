// Square latency matrices in CSV (docs/graphs.md).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace parley::sim {

inline constexpr std::size_t kMaxLatencyRegions = 2500;

struct LatencyFile {
  std::vector<std::string> regions;          // empty if the file has no labels
  std::vector<std::vector<double>> latency;  // [from][to], at least 0, in the file's unit
  std::vector<std::string> warnings;
};

// Takes normalized text (support/text_file.hpp). Throws InputError with the line.
LatencyFile parse_latency_matrix(std::string_view text, std::string_view file);

}  // namespace parley::sim
