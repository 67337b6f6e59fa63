#include "protocols/channels/lightning_routed/monitor.hpp"

namespace parley::lightning_routed {
namespace {

void note(CommittedFunds& monitor, ProcessId who, const network::Output& output) {
  monitor.funds.observe(who, output);
}

void note(CommittedFunds& monitor, ProcessId who, const PeerRejected& rejection) {
  if (!monitor.reasons.empty() || !monitor.funds.correct.contains(rejection.peer)) return;
  monitor.reasons.push_back('p' + std::to_string(who.value) + " rejects a message of the correct node p" +
                            std::to_string(rejection.peer.value) + ", and closes their channel");
}

// A node bounds the dust only in commitments that are not revoked.
void note(CommittedFunds& monitor, ProcessId who, const DustBurnt& dust) {
  if (!monitor.dust_allowed.emplace(who, dust.channel).second) return;
  monitor.funds.owed[who] -= dust.is_revoked ? dust.amount : std::min(dust.amount, monitor.max_dust);
}

void note(CommittedFunds& monitor, ProcessId who, const IgnoredBlocks& /*report*/) {
  monitor.inexcusable.insert(who);
}

void note(CommittedFunds& monitor, ProcessId /*who*/, const Reckoning& end) {
  network::RoutedFunds& funds = monitor.funds;
  // If nothing can make an answer late, a correct node is absent only through a fault of its own.
  const ProcessSet excused = funds.payments.is_timely ? ProcessSet() : end.absent;
  excused.for_each([&](ProcessId node) {
    if (monitor.inexcusable.contains(node)) return;
    if (funds.correct.contains(node)) ++monitor.absentees;
    funds.correct.erase(node);
    std::erase_if(funds.open, [&](const auto& payment) { return payment.second.payer == node; });
    funds.payments.excuse(node);
  });
  monitor.burnt_dust = end.dust;
  funds.deposits -= end.dust + end.unclaimed;
  if (end.dust == 0 && end.absent.empty()) return;
  // The nodes' books no longer add up.
  funds.has_wrong_books = false;
  funds.in_transit = 0;
}

// Faulty nodes that do not lie are observed too, but nothing is owed to them or expected of them.
template <class T>
void count_report(CommittedFunds& monitor, ProcessId who, const T& report) {
  if constexpr (!kIsIgnored<T>) {
    if constexpr (kIsRepeated<T>) ++monitor.reports[who];
    const bool is_chain = who.value == monitor.funds.owed.size();
    if (is_chain || monitor.funds.correct.contains(who)) note(monitor, who, report);
  }
}

void count_report(CommittedFunds& monitor, ProcessId who, const LastReports& last) {
  for (std::size_t at = 0; at < last.reports.size(); ++at)
    if (last.earlier + at >= monitor.reports[who])
      std::visit([&](const auto& report) { count_report(monitor, who, report); }, last.reports[at]);
}

}  // namespace

void CommittedFunds::observe(ProcessId who, const Output& output) {
  std::visit([&](const auto& report) { count_report(*this, who, report); }, output);
}

PropertySet CommittedFunds::tested_by(ProcessId who, const Output& output) const {
  if (!std::holds_alternative<network::PaidOut>(output)) return PropertySet::of(Funds::kPaymentsEnd);
  const PropertySet tested = funds.tested_by(who, network::PaidOut{}) | PropertySet::of(kCooperation);
  return tested.without(PropertySet::of_if(funds.correct.empty(), Funds::kNoHonestLoss));
}

std::vector<std::pair<std::string_view, double>> CommittedFunds::measures() const {
  auto all = funds.measures();
  all.emplace_back("excused_nodes", absentees);
  all.emplace_back("burnt_dust", static_cast<double>(burnt_dust));
  return all;
}

std::optional<Operation> CommittedFunds::operation_of(const Output& output) {
  if (const auto* started = std::get_if<network::Started>(&output)) return Funds::operation_of(*started);
  if (const auto* ended = std::get_if<network::Ended>(&output)) return Funds::operation_of(*ended);
  return std::nullopt;
}

}  // namespace parley::lightning_routed
