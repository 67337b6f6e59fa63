// Hands each payer its invoices, whether or not its earlier payments have ended.
#include "protocols/channels/lightning_network/handlers.hpp"

namespace parley::lightning_network {
namespace {

std::uint64_t tick_of(const Config& config, std::uint32_t payment) {
  return config.schedule.empty() ? payment * config.interval_ticks : config.schedule[payment].tick;
}

ScheduledPayment next_payment(const Config& config, const Chain& chain, Context<Protocol>& context) {
  if (!config.schedule.empty()) return config.schedule[chain.invoices];
  const std::size_t users = chain.users.size();
  const std::size_t payer = context.choose(users);
  const std::size_t payee = (payer + 1 + context.choose(users - 1)) % users;
  const Msat more = config.most_amount == 0 ? 0 : context.choose(config.most_amount - config.amount + 1);
  return {chain.users[payer], chain.users[payee], config.amount + more};
}

}  // namespace

void start_load(const Config& config, Chain& chain, Context<Protocol>& context) {
  if (config.schedule.empty()) chain.users = users_of(config);
  if (tick_of(config, 0) == 0) return issue_invoices(config, chain, context);
  context.set_timer(Due::kInvoice, Ticks{tick_of(config, 0)});
}

void issue_invoices(const Config& config, Chain& chain, Context<Protocol>& context) {
  const std::size_t count = config.schedule.empty() ? config.payments : config.schedule.size();
  const std::uint64_t now = tick_of(config, chain.invoices);
  for (; chain.invoices < count; ++chain.invoices) {
    const std::uint64_t due = tick_of(config, chain.invoices);
    if (due > now) return context.set_timer(Due::kInvoice, Ticks{due - now});
    const ScheduledPayment payment = next_payment(config, chain, context);
    const Invoice invoice{payment.to, chain.invoices, payment.amount};
    context.emit(problems::InvoiceIssued{id_of(invoice), payment.from, fee_limit(config, invoice.amount)});
    context.send(payment.from, Pay{invoice});
  }
  context.set_timer(Due::kShutdown, Ticks{config.patience_ticks});
}

}  // namespace parley::lightning_network
