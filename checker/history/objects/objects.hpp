// Checks histories of one set that only grows, or of one lock (docs/histories.md). reader.cpp pairs Jepsen's events
// into operations. check.cpp judges a set by the reads that began last, and a lock by the spans in which a process
// surely holds it: from the reply to its acquire until it first asks to release it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/verdict.hpp"

namespace parley::objects {

struct Operation {
  enum class Function : std::uint8_t { kAdd, kRead, kAcquire, kRelease };
  enum class Outcome : std::uint8_t { kUnknown, kOk, kFailed };

  Function function = Function::kRead;
  std::string process;
  std::size_t line = 0;  // of its invocation
  std::uint64_t invoked = 0;
  std::uint64_t returned = 0;
  Outcome outcome = Outcome::kUnknown;
  std::set<std::string> elements = {};  // added or read
};

struct HistoryFile {
  bool is_of_lock = false;
  std::vector<Operation> operations;
  std::size_t nemesis_events = 0;
  std::size_t other_lines = 0;
};

// None unless the first operation other than a read is :add, :acquire or :release. Throws InputError.
std::optional<HistoryFile> parse_objects(std::string_view text, std::string_view file);

struct Result {
  std::string property;
  Verdict verdict = Verdict::kHolds;
  std::string note = {};
  bool is_untested = false;
  std::vector<std::size_t> lines = {};  // of the operations that show a violation
};

std::vector<Result> check_object(const HistoryFile& history);

}  // namespace parley::objects
