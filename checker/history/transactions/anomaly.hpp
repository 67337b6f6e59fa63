// The evidence that a history violates a model, and its wording.
#pragma once

#include "checker/history/transactions/history.hpp"

namespace parley::txn {

// Why one transaction must precede another.
struct Reason {
  enum class Kind : std::uint8_t {
    kNone,
    kWriteWrite,  // `before` was replaced or followed by `after`
    kWriteRead,   // `after` was read
    kReadWrite,   // `before` was read (kNoId: the initial state), and `after` is newer
    kVisible,     // `witness` saw the writer of `before`, yet read `after`
    kSession,
    kRealTime
  };

  Kind kind = Kind::kNone;
  bool is_assumed = false;  // no read shows that `after` is newer than `before`
  Id before = kNoId;
  Id after = kNoId;
  Id witness = kNoId;
};

struct Dependency {
  Id from = 0;
  Id to = 0;
  Reason reason;
};

using Cycle = std::vector<Dependency>;

struct Anomaly {
  std::string name;  // such as G1a or G-single-realtime
  std::string summary;
  std::vector<Id> transactions;
  // With several, every possible order of the writes meets the assumptions of one.
  std::vector<Cycle> cycles = {};
};

// Names the anomaly after the mildest of the cycles, which it puts first.
Anomaly anomaly_of(std::vector<Cycle> cycles);
// For cycles that arise only because no write may come between a read and its transaction's own write.
Anomaly as_cursor_anomaly(Anomaly anomaly);

// As in "rw".
std::string_view label_of(const Reason& reason);
std::string explain(const History& history, const Dependency& dependency);
// As in "If key 3 got 1 before 2"; empty if the cycle assumes nothing.
std::string assumptions_of(const History& history, const Cycle& cycle);

// For a terminal.
std::vector<std::string> lines_of(const History& history, const Anomaly& anomaly);

}  // namespace parley::txn
