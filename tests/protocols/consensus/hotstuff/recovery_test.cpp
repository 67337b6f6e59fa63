// A replica that loses power after any record of a state transfer restarts, and catches up without skipping an entry.
#include <gtest/gtest.h>

#include "net/world/step.hpp"
#include "tests/protocols/consensus/hotstuff/statements.hpp"

namespace parley::hotstuff::testing {
namespace {

// A chain of empty blocks in views 1 to 12, with a checkpoint at 8. Its last certificate decides block 10.
class TornTransfer : public ::testing::TestWithParam<View> {
 protected:
  TornTransfer() {
    for (View view = 1; view <= 12; ++view) chain_.push_back({view, view - 1, digest_of(chain_.back()), {}});
    transfer_ = {{{8, chain_[8], {}}, {}}, certificate(12), {chain_.rbegin(), chain_.rbegin() + 5}};
    const StateClaim claim{8, digest_of(chain_[8]), consensus::digest_of(Machine{})};
    for (const ProcessId id : {kP0, kP1, kP2}) transfer_.stable.claims.push_back(sign_as(id, claim));
  }

  Certificate certificate(View view) const { return certify(config_, view, digest_of(chain_[view])); }
  const Replica& replica() const { return std::get<Replica>(local_.state.part); }
  Effects<Protocol> receive(const Protocol::Message& message) {
    return stepper_.deliver(kP3, local_, kP0, message, choices_);
  }
  void restart(const Durable& durable) {
    local_ = {};
    local_.durable = durable;
    stepper_.start(kP3, local_, choices_);
  }

  Config config_{.checkpoint_interval = 8};
  std::vector<Block> chain_{first_block()};
  StateTransfer transfer_;
  world::Stepper<Protocol> stepper_{config_};
  world::LocalState<Protocol> local_;
  Choices choices_;
};

TEST_P(TornTransfer, EveryPrefixOfItsRecordsRecovers) {
  restart({});
  for (View view = 1; view <= GetParam(); ++view) receive(Proposal{chain_[view], certificate(view - 1), {}});
  Durable durable = local_.durable;
  const Effects<Protocol> effects = receive(transfer_);
  ASSERT_EQ(replica().height, 10U);
  for (const Effect<Protocol>& effect : effects) {
    const auto* persist = std::get_if<Persist<Protocol>>(&effect);
    if (persist == nullptr) continue;
    apply(durable, persist->record);
    restart(durable);
    EXPECT_GE(replica().locked.view, durable.locked.view);
    receive(Advance{transfer_.highest});
    EXPECT_EQ(replica().committed, digest_of(chain_[replica().height])) << "an entry was skipped";
    receive(transfer_);
    EXPECT_EQ(replica().height, 10U);
    EXPECT_EQ(replica().highest.view, 12U);
  }
}

INSTANTIATE_TEST_SUITE_P(BlocksKnownBefore, TornTransfer, ::testing::Values(0, 5));

}  // namespace
}  // namespace parley::hotstuff::testing
