// Decisions that follow from which write each read can have seen. Both take O(n log n) time at any concurrency.
#pragma once

#include "checker/history/key_model.hpp"
#include "protocols/core/verdict.hpp"

namespace parley::history {

// Whether some response contradicts itself, or reports a value that was never written, not yet written or certainly
// overwritten. True proves a violation; false proves nothing.
bool has_unexplained_read(const KeyModel& model, KeyValue initial);

// Decides histories in which each value that is read has one writer; returns kUnknown for others.
// REQUIRES: !has_unexplained_read(model, initial).
Verdict check_unique_writes(const KeyModel& model, KeyValue initial);

}  // namespace parley::history
