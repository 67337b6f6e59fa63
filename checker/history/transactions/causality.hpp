// Finds a transaction that sees an effect without its cause.
#pragma once

#include "checker/history/transactions/observations.hpp"

namespace parley::txn {

// A chain of reads leads from a writer to a transaction that reads an older state of the written key. Finding none
// proves nothing. Memory is quadratic, so only the first 30,000 transactions are searched.
std::optional<Anomaly> find_missed_cause(const History& history, const Observations& seen);

}  // namespace parley::txn
