// What a launched node has counted, in a file that outlasts its crashes. Each life adds one line of counters, which it
// rewrites in place, and a line for each mark of an operation.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "net/tcp/file.hpp"
#include "protocols/core/problems/operations.hpp"

namespace parley::cli {

struct TimedMark {
  std::uint64_t micros = 0;  // from tick 0
  ProcessId process;
  problems::OperationMark mark;
};

class TallyFile {
 public:
  // Throws EnvironmentError.
  TallyFile(const std::filesystem::path& folder, std::uint32_t id);

  void add(const TimedMark& timed);
  // What a full disk refuses is written with the next call.
  void write(const nlohmann::json& counters);

 private:
  tcp::File file_;
  std::uint64_t counters_at_ = 0;
  std::uint64_t end_ = 0;
  std::string counters_;  // as written
  std::string marks_;     // not yet written
};

// Of all processes and lives.
struct ClusterTally {
  std::map<std::string, double> counters;
  std::vector<TimedMark> marks;  // in order of time
};
ClusterTally read_tallies(const std::filesystem::path& folder, std::uint32_t processes);

}  // namespace parley::cli
