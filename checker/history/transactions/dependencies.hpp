// The dependencies that hold in every execution which fits the reads, and the choices that remain.
#pragma once

#include "checker/history/transactions/observations.hpp"

namespace parley::txn {

// Versions of a key that directly follow one another. A key's chains may come in any order.
struct Chain {
  Id key = 0;
  Id first = 0;
  Id last = 0;
  Id first_writer = 0;
  Id last_writer = 0;
  std::vector<Id> readers = {};  // of the last version
};

struct Dependencies {
  // An end of history.size() + key is a junction. It stands for an edge from each of its sources to each of its
  // targets, which would be quadratically many.
  std::vector<Dependency> certain;
  std::vector<Chain> chains;  // only where lost updates are forbidden
};

// Adds lost updates and fractured reads to the anomalies of `seen`.
Dependencies infer_dependencies(const History& history, const Model& model, Observations& seen);

}  // namespace parley::txn
