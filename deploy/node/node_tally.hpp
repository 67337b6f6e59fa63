// What a launched node has counted, in a file that outlasts its crashes. Each life adds one line of counters, which it
// rewrites in place, and a line for each mark of an operation. Other lines begin with a letter: `a` for digests of
// applied entries, `s` for what a strategy did since the last such line, `f` for a handler that failed, and `r` for the
// end of an offered request.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "faults/acts.hpp"
#include "net/tcp/file.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/problems/operations.hpp"

namespace parley::deploy {

struct TimedMark {
  std::uint64_t micros = 0;  // from tick 0
  ProcessId process;
  problems::OperationMark mark;
};

struct TimedRequest {
  std::uint64_t number = 0;
  std::uint64_t micros = 0;  // of its end, from tick 0
  bool has_failed = false;
};

class TallyFile {
 public:
  // Throws EnvironmentError.
  TallyFile(const std::filesystem::path& folder, std::uint32_t id);

  void add(const TimedMark& timed);
  void add(const TimedRequest& ended);
  void add(const faults::ActsByStrategy& acts);
  void add(const world::FailedStep& failed);
  void add_applied(ProcessId server, std::uint64_t index, std::uint32_t digest);
  // What a full disk refuses is written with the next call.
  void write(const nlohmann::json& counters);

 private:
  void add_line(const std::string& line);

  tcp::File file_;
  std::uint64_t counters_at_ = 0;
  std::uint64_t end_ = 0;
  std::string counters_;  // as written
  std::string marks_;     // not yet written, with the other lines
  // The entry that continues the last line of `marks_`, if that line has digests.
  std::optional<std::pair<ProcessId, std::uint64_t>> next_applied_;
};

// Digests of entries that a server applied one after another.
struct AppliedEntries {
  ProcessId server;
  std::uint64_t first_index = 0;
  std::vector<std::uint32_t> digests;
};

// Of all processes and lives.
struct ClusterTally {
  std::map<std::string, double> counters;
  std::vector<TimedMark> marks;  // in order of time
  std::vector<TimedRequest> requests;
  faults::ActsByStrategy acts;
  std::vector<AppliedEntries> applied;
  std::vector<world::FailedStep> failures;
};
ClusterTally read_tallies(const std::filesystem::path& folder, std::uint32_t processes);

}  // namespace parley::deploy
