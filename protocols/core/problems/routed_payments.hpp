// The problem of payments that cross several channels. Each channel can be sound, and each node's books right, while a
// payment is stolen between them. So these properties compare what different nodes report about one invoice.
// Use RoutedPayments as a protocol's Problem, or as a member of a larger monitor, as lightning_network does.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/core/ids.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

struct InvoiceId {
  ProcessId payee;
  std::uint64_t number = 0;
  std::uint64_t amount = 0;  // that it asks for
  friend bool operator==(const InvoiceId&, const InvoiceId&) = default;
  // By number first: the invoices in use then lie together in a large map, and stay in the CPU's cache.
  friend auto operator<=>(const InvoiceId& one, const InvoiceId& other) {
    return std::tie(one.number, one.payee, one.amount) <=> std::tie(other.number, other.payee, other.amount);
  }
};
struct RouterFee {
  ProcessId router;
  std::uint64_t fee = 0;
};

// From whoever hands out the invoices. If it reports one, it reports all, and payers' reports are compared with them.
struct InvoiceIssued {
  InvoiceId invoice;
  ProcessId payer = {};
  std::uint64_t max_fee = UINT64_MAX;  // that the payer allows for all parts together
};
// A payer has paid an invoice, or a part of it, and these fees for its route.
struct InvoicePaid {
  InvoiceId invoice;
  std::vector<RouterFee> fees = {};
  std::uint64_t amount = 0;  // of that part, without the fees
};
// A payee's balance has grown by a payment for its invoice.
struct InvoiceIncome {
  InvoiceId invoice;
  std::uint64_t amount = 0;
};
// A payment for which a router had locked funds has ended. The fee is 0 if it failed.
struct RelayEnded {
  InvoiceId invoice;
  std::uint64_t fee = 0;
};
// A node has closed a channel on the chain, without its peer's consent.
struct ForcedClose {
  ProcessId peer;
  std::uint32_t channel = 0;               // both ends give the same number, which tells parallel channels apart
  std::vector<std::uint64_t> claims = {};  // the numbers of the HTLCs that it can claim in that channel
};
// A node has learned of a claim so late that it cannot wait for the peer's answer. That is a cause for closing, for as
// long as the HTLC is open.
struct NoTimeToWait {
  ProcessId peer;
  std::uint32_t channel = 0;
  std::uint64_t claim = 0;
};
// From the chain: it has got what only a forced close publishes. This shows a close that its node did not report.
struct ClosedOnChain {
  ProcessId closer;
  ProcessId peer;
  std::uint32_t channel = 0;
};
// From the chain: no funds move after this.
struct AllSettled {};
using RoutedOutput = std::variant<InvoicePaid, InvoiceIncome, RelayEnded, ForcedClose, NoTimeToWait, AllSettled,
                                  ClosedOnChain, InvoiceIssued>;

// Funds are compared only at the end, because reports of different nodes may be observed in any order.
struct RoutedPayments {
  enum Property : std::uint8_t { kPayeePaid, kRoutersPaid, kNoForcedClose, kPaidOnce };
  static constexpr std::array kProperties{
      PropertyInfo{"payee_paid", PropertyKind::kAlways,
                   "if a correct payer pays for an invoice, or its payee accepts any of it, a correct payee gets all",
                   "a settlement after a payment to a correct node"},
      PropertyInfo{"routers_paid", PropertyKind::kAlways,
                   "a correct router that locked funds for a payment gets the fee that a correct payer paid for it",
                   "a settlement after a correct node has paid through a correct router"},
      PropertyInfo{"no_forced_close", PropertyKind::kAlways,
                   "a channel between correct nodes is not closed by force while there is time to wait for the peer",
                   "a settlement"},
      PropertyInfo{"paid_once", PropertyKind::kAlways,
                   "correct payers pay no more for an invoice than it asks, beside the fees that they allow",
                   "a settlement after a correct node has paid"}};
  // Many thefts close a channel on the way. A campaign that finds only this violated goes on to look for a loss.
  static constexpr PropertyInfo kEarlySign = kProperties[kNoForcedClose];

  struct Relay {
    ProcessId router;
    std::uint64_t due = 0;
    std::uint64_t earned = 0;
    bool has_locked_funds = false;
  };
  struct Account {
    std::uint64_t paid = 0;
    std::uint64_t income = 0;
    bool is_due = false;
    std::vector<Relay> relays = {};
    std::uint64_t fees = 0;
  };

  ProcessSet correct;
  bool is_timely = true;  // every message arrives before its sender gives up; otherwise any close may have a cause
  std::map<InvoiceId, Account> accounts = {};
  std::set<std::array<std::uint64_t, 4>> excused = {};  // a node, its peer, their channel, and a claim that cannot wait
  std::set<std::array<std::uint32_t, 3>> closed = {};   // by force: the lower node, the higher, and the channel
  std::map<InvoiceId, std::uint64_t> issued = {};       // with max_fee
  PropertySet exercised = {};
  PropertySet violations = {};
  std::vector<std::string> reasons = {};  // for the explanation of a violation

  void observe(ProcessId who, const RoutedOutput& output) {
    std::visit([&](const auto& event) { note(who, event); }, output);
  }
  PropertySet broken() const { return violations; }
  PropertySet tested_by(ProcessId /*who*/, const RoutedOutput& output) const {
    return std::holds_alternative<AllSettled>(output) ? exercised | PropertySet::of(kNoForcedClose) : PropertySet{};
  }
  static PropertySet untestable() { return PropertySet::of_if(true, kPayeePaid, kRoutersPaid, kPaidOnce); }
  PropertySet unpromised() const { return PropertySet::of_if(!is_timely, kNoForcedClose); }

