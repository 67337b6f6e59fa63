// The kafka workload: its requests, and what the replies reveal of each log.
#pragma once

#include <map>
#include <set>

#include "targets/foreign/workloads/client.hpp"

namespace parley::foreign {

// Sets the function, key and argument. A client polls only from offsets that its own polls have led to.
void draw_log_request(const Instance& instance, std::int64_t first_key, Offsets& positions, Request& request,
                      Choices& choices);
// Moves past the messages in the result of a poll.
void advance_positions(Offsets& positions, std::string_view result);

// Offsets that a reply passed over. They must hold no message.
struct Gap {
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::uint32_t node = 0;
  bool is_of_poll = true;  // otherwise they were listed as committed
};

struct LogEntry {
  std::int64_t message = 0;
  std::uint32_t node = 0;  // which reported it first
};

struct LatestSend {
  std::uint32_t node = 0;
  std::int64_t offset = 0;
  std::uint64_t acknowledged = 0;
};

// A request to commit that was not refused, or a reply that lists an offset.
struct OffsetMention {
  std::int64_t offset = 0;
  std::uint32_t node = 0;
  bool is_commit = true;
};

struct Log {
  std::set<std::int64_t> sent;                           // and not refused
  std::map<std::int64_t, LogEntry> entries;              // by offset
  std::map<std::int64_t, std::int64_t> offsets;          // by message
  std::map<std::int64_t, Gap> gaps;                      // the longest for each first offset
  std::map<std::uint32_t, LatestSend> sends;             // by client
  std::int64_t committed = -1;                           // the greatest offset of a commit that was not refused
  std::int64_t owed = INT64_MIN;                         // the offset that a poll must reach after the faults
  std::map<std::uint32_t, std::int64_t> reread;          // by node: where such polls go on
  std::map<std::uint64_t, OffsetMention> mentions = {};  // by time
};

struct WorkloadMonitor;
struct OpenRequest;

struct Breach {
  std::size_t property = 0;
  std::string why;
};

void note_log_request(WorkloadMonitor& monitor, const Request& request);
// An empty result stands for a definite error.
std::optional<Breach> check_log_reply(WorkloadMonitor& monitor, const OpenRequest& call, std::string_view result);
std::optional<Breach> check_refused_commit(WorkloadMonitor& monitor, const OpenRequest& call);
std::vector<std::string> explain_undelivered(const WorkloadMonitor& monitor);

}  // namespace parley::foreign
