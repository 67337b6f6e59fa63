// Compares what the chain pays out with what each correct node has paid, received and earned. The properties from
// end to end are those of problems::RoutedPayments.
#pragma once

#include "protocols/channels/lightning_network/config.hpp"
#include "protocols/channels/lightning_network/tables.hpp"
#include "protocols/core/problems/routed_payments.hpp"

namespace parley::lightning_network {

struct Started {
  std::uint32_t payment = 0;
};
struct Ended {
  std::uint32_t payment = 0;
  Msat delivered = 0;  // 0 if it failed
  Msat fees = 0;
  Msat upfront = 0;
  std::uint32_t attempts = 0;
  std::uint32_t parts = 0;
  std::uint32_t hops = 0;  // of all parts
  Msat victim_missed = 0;
};
struct Collected {
  Msat amount = 0;
};
// The advertised fee of an HTLC that a router has paid downstream, whatever it was offered upstream.
struct Forwarded {
  Msat fee = 0;
};
struct KeptUpfront {
  Msat fee = 0;
};
// The whole upfront fee of an offer, for the peer and the routers behind it. Both ends report it.
struct OfferedUpfront {
  ProcessId peer;
  Msat fee = 0;
  bool is_passed_on = false;  // out of what this node has received
};
struct ReceivedUpfront {
  ProcessId peer;
  Msat fee = 0;
  bool has_lapsed = false;  // it came after this node had closed, so the chain gives it back to the peer
};
struct JamCost {
  Msat upfront = 0;
  Msat most_locked = 0;
  std::uint64_t htlcs = 0;
  std::uint64_t channels = 0;
};
struct Closed {
  Msat funds = 0;  // by the node's own balances
};
struct PaidOut {
  PerProcess<Msat> payouts;
};
// lightning_routed stores reports on disk, so an alternative keeps its index.
template <class... More>
using OutputWith = std::variant<Started, Ended, Collected, Forwarded, KeptUpfront, JamCost, Closed, PaidOut,
                                problems::InvoicePaid, problems::InvoiceIncome, problems::RelayEnded,
                                problems::ForcedClose, problems::NoTimeToWait, PaymentRow, NodeRow, More...,
                                problems::ClosedOnChain, problems::InvoiceIssued, OfferedUpfront, ReceivedUpfront>;
using Output = OutputWith<>;

struct RoutedFunds {
  enum Property : std::uint8_t { kConservation, kNoHonestLoss, kPayment, kPaymentsEnd, kSettlement, kFirstRouted };
  using Routed = problems::RoutedPayments;
  static constexpr std::array kProperties{
      PropertyInfo{"conservation", PropertyKind::kAlways,
                   "the chain pays out the deposits, and a payment ends once, with what it has paid; "
                   "without faults, payers spend what payees and routers get",
                   "a settlement"},
      PropertyInfo{"no_honest_loss", PropertyKind::kAlways,
                   "a correct node is paid its deposits, minus its payments, plus its income and its advertised fees",
                   "a settlement"},
      PropertyInfo{"payment", PropertyKind::kSometimes, "some correct node pays, forwards or is paid"},
      PropertyInfo{"payments_end", PropertyKind::kEventually, "every payment of a correct node succeeds or fails"},
      PropertyInfo{"settlement", PropertyKind::kEventually, "the chain pays out", "a settlement"},
      Routed::kProperties[Routed::kPayeePaid],
      Routed::kProperties[Routed::kRoutersPaid],
      Routed::kProperties[Routed::kNoForcedClose],
      Routed::kProperties[Routed::kPaidOnce]};
  static constexpr PropertySet renumbered(PropertySet routed) { return {routed.bits << kFirstRouted}; }

  struct Totals {
    std::uint64_t started = 0, ended = 0, paid = 0, attempts = 0, parts = 0, hops = 0;
    Msat fees = 0, upfront = 0, victim_income = 0, victim_missed = 0;
  };

  // With the sums of the parts that it has paid.
  struct OpenPayment {
    ProcessId payer;
    Msat delivered = 0;
    Msat fees = 0;
  };

  ProcessSet correct;
  std::optional<ProcessId> victim;
  PerProcess<Msat> owed;  // modulo 2^64
  Msat deposits = 0;
  Msat in_transit = 0;  // spent by payers, minus what payees and routers got
  // The upfront fees that a node has got or should have got, and has neither kept nor passed on.
  // None if an offer may be lost.
  std::optional<PerProcess<Msat>> upfront_due;
  ProcessSet have_closed;
  Totals totals;
  JamCost jam;
  bool has_payment = false;
  bool has_wrong_books = false;  // reported at the payout, lest the run end before a loss shows
  bool is_settled = false;
  PropertySet violations;
  Routed payments;
  std::set<std::uint64_t> unstarted;  // the invoices of correct payers, where no message is lost
  std::map<std::uint32_t, OpenPayment> open;
  std::set<std::uint32_t> ended;
  std::uint64_t load_ticks = 0;
  std::vector<std::string> reasons;  // for the explanation of a violation

  void observe(ProcessId who, const Output& output);
  PropertySet broken() const { return violations | renumbered(payments.broken()); }
  static PropertySet untestable() { return renumbered(Routed::untestable()); }
  PropertySet unpromised() const { return renumbered(payments.unpromised()); }
  PropertySet witnessed() const { return PropertySet::of_if(has_payment, kPayment); }
  PropertySet unfulfilled() const {
    return PropertySet::of_if(!open.empty() || !unstarted.empty(), kPaymentsEnd) |
           PropertySet::of_if(!is_settled, kSettlement);
  }
  PropertySet tested_by(ProcessId who, const Output& output) const {
    if (!std::holds_alternative<PaidOut>(output)) return PropertySet::of(kPaymentsEnd);
    return PropertySet::all().without(renumbered(PropertySet::all())) |
           renumbered(payments.tested_by(who, problems::AllSettled{}));
  }
  static std::optional<Operation> operation_of(const Output& output);
  std::vector<std::pair<std::string_view, double>> measures() const;
};

}  // namespace parley::lightning_network