  void note(ProcessId /*who*/, const InvoiceIssued& event) {
    issued.emplace_hint(issued.end(), event.invoice, event.max_fee);
  }
  void note(ProcessId who, const InvoicePaid& paid) {
    if (!correct.contains(who)) return;
    if (!issued.empty() && !issued.contains(paid.invoice)) blame_altered(who, paid.invoice);
    owe_payee(paid.invoice);
    if (paid.amount > 0) exercised.insert(kPaidOnce);
    Account& account = accounts[paid.invoice];
    if (const std::uint64_t sum = account.paid += paid.amount; sum > paid.invoice.amount)
      violate(kPaidOnce, "the payer " + name_of(who) + " pays " + std::to_string(sum) + " for an invoice of " +
                             std::to_string(paid.invoice.amount));
    std::uint64_t& fees = account.fees;
    for (const auto& [router, fee] : paid.fees) {
      fees += fee;
      if (!correct.contains(router)) continue;
      relay_of(account, router).due += fee;
      exercised.insert(kRoutersPaid);
    }
    if (const auto terms = issued.find(paid.invoice); terms != issued.end() && fees > terms->second)
      violate(kPaidOnce, "the payer " + name_of(who) + " pays " + std::to_string(fees) + " in fees, but allows only " +
                             std::to_string(terms->second));
  }
  void note(ProcessId /*who*/, const InvoiceIncome& income) {
    owe_payee(income.invoice);
    accounts[income.invoice].income += income.amount;
  }
  void note(ProcessId who, const RelayEnded& ended) {
    Relay& relay = relay_of(accounts[ended.invoice], who);
    relay.earned += ended.fee;
    relay.has_locked_funds = true;
  }
  void note(ProcessId who, const ForcedClose& close) {
    closed.insert(key_of(who, close.peer, close.channel));
    const bool has_cause = std::ranges::any_of(close.claims, [&](std::uint64_t claim) {
      return excused.contains({who.value, close.peer.value, close.channel, claim});
    });
    if (is_timely && correct.contains(who) && correct.contains(close.peer) && !has_cause)
      violate(kNoForcedClose, name_of(who) + " has to close its channel with the correct node " + name_of(close.peer));
  }
  void note(ProcessId who, const NoTimeToWait& cause) {
    excused.insert({who.value, cause.peer.value, cause.channel, cause.claim});
  }
  void note(ProcessId /*who*/, const ClosedOnChain& close) {
    if (correct.contains(close.closer) && !closed.contains(key_of(close.closer, close.peer, close.channel)))
      note(close.closer, ForcedClose{close.peer, close.channel});
  }
  void note(ProcessId /*who*/, const AllSettled& /*end*/) {
    for (const auto& [invoice, account] : std::exchange(accounts, {})) {
      if (account.is_due && account.income < invoice.amount)
        violate(kPayeePaid, shortfall("the payee " + name_of(invoice.payee), account.income, invoice.amount) +
                                " that its invoice " + std::to_string(invoice.number) + " asks for");
      for (const Relay& relay : account.relays)
        if (relay.has_locked_funds && relay.earned < relay.due)
          violate(kRoutersPaid, shortfall("the router " + name_of(relay.router), relay.earned, relay.due) +
                                    " that the payer paid as its fee");
    }
  }

  // Nothing is promised to it any more, as after it has been offline for too long.
  void excuse(ProcessId node) {
    correct.erase(node);
    for (auto& [invoice, account] : accounts) {
      account.is_due = account.is_due && invoice.payee != node;
      std::erase_if(account.relays, [&](const Relay& relay) { return relay.router == node; });
    }
  }

 private:
  static std::array<std::uint32_t, 3> key_of(ProcessId one, ProcessId other, std::uint32_t channel) {
    return {std::min(one, other).value, std::max(one, other).value, channel};
  }
  static std::string name_of(ProcessId node) { return 'p' + std::to_string(node.value); }
  static std::string shortfall(const std::string& loser, std::uint64_t got, std::uint64_t due) {
    return loser + " gets " + std::to_string(got) + " of the " + std::to_string(due);
  }
  void violate(Property property, std::string reason) {
    if (!violations.contains(property)) reasons.push_back(std::move(reason));
    violations.insert(property);
  }
  void blame_altered(ProcessId payer, const InvoiceId& paid) {
    const auto next = issued.lower_bound(paid);
    const bool is_less = next != issued.end() && next->first.payee == paid.payee && next->first.number == paid.number;
    if (is_less && !correct.contains(paid.payee)) return;
    violate(is_less ? kPayeePaid : kPaidOnce,
            "the payer " + name_of(payer) + " pays the invoice " + std::to_string(paid.number) + " of " +
                name_of(paid.payee) + " as one for " + std::to_string(paid.amount) + ", but it was not issued so");
  }
  void owe_payee(const InvoiceId& invoice) {
    if (!correct.contains(invoice.payee)) return;
    accounts[invoice].is_due = true;
    exercised.insert(kPayeePaid);
  }
  // In order of routers, so that the order of reports makes no new state for a search.
  static Relay& relay_of(Account& account, ProcessId router) {
    std::vector<Relay>& relays = account.relays;
    const auto place = std::ranges::lower_bound(relays, router, {}, &Relay::router);
    return place != relays.end() && place->router == router ? *place : *relays.insert(place, Relay{router});
  }
};
static_assert(Monitor<RoutedPayments, RoutedOutput>);

}  // namespace parley::problems
