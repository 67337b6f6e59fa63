#include "protocols/channels/lightning_network/monitor.hpp"

#include "support/overloaded.hpp"

namespace parley::lightning_network {
namespace {

bool is_faultless(const RoutedFunds& funds) {
  return funds.correct.size() == funds.owed.size();
}

void count_payment(RoutedFunds::Totals& totals, const Ended& payment) {
  ++totals.ended;
  totals.paid += payment.delivered > 0 ? 1 : 0;
  totals.attempts += payment.attempts;
  totals.parts += payment.parts;
  totals.hops += payment.hops;
  totals.fees += payment.fees;
  totals.upfront += payment.upfront;
  totals.victim_missed += payment.victim_missed;
}

void blame_books(RoutedFunds& funds, const std::string& reason) {
  if (!funds.violations.contains(RoutedFunds::kConservation)) funds.reasons.push_back(reason);
  funds.violations.insert(RoutedFunds::kConservation);
}

void count_part(RoutedFunds& funds, ProcessId payer, const problems::InvoicePaid& part) {
  const auto payment = funds.open.find(static_cast<std::uint32_t>(part.invoice.number));
  if (payment == funds.open.end())
    return blame_books(funds, 'p' + std::to_string(payer.value) + " pays a part of the payment " +
                                  std::to_string(part.invoice.number) + ", which is not open");
  payment->second.delivered += part.amount;
  for (const problems::RouterFee& hop : part.fees) payment->second.fees += hop.fee;
}

// The books rest on this report. The parts are what payee_paid and routers_paid compare with the other nodes' income.
void check_end(RoutedFunds& funds, ProcessId payer, const Ended& end) {
  const auto blame = [&](const std::string& what) {
    blame_books(funds, 'p' + std::to_string(payer.value) + " ends the payment " + std::to_string(end.payment) + what);
  };
  const auto amounts = [](Msat delivered, Msat fees) {
    return std::to_string(delivered) + " msat and " + std::to_string(fees) + " in fees";
  };
  const auto open = funds.open.extract(end.payment);
  if (!funds.ended.insert(end.payment).second) return blame(" a second time");
  if (open.empty()) return blame(", which has not started");
  if (const auto& parts = open.mapped(); parts.delivered != end.delivered || parts.fees != end.fees)
    blame(" with " + amounts(end.delivered, end.fees) + ", but has paid " + amounts(parts.delivered, parts.fees));
}

void count_offered(RoutedFunds& funds, ProcessId node, const OfferedUpfront& offer) {
  if (!funds.upfront_due) return;
  (*funds.upfront_due)[offer.peer] += offer.fee;
  if (offer.is_passed_on) (*funds.upfront_due)[node] -= offer.fee;
}

// A correct peer has reported its offer itself.
void count_received(RoutedFunds& funds, ProcessId node, const ReceivedUpfront& offer) {
  if (!funds.upfront_due) return;
  const bool is_reported = funds.correct.contains(offer.peer);
  if (!is_reported && !offer.has_lapsed) (*funds.upfront_due)[node] += offer.fee;
  if (is_reported && offer.has_lapsed && funds.have_closed.contains(node)) (*funds.upfront_due)[node] -= offer.fee;
}

void check_books(RoutedFunds& funds, ProcessId node, const Closed& books) {
  if (funds.upfront_due) funds.have_closed.insert(node);
  if (!is_faultless(funds)) return;
  // A router keeps what it was offered beyond its advertised fee.
  const auto surplus = static_cast<std::int64_t>(books.funds - funds.owed[node]);
  if (surplus < 0) funds.has_wrong_books = true;
  funds.in_transit -= books.funds - funds.owed[node];
}

void check_payouts(RoutedFunds& funds, const PerProcess<Msat>& payouts) {
  Msat sum = 0;
  for (const Msat payout : payouts) sum += payout;
  if (funds.is_settled || sum != funds.deposits) funds.violations.insert(RoutedFunds::kConservation);
  bool has_loss = false;
  funds.correct.for_each([&](ProcessId node) {
    // Below 0, it has booked fees that it never got, which must show as a loss.
    if (funds.upfront_due && static_cast<std::int64_t>((*funds.upfront_due)[node]) > 0)
      funds.owed[node] += (*funds.upfront_due)[node];
    // A node that has spent an overpayment is owed less than nothing.
    const auto loss = static_cast<std::int64_t>(funds.owed[node] - payouts[node]);
    if (loss <= 0) return;
    has_loss = true;
    funds.violations.insert(RoutedFunds::kNoHonestLoss);
    funds.reasons.push_back('p' + std::to_string(node.value) + " loses " + std::to_string(loss) + " msat: it is owed " +
                            std::to_string(funds.owed[node]) + ", and the chain pays it " +
                            std::to_string(payouts[node]));
  });
  // A loss, for example of a paused router, has its own name, and it unbalances the books without destroying money.
  if (!has_loss && (funds.has_wrong_books || (is_faultless(funds) && funds.in_transit != 0)))
    funds.violations.insert(RoutedFunds::kConservation);
  funds.is_settled = true;
}

}  // namespace

void RoutedFunds::observe(ProcessId who, const Output& output) {
  const auto credit = [&](Msat amount) {
    owed[who] += amount;
    in_transit -= amount;
    has_payment = true;
  };
  std::visit(Overloaded{[&](const problems::InvoiceIssued& event) {
                          payments.note(who, event);
                          if (payments.is_timely && correct.contains(event.payer))
                            unstarted.insert(event.invoice.number);
                        },
                        [&](const Started& start) {
                          ++totals.started;
                          unstarted.erase(start.payment);
                          open.emplace(start.payment, OpenPayment{who});
                        },
                        [&](const problems::InvoicePaid& part) {
                          count_part(*this, who, part);
                          payments.note(who, part);
                        },
                        [&](const Ended& payment) {
                          check_end(*this, who, payment);
                          count_payment(totals, payment);
                          owed[who] -= payment.delivered + payment.fees + payment.upfront;
                          in_transit += payment.delivered + payment.fees;
                          has_payment = has_payment || payment.delivered > 0;
                        },
                        [&](const Collected& income) { credit(income.amount); },
                        [&](const Forwarded& income) {
                          credit(income.fee);
                          if (who == victim) totals.victim_income += income.fee;
                        },
                        [&](const KeptUpfront& income) {
                          if (upfront_due) (*upfront_due)[who] -= income.fee;
                          owed[who] += income.fee;
                          if (who == victim) totals.victim_income += income.fee;
                        },
                        [&](const OfferedUpfront& offer) { count_offered(*this, who, offer); },
                        [&](const ReceivedUpfront& offer) { count_received(*this, who, offer); },
                        [&](const JamCost& cost) {
                          jam = cost;
                          owed[who] -= cost.upfront;
                        },
                        [&](const Closed& books) { check_books(*this, who, books); },
                        [&](const PaidOut& chain) {
                          check_payouts(*this, chain.payouts);
                          payments.note(who, problems::AllSettled{});
                        },
                        [](const PaymentRow&) {}, [](const NodeRow&) {},
                        [&](const auto& routed) { payments.note(who, routed); }},
             output);
}

// Only payments that succeed have a latency.
std::optional<Operation> RoutedFunds::operation_of(const Output& output) {
  if (const auto* started = std::get_if<Started>(&output)) return Operation{started->payment, false};
  const auto* ended = std::get_if<Ended>(&output);
  if (ended != nullptr && ended->delivered > 0) return Operation{ended->payment, true};
  return std::nullopt;
}

std::vector<std::pair<std::string_view, double>> RoutedFunds::measures() const {
  std::vector<std::pair<std::string_view, double>> all;
  // A mean of nothing would count as 0 among the runs. But `precision` learns the names from a fresh monitor.
  const bool is_fresh = totals.started == 0 && !is_settled;
  const auto add = [&](std::string_view name, std::uint64_t sum, std::uint64_t count = 1) {
    if (count == 0 && !is_fresh) return;
    all.emplace_back(name, count == 0 ? 0 : static_cast<double>(sum) / static_cast<double>(count));
  };
  add("success", totals.paid, totals.started);
  add("fee", totals.fees, totals.paid);
  add("upfront_fee", totals.upfront, totals.ended);
  add("attempts", totals.attempts, totals.ended);
  add("parts", totals.parts, totals.paid);
  add("hops", totals.hops, totals.parts);
  add("forced_closes", payments.closed.size());
  add("load_ticks", load_ticks);
  if (!victim) return all;
  add("victim_income", totals.victim_income);
  add("victim_missed_fees", totals.victim_missed);
  add("attacker_fees", jam.upfront);
  add("attacker_locked", jam.most_locked);
  add("attacker_htlcs", jam.htlcs);
  add("attacker_channels", jam.channels);
  return all;
}

}  // namespace parley::lightning_network
