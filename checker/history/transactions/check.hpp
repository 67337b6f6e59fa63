// Decides whether transactions satisfy a consistency model (docs/transactions.md). observations.hpp traces each read to
// its writer, dependencies.hpp derives the dependencies that must hold, and graph.hpp makes a graph whose cycles are
// those that the model forbids. Where the reads leave the order of writes open, write_order.hpp searches for one that
// closes no cycle.
#pragma once

#include <atomic>
#include <optional>

#include "checker/history/transactions/anomaly.hpp"
#include "checker/history/transactions/models.hpp"
#include "protocols/core/verdict.hpp"

namespace parley::txn {

struct Options {
  // What a register reads as before its first write, beside nil. None: one unknown value for each key.
  std::optional<std::string> initial = "";
  bool ignores_unwritten_reads = false;
  // Bounds the search for an order of writes, in edges visited per transaction.
  std::uint64_t effort = 2000;
  const std::atomic<bool>* stop = nullptr;
};

struct Result {
  Verdict verdict = Verdict::kHolds;
  std::string note = {};                // the anomalies' names, or why the verdict is unknown
  std::vector<Anomaly> anomalies = {};  // the first of each kind that needs no cycle, and the gravest cycle
  bool is_tested = false;               // a committed transaction read a key that some transaction writes
  std::size_t ignored_reads = 0;
};

Result check_history(const History& history, const Model& model, const Options& options = {});

}  // namespace parley::txn
