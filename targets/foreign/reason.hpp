// Puts the reason for a finding where the terminal, the JSON result and the pages all take it from.
#pragma once

#include "experiment/result.hpp"
#include "targets/foreign/workloads/monitor.hpp"

namespace parley::foreign {

// Adds the lines, also as the JSON member "reason", and the monitor's "anomalies" of transactions.
void add_reason(const WorkloadMonitor& monitor, const std::vector<std::string>& lines, VerbResult& result);

}  // namespace parley::foreign
