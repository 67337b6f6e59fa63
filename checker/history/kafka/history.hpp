// Recorded operations on Kafka-style logs, and their properties (docs/histories.md). reader.cpp collects the sends,
// polls and offsets of a history. check.cpp compares the operations on each log with all that the whole history reveals
// of it: a message that consumers have passed is lost, while one at the end of its log may only be late.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/verdict.hpp"

namespace parley::kafka {

// Events are counted from 1. An operation without an invocation may have begun at any time, so it gets 0.
using Event = std::size_t;

struct Entry {
  std::int64_t offset = 0;
  std::string message;
  std::size_t line = 0;
};

struct Poll {
  std::optional<std::int64_t> from;  // none: the history does not say where the consumer stood
  std::vector<Entry> entries;
  Event returned = 0;
};

struct Listing {
  std::int64_t offset = 0;
  Event returned = 0;
  std::size_t line = 0;
};

// All that concerns one key.
struct Log {
  std::map<std::string, std::multiset<Event>> sends;       // by message: the invocations that were not refused
  std::map<std::string, std::vector<Entry>> acknowledged;  // by process
  std::vector<Poll> polls;
  std::vector<Listing> listings;
  std::multimap<Event, std::int64_t> commits;  // offsets by invocation
};

struct HistoryFile {
  std::map<std::string, Log> logs;
  std::vector<std::uint64_t> moments;  // by event; equal ones overlap
  std::size_t operations = 0;
  std::size_t nemesis_events = 0;
  std::size_t other_lines = 0;
};

// Reads Jepsen's operations or those of `attack --bin`. None if the first is of another workload. Throws InputError.
std::optional<HistoryFile> parse_logs(std::string_view text, std::string_view file);

struct Result {
  std::string property;
  Verdict verdict = Verdict::kHolds;
  std::string note = {};
};

std::vector<Result> check_logs(const HistoryFile& history);

}  // namespace parley::kafka
