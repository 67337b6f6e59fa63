// The study `hypergraph` against the handlers of `hyperedge`.
#include <gtest/gtest.h>
#include <vector>

#include "protocols/channels/hyperedge/hyperedge.hpp"
#include "studies/common/driver.hpp"
#include "studies/hypergraph/certified_balances.hpp"

namespace parley::hypergraph {
namespace {

// Replays in the model every payment that a handler draws, and every root that the handlers certify.
class PaymentComparison {
 public:
  PaymentComparison(const hyperedge::Config& config, Rng& rng)
      : config_(config),
        driver_(config, rng),
        by_epoch_{CertifiedBalances(config.n, config.deposit)},
        offered_(config.n),
        covered_(config.n) {
    for (std::uint32_t id = 0; id <= config.n; ++id) {
      driver_.start(ProcessId{id});
      compare(ProcessId{id});
    }
    for (auto round = driver_.take_sent(); !round.empty(); round = driver_.take_sent())
      for (const studies::Packet& packet : round) {
        driver_.deliver(packet);
        compare(packet.to);
      }
  }

  std::uint32_t funded() const { return funded_; }
  std::uint32_t refused() const { return refused_; }
  std::uint32_t certified() const { return certified_; }

 private:
  void compare(ProcessId process) {
    const auto* party = std::get_if<hyperedge::Party>(&driver_.state(process));
    if (party == nullptr) return;
    if (party->root.epoch == by_epoch_.size()) certify(party->root);
    const CertifiedBalances& model = by_epoch_.at(party->root.epoch);
    EXPECT_EQ(party->root.balances.values(), model.balances());
    // Each payment is two draws. The handler gives up all but the last, which it offers if it can fund it.
    const std::vector<std::uint64_t>& drawn = driver_.drawn();
    for (std::size_t at = 0; at < drawn.size(); at += 2) {
      const auto payee = static_cast<std::uint32_t>((process.value + 1 + drawn[at]) % config_.n);
      const Payment payment{process.value, payee, config_.amount + drawn[at + 1]};
      const bool is_offered = at + 2 == drawn.size() && party->offered.has_value();
      EXPECT_EQ(CertifiedBalances(model).pay(payment), is_offered);
      ++(is_offered ? funded_ : refused_);
      if (is_offered) offered_[process].push_back(payment);
    }
  }

  void certify(const hyperedge::Root& root) {
    CertifiedBalances model = by_epoch_.back();
    for (std::uint32_t id = 0; id < config_.n; ++id) {
      const ProcessId payer{id};
      if (root.covered[payer] == covered_[payer]) continue;
      EXPECT_TRUE(model.pay(offered_[payer].at(covered_[payer]++)));
      ++certified_;
    }
    model.certify();
    by_epoch_.push_back(model);
  }

  const hyperedge::Config& config_;
  studies::Driver<hyperedge::Protocol> driver_;
  std::vector<CertifiedBalances> by_epoch_;
  PerProcess<std::vector<Payment>> offered_;
  PerProcess<std::uint32_t> covered_;
  std::uint32_t funded_ = 0;
  std::uint32_t refused_ = 0;
  std::uint32_t certified_ = 0;
};

TEST(HyperedgeDifferential, TheModelFundsAndCertifiesWhatTheHandlersDo) {
  const hyperedge::Config config{.n = 5, .deposit = 10, .payments = 12, .most_amount = 10};
  std::uint32_t funded = 0;
  std::uint32_t refused = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rng rng(seed);
    const PaymentComparison run(config, rng);
    EXPECT_EQ(run.certified(), run.funded()) << "seed " << seed;
    funded += run.funded();
    refused += run.refused();
  }
  EXPECT_GT(funded, 200U);
  EXPECT_GT(refused, 200U);
}

TEST(HyperedgeDifferential, IncomeIsSpentOnlyOnceItIsCertified) {
  CertifiedBalances edge(3, 10);
  EXPECT_TRUE(edge.pay({0, 1, 10}));
  EXPECT_FALSE(edge.pay({1, 2, 11}));
  EXPECT_FALSE(edge.pay({0, 1, 1}));  // waits for a root
  EXPECT_EQ(edge.roots(), 1U);
  EXPECT_TRUE(edge.pay({1, 2, 20}));
}

}  // namespace
}  // namespace parley::hypergraph
