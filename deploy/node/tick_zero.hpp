// The moment from which all nodes of a launched cluster count. Each node says "linked" once it has its links. The
// launcher then writes the moment beside the cluster file, where restarted nodes and clients find it too.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <optional>

namespace parley::deploy {

// The milliseconds from tick 0 to the first step of a node; negative if it does not wait.
inline constexpr const char* kFirstStepVariable = "PARLEY_FIRST_STEP_MS";
// Set for a cluster that serves without an end: nobody will compare what its servers applied.
inline constexpr const char* kServesVariable = "PARLEY_SERVES";
inline constexpr const char* kTickZeroFile = "tick-zero";
inline constexpr const char* kEndingFile = "ending";  // exists while the launcher stops all nodes together
inline constexpr std::chrono::milliseconds kTickZeroPoll{20};

inline std::optional<std::chrono::steady_clock::time_point> read_tick_zero(const std::filesystem::path& cluster_file) {
  std::int64_t micros = 0;
  if (!(std::ifstream(cluster_file.parent_path() / kTickZeroFile) >> micros)) return std::nullopt;
  return std::chrono::steady_clock::time_point(std::chrono::microseconds(micros));
}

}  // namespace parley::deploy
