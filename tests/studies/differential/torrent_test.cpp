// The study `torrent` against the handlers of `torrent_swarm`: in every state of a sender and a receiver, both may
// send the same chunks during the warm-up, and they end it in the same states.
#include <gtest/gtest.h>
#include <set>

#include "net/world/step.hpp"
#include "protocols/overlay/torrent_swarm/torrent_swarm.hpp"
#include "studies/torrent/engine.hpp"

namespace parley::torrent {
namespace {

constexpr std::uint32_t kAllChunks = 6;
constexpr std::uint32_t kSendersOwn = 0b11;

// Peer 0 sends to peer 1. Sets of chunks are bit masks.
struct Situation {
  std::uint32_t sender_holds = 0;
  std::uint32_t receiver_holds = 0;
  std::uint32_t cover = 0;
  bool is_lag_over = false;
  std::uint32_t target = kAllChunks + 1;
};

ChunkSet chunk_set(std::uint32_t mask) {
  ChunkSet set(kAllChunks);
  for (std::uint32_t chunk = 0; chunk < kAllChunks; ++chunk)
    if (((mask >> chunk) & 1) != 0) set.insert(chunk);
  return set;
}

Swarm swarm_in(const Situation& situation) {
  const ChunkSet has = chunk_set(situation.sender_holds);
  const ChunkSet other = chunk_set(situation.receiver_holds);
  const Peer sender{1, 0, situation.is_lag_over ? 0U : 1U, {1}, chunk_set(kSendersOwn), has, has, has.size() - 2};
  const Peer receiver{0, 1, 0, {0}, chunk_set(0), other, other, other.size()};
  return {{sender, receiver}, std::vector<std::uint32_t>(kAllChunks, 1)};  // no chunk is rarer than another
}

bool model_warms_up(const Situation& situation) {
  const Settings settings{.peers = 2, .chunks = 2, .target = situation.target};
  Swarm swarm = swarm_in(situation);
  Choices choices = Choices::enumerated();
  std::uint32_t slots = 0;
  return run_round(settings, swarm, choices, [&] { return ++slots > 1; }).warm_slots > 0;
}

std::set<std::uint32_t> sent_by_model(const Situation& situation) {
  const Settings settings{.peers = 2, .chunks = 2, .cover = situation.cover};
  std::set<std::uint32_t> sent;
  Choices choices = Choices::enumerated();
  do {
    Swarm swarm = swarm_in(situation);
    Engine engine{settings, swarm, choices};
    engine.begin_slot();
    warm_up_slot(engine);
    for (const auto& [to, chunk] : engine.arriving) sent.insert(chunk);
  } while (choices.advance());
  return sent;
}

std::set<std::uint32_t> sent_by_handlers(const Situation& situation) {
  using Protocol = torrent_swarm::Protocol;
  const torrent_swarm::Config config{.n = 3, .chunks = 2, .cover = situation.cover, .target = situation.target};
  world::Stepper<Protocol> stepper(config);
  world::LocalState<Protocol> sender;
  sender.state.contents.resize(kAllChunks);
  sender.state.held = {{situation.sender_holds}};
  sender.state.own = {{kSendersOwn}};
  parley::Choices choices;
  if (situation.is_lag_over) stepper.fire(ProcessId{0}, sender, torrent_swarm::LagOver{}, choices);
  const torrent_swarm::Ask ask{{{situation.receiver_holds}}};
  std::set<std::uint32_t> sent;
  do {
    const auto& reply = std::get<Send<Protocol>>(stepper.deliver(ProcessId{0}, sender, ProcessId{1}, ask, choices)[0]);
    if (const auto& chunk = std::get<torrent_swarm::Answer>(reply.message).chunk) sent.insert(chunk->place);
  } while (choices.next_combination());
  return sent;
}

TEST(TorrentDifferential, ModelAndHandlersOfferTheSameChunks) {
  std::uint32_t own_offers = 0;
  for (std::uint32_t holds = kSendersOwn; holds < 1U << kAllChunks; holds += 4)
    for (std::uint32_t other = 0; other < 1U << kAllChunks; ++other)
      for (std::uint32_t cover = 0; cover <= 4; ++cover)
        for (const bool is_lag_over : {false, true}) {
          const Situation situation{holds, other, cover, is_lag_over};
          const std::set<std::uint32_t> sent = sent_by_handlers(situation);
          ASSERT_EQ(sent, sent_by_model(situation)) << holds << " to " << other << ", cover " << cover;
          own_offers += sent.contains(0) ? 1U : 0U;
        }
  EXPECT_GT(own_offers, 100U);
}

// The receiver lacks the sender's own chunks, which during the warm-up wait for the lag.
TEST(TorrentDifferential, ModelAndHandlersEndTheWarmUpTogether) {
  std::set<bool> phases;
  for (std::uint32_t holds = kSendersOwn; holds < 1U << kAllChunks; holds += 4)
    for (std::uint32_t other = 0; other < 1U << kAllChunks; other += 4)
      for (std::uint32_t target = 1; target <= kAllChunks; ++target) {
        const Situation situation{.sender_holds = holds, .receiver_holds = other, .target = target};
        const bool warms_up = !sent_by_handlers(situation).contains(0);
        ASSERT_EQ(warms_up, model_warms_up(situation)) << holds << " to " << other << ", target " << target;
        phases.insert(warms_up);
      }
  EXPECT_EQ(phases.size(), 2U);
}

}  // namespace
}  // namespace parley::torrent
