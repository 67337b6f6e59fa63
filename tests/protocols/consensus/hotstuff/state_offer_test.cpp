// Which replicas offer their checkpoint to one that is behind.
#include <algorithm>
#include <gtest/gtest.h>

#include "protocols/consensus/hotstuff/hotstuff.hpp"

namespace parley::hotstuff::state_offer {

// Whether `self`, which has a stable checkpoint and is in `view`, answers the status of an empty replica 1.
bool offers(std::uint32_t self, View view) {
  const Config config;
  Protocol::State state = Protocol::initial(config, ProcessId{self}, {});
  auto& replica = std::get<Replica>(state.part);
  replica.stable.snapshot.height = 2;
  replica.view = view;
  Effects<Protocol> effects;
  Choices choices;
  Context<Protocol> context(ProcessId{self}, effects, choices);
  Protocol::on_message(config, state, ProcessId{1}, Status{0, 0}, context);
  return std::ranges::any_of(effects, [](const Effect<Protocol>& effect) {
    const auto* send = std::get_if<Send<Protocol>>(&effect);
    return send != nullptr && std::holds_alternative<StateTransfer>(send->message);
  });
}

TEST(HotstuffStateOffer, EverybodyAnswersOnceNoLeaderMakesProgress) {
  const View tenure = Config{}.tenure;
  EXPECT_TRUE(offers(2, 1));
  EXPECT_TRUE(offers(3, 1));
  EXPECT_FALSE(offers(0, 2 * tenure));
  EXPECT_TRUE(offers(0, 3 * tenure));
}

}  // namespace parley::hotstuff::state_offer
