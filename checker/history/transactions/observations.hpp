// Traces each read to its writer, and finds the anomalies that show without a graph.
#pragma once

#include "checker/history/transactions/check.hpp"

namespace parley::txn {

// A version is the last item that a transaction writes to a key; kNoId is the key's initial state.
struct Write {
  Id transaction = kNoId;  // kNoId: nobody wrote the item
  Id previous = kNoId;     // what the transaction wrote to the key just before
  Id version = kNoId;
  const Step* step = nullptr;
};

// What a committed transaction saw of the others' writes to a key.
struct Read {
  Id transaction = 0;
  Id version = kNoId;
  Id replacement = kNoId;  // the version that the transaction made of it
  const Step* step = nullptr;
};

struct ListOrder {
  std::vector<Id> longest;  // of the reads
  Id reader = kNoId;
  std::vector<std::vector<Id>> others;  // reads that are no prefix of it, where the model allows that
};

struct Observations {
  std::vector<Write> writes;     // by item
  std::vector<Read> reads;       // in the order of the history
  std::vector<ListOrder> lists;  // by key; empty for registers
  // A transaction of unknown outcome counts as committed only if a read proves that. This loses no valid execution:
  // nothing depends on the others.
  std::vector<bool> committed;
  Result result;
  bool has_ambiguous_reads = false;

  bool is_committed(Id item) const { return writes[item].transaction != kNoId && committed[writes[item].transaction]; }
  // Whether no anomaly has this name yet.
  bool lacks(std::string_view name) const;
};

// The source of an ambiguous read, which returns an initial value that some transaction writes too.
enum class Attribution : std::uint8_t { kByTime, kWrite, kInitial, kIgnored };

Observations observe(const History& history, Level level, const Options& options,
                     Attribution attribution = Attribution::kByTime);

}  // namespace parley::txn
