#include "targets/foreign/reason.hpp"

#include "checker/history/transactions/anomaly_json.hpp"

namespace parley::foreign {

void add_reason(const WorkloadMonitor& monitor, const std::vector<std::string>& lines, VerbResult& result) {
  result.lines.insert(result.lines.end(), lines.begin(), lines.end());
  if (!lines.empty()) result.details["reason"] = lines;
  if (!monitor.broken().contains(property::kIsolation)) return;
  const txn::History recorded = monitor.transactions.history();
  result.details["anomalies"] = txn::anomalies_to_json(recorded, monitor.transactions.check(recorded).anomalies);
}

}  // namespace parley::foreign
