// Maelstrom's figures of a run (docs/workloads.md).
#pragma once

#include "targets/foreign/figures/record.hpp"

namespace parley::foreign {

// Messages per operation, latencies and, for sets, stable latencies. A figure without samples is absent.
std::map<std::string, double> figures_of(const RunRecord& record, const Instance& instance);

}  // namespace parley::foreign
