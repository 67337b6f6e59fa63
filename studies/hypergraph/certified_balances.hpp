// The balances of one hyperedge without its messages and signatures, kept by the rules of the protocol `hyperedge`:
// a payer spends only certified funds, one leaf per root.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/channels/hyperedge/rules.hpp"
#include "studies/hypergraph/load.hpp"
#include "support/check.hpp"

namespace parley::hypergraph {

class CertifiedBalances {
 public:
  CertifiedBalances(std::uint32_t users, std::uint64_t deposit)
      : root_(hyperedge::opening({.n = users, .deposit = deposit})), leaves_(users) {}
  explicit CertifiedBalances(const std::vector<std::uint64_t>& funds)
      : CertifiedBalances(static_cast<std::uint32_t>(funds.size()), 0) {
    std::ranges::copy(funds, root_.balances.begin());
  }

  const std::vector<std::uint64_t>& balances() const { return root_.balances.values(); }
  std::uint32_t roots() const { return root_.epoch; }

  // Returns whether the payment is funded. A payer with an uncertified leaf first waits for the next root.
  bool pay(const Payment& payment) {
    const ProcessId payer{payment.from};
    if (leaves_[payer]) certify();
    if (!hyperedge::is_funded(root_, payer, payment.amount)) return false;
    leaves_[payer] =
        hyperedge::Leaf{.number = root_.covered[payer] + 1, .to = ProcessId{payment.to}, .amount = payment.amount};
    return true;
  }

  void certify() {
    std::optional<hyperedge::Root> next = hyperedge::following(root_, leaves_);
    check(next.has_value(), "funded leaves give a root");
    root_ = *std::move(next);
    for (std::optional<hyperedge::Leaf>& leaf : leaves_) leaf.reset();
  }

 private:
  hyperedge::Root root_;
  PerProcess<std::optional<hyperedge::Leaf>> leaves_;
};

}  // namespace parley::hypergraph
