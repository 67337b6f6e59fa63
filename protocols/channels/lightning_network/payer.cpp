// A payment: its parts, retries and result. A part is sent again only once it has failed, so nobody pays twice.
#include "protocols/channels/lightning_network/handlers.hpp"

namespace parley::lightning_network {
namespace {

Msat fees_of(const Route& route) {
  return route.front().amount - route.back().amount;
}

Msat victims_fee(const Step& step, const Route& route) {
  if (step.config.jam.routes.empty()) return 0;
  for (std::size_t at = 1; at < route.size(); ++at)
    if (step.graph.tail(route[at].arc) == step.config.jam.victim) return route[at - 1].amount - route[at].amount;
  return 0;
}

std::vector<problems::RouterFee> fees_by_router(const Step& step, const Route& route) {
  std::vector<problems::RouterFee> fees;
  for (std::size_t at = 1; at < route.size(); ++at)
    fees.push_back({step.graph.tail(route[at].arc), route[at - 1].amount - route[at].amount});
  return fees;
}

std::vector<Share> lock_for(const Step& step, const Payment& payment, const Route& route) {
  std::vector<Share> lock;
  if (step.config.locks == Locks::kHash) return lock;
  for (const auto& [router, fee] : fees_by_router(step, route))
    lock.push_back({router, payment.invoice, payment.result.attempts, fee});
  return lock;
}

std::string name_of(Reason reason) {
  constexpr std::array kNames{"liquidity", "slots", "unreachable", "terms", "policy", "height", "held"};
  return kNames.at(static_cast<std::size_t>(reason));
}

void add_route(const Step& step, const Route& route, PaymentRow& row) {
  row.routes += (row.routes.empty() ? "" : " ") + std::to_string(step.self.value);
  for (const Hop& hop : route) row.routes += '-' + std::to_string(step.graph.head(hop.arc).value);
}

void emit_row(const Step& step, const Ended& result, PaymentRow row) {
  row.end_tick = step.context.now().count;
  row.is_success = result.delivered > 0;
  row.attempts = result.attempts;
  row.fee = result.fees;
  row.upfront_fee = result.upfront;
  if (row.is_success) row.failure.clear();
  step.context.emit(std::move(row));
  step.tally(&NodeRow::spent, result.delivered + result.fees + result.upfront);
}

Msat spendable(const Node& node) {
  Msat sum = 0;
  for (const End& end : node.ends) sum += end.is_closed ? 0 : end.balance;
  return sum;
}

void send_parts(const Step& step, Payment& payment) {
  while (payment.may_retry && payment.unsent > 0) {
    const Msat part = std::min(payment.unsent, ((payment.invoice.amount - 1) >> payment.splits) + 1);
    const Route route = find_route(step, payment, part);
    if (route.empty()) {
      payment.may_retry = payment.splits < step.config.splits && spendable(step.node) >= payment.unsent;
      ++payment.splits;
      continue;
    }
    payment.unsent -= part;
    payment.fee_budget -= fees_of(route);
    payment.result.upfront += route.front().upfront;
    ++payment.result.attempts;
    offer(step, payment.invoice, route, std::nullopt, true, lock_for(step, payment, route));
  }
}

void advance_payment(const Step& step, Payment& payment) {
  send_parts(step, payment);
  if (payment.unsent + payment.result.delivered < payment.invoice.amount) return;
  const std::uint32_t number = payment.invoice.number;
  if (payment.has_paid_victim) payment.result.victim_missed = 0;
  step.context.emit(payment.result);
  if (payment.row) emit_row(step, payment.result, *payment.row);
  step.context.cancel_timer(PatienceOver{number});
  step.node.payments.erase(number);
}

void learn_from(const Step& step, Payment& payment, const Route& route, Failure failure) {
  if (failure.reason == Reason::kHeight) return;
  // The first peer answers for a failure that names no arc of the route.
  const bool is_on_route = std::ranges::find(route, failure.arc, &Hop::arc) != route.end();
  const ArcId arc = is_on_route ? failure.arc : route.front().arc;
  const Msat refused = failure.reason == Reason::kLiquidity ? route.back().amount : 0;
  Msat& least = payment.too_much.try_emplace(arc, refused).first->second;
  least = std::min(least, refused);
  const ProcessId victim = step.config.jam.victim;
  if (payment.result.victim_missed == 0 && (step.graph.head(arc) == victim || step.graph.tail(arc) == victim))
    payment.result.victim_missed = victims_fee(step, route);
}

}  // namespace

void start_payment(const Step& step, const Invoice& invoice) {
  if (step.node.jammer || invoice.amount > channels::kMostMsat) return;
  if (step.node.started && !step.node.started->insert(invoice.number).second) return;
  const auto [entry, is_new] =
      step.node.payments.try_emplace(invoice.number, Payment{invoice, invoice.amount, step.config.max_fee});
  if (!is_new) return;
  entry->second.result.payment = invoice.number;
  if (step.config.tables) {
    entry->second.row = PaymentRow{invoice.number, step.self, invoice.payee, invoice.amount, step.context.now().count};
    entry->second.row->failure = "no_route";
  }
  step.context.emit(Started{invoice.number});
  step.context.set_timer(PatienceOver{invoice.number}, Ticks{step.config.patience_ticks});
  advance_payment(step, entry->second);
}

void on_part_paid(const Step& step, const Offered& part) {
  Payment& payment = step.node.payments.at(part.htlc.hash.number);
  payment.may_retry = false;  // the preimage is out, so a router could keep any further part
  payment.has_paid_victim = payment.has_paid_victim || victims_fee(step, part.route) > 0;
  payment.result.delivered += part.route.back().amount;
  payment.result.fees += fees_of(part.route);
  payment.result.hops += static_cast<std::uint32_t>(part.route.size());
  ++payment.result.parts;
  step.context.emit(
      problems::InvoicePaid{id_of(payment.invoice), fees_by_router(step, part.route), part.route.back().amount});
  if (payment.row) add_route(step, part.route, *payment.row);
  advance_payment(step, payment);
}

void on_part_failed(const Step& step, const Offered& part, Failure failure) {
  Payment& payment = step.node.payments.at(part.htlc.hash.number);
  payment.unsent += part.route.back().amount;
  payment.fee_budget += fees_of(part.route);
  if (payment.row) payment.row->failure = name_of(failure.reason);
  learn_from(step, payment, part.route, failure);
  advance_payment(step, payment);
}

}  // namespace parley::lightning_network
