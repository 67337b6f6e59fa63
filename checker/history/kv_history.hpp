// Recorded operations on a key-value store, independent of the file format. A register is a store with one key. The
// folder decides whether such a history is linearizable. kv_check.hpp checks each key alone, by which write each read
// can have seen (reads_from.hpp) or by a depth-first search for an order (key_search.hpp). violation.hpp reduces a
// failing key to a counterexample.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/history/history.hpp"

namespace parley::history {

enum class Function : std::uint8_t { kWrite, kRead, kCas, kAppend };

enum class Outcome : std::uint8_t {
  kOk,
  kMismatch,  // a compare-and-set found a value other than `expected`
  kFailed,    // no effect, and no information about the value
  kPending,   // may take effect at any time after its invocation, or never
};

// The empty string is the value of an absent key.
struct KvOperation {
  std::uint32_t client = 0;
  Function function = Function::kRead;
  Outcome outcome = Outcome::kPending;
  std::string key = {};
  std::string value = {};
  std::string expected = {};
  std::optional<std::string> observed = {};  // the key's value afterwards, if the response reports it
  std::uint64_t invoked = 0;
  std::uint64_t returned = kNever;  // kNever if and only if pending
  std::size_t line = 0;             // of the invocation; 0 if not read from a file
};

using KvHistory = std::vector<KvOperation>;

// Operations on one key. They point into a KvHistory.
using KeyOperations = std::vector<const KvOperation*>;

struct HistoryFile {
  KvHistory operations;
  std::size_t nemesis_events = 0;
  std::size_t other_lines = 0;  // log lines that are not operations
};

enum class Guard : std::uint8_t { kNone, kEquals, kDiffers, kImpossible };
enum class Update : std::uint8_t { kNone, kSet, kAppend };

// The sequential specification of an operation and its response: a guard on the value, then an update.
// An append never has a guard.
struct Access {
  Guard guard = Guard::kNone;
  std::string_view operand = {};
  Update update = Update::kNone;
  std::string_view text = {};
};

// The result points into `operation`.
Access access_of(const KvOperation& operation);

// Safe to print on a terminal: control characters are escaped, and the middle of a long value is left out.
std::string printable_value(std::string_view value, std::size_t max_bytes = 32);

}  // namespace parley::history
