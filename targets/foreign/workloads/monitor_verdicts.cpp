// What a WorkloadMonitor still waits for, and how it words its findings.
#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "net/foreign/json_scan.hpp"
#include "targets/foreign/workloads/monitor.hpp"
#include "targets/foreign/workloads/registers.hpp"

namespace parley::foreign {
namespace {

std::uint64_t needed_final_successes(const WorkloadMonitor& monitor) {
  return 2 * std::uint64_t{monitor.nodes};
}

// A follower in a store of keys may refuse all requests; nodes of the other workloads have no leader.
bool is_available(const WorkloadMonitor& monitor) {
  if (monitor.is_deterministic && !monitor.owed.empty() && *monitor.owed.begin() < monitor.latest_success) return false;
  if (has_keys(monitor.workload)) return monitor.final_successes >= needed_final_successes(monitor);
  return monitor.available.size() == monitor.correct_nodes();
}

}  // namespace

std::string WorkloadMonitor::explain_final_read(std::uint32_t node) const {
  constexpr std::size_t kShown = 10;
  const std::string name = roster.node_name(node);
  const auto read = final_reads.find(node);
  if (read == final_reads.end()) return fmt::format("{} answered no read after the last update", name);
  if (is_of_counter())
    return fmt::format("{} reads {}; the acknowledged deltas add up to {}", name, read->second.front(),
                       acknowledged_sum);
  std::vector<std::int64_t> missing;
  std::ranges::set_difference(elements, read->second, std::back_inserter(missing));
  if (missing.empty()) return fmt::format("{} reads all {} elements", name, elements.size());
  return fmt::format("{} lacks {} of {} elements: {}{}", name, missing.size(), elements.size(),
                     fmt::join(std::span(missing).first(std::min(missing.size(), kShown)), ", "),
                     missing.size() > kShown ? ", ..." : "");
}

PropertySet WorkloadMonitor::unfulfilled() const {
  PropertySet waiting;
  if (!is_available(*this) || share.is_missed()) waiting.insert(property::kAvailability);
  if ((is_of_sets() || is_of_counter()) && (!has_converged || !recovery.overdue_read.empty()))
    waiting.insert(property::kConvergence);
  if (!unread.empty())
    waiting.insert(workload == Workload::kKafka && !recovery.has_polled_on ? property::kDelivery : property::kReread);
  if (transactions.unchecked > 0) waiting.insert(property::kReread);
  return waiting;
}

PropertySet WorkloadMonitor::unpromised() const {
  PropertySet others = PropertySet::of(property::kClaimed) | PropertySet::of(property::kUndecided) |
                       PropertySet::of(property::kRestarted) | PropertySet::of(property::kReread);
  if (workload != Workload::kEcho) others.insert(property::kEcho);
  if (workload != Workload::kUniqueIds) others.insert(property::kUniqueness);
  if (workload != Workload::kLinKv) others.insert(property::kLinearizability);
  if (!is_deterministic) others.insert(property::kAgreement);
  if (!has_transactions(workload)) others.insert(property::kIsolation);
  if (workload == Workload::kKafka) return others | PropertySet::of(property::kConvergence);
  for (const std::size_t index :
       {property::kUniqueOffsets, property::kLogOrder, property::kCommittedOffsets, property::kDelivery})
    others.insert(index);
  if (is_of_sets() || is_of_counter()) return others;
  return others | PropertySet::of(property::kValidity) | PropertySet::of(property::kConvergence);
}

std::string_view WorkloadMonitor::unanswered_type() const {
  for (const Function function : functions_of(workload))
    if (!answered.contains(function)) return type_of(workload, function);
  return {};
}

std::vector<std::string> WorkloadMonitor::explain(std::size_t index) const {
  const bool owes = index == property::kAvailability && !owed.empty();
  if (!(violated | unfulfilled()).contains(index) && !owes) return {};
  if (index == property::kLinearizability) return explain_registers(registers);
  if (index == property::kIsolation) return transactions.explain();
  if (index == property::kDelivery) return explain_undelivered(*this);
  if (violated.contains(index)) return {reason};
  if (index == property::kConvergence && !recovery.overdue_read.empty()) return {recovery.overdue_read};
  std::vector<std::string> lines;
  if (index == property::kAvailability && share.is_missed())
    lines.push_back(fmt::format("{} of {} requests succeeded within {} s; --availability demands a share of {}",
                                share.served, share.asked, share.milliseconds / 1000,
                                static_cast<double>(share.demanded) / ServedShare::kWhole));
  if (owes)
    lines.push_back(
        fmt::format("{} texts never came back, first \"{}\"", owed.size(), echo_text({Function::echo, *owed.begin()})));
  if (index == property::kAvailability && !last_error.empty())
    lines.push_back("the last error: " + excerpt(last_error));
  if (index == property::kAvailability && successes == 0 && stray_replies > 0)
    lines.push_back("no request of its client has the in_reply_to of " + last_stray);
  if (has_keys(workload)) {
    if (is_available(*this)) return lines;
    lines.push_back(
        fmt::format("{} of the final requests succeeded, expected {}", final_successes, needed_final_successes(*this)));
    return lines;
  }
  for (std::uint32_t node = 0; node < nodes; ++node) {
    if (node == byzantine) continue;
    if (index == property::kConvergence) lines.push_back(explain_final_read(node));
    if (index == property::kAvailability && !available.contains(node))
      lines.push_back(fmt::format("no final request to {} succeeded", roster.node_name(node)));
  }
  return lines;
}

}  // namespace parley::foreign
