// Mutants of multi-decree Paxos: what the single decree does not have, and its safety rules once more, a slot each.
#include "protocols/consensus/multi_paxos/multi_paxos.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "tests/checker/mutants/hunt.hpp"

namespace parley::mutants::of_multi_paxos {
namespace {

using multi_paxos::Accepted;
using multi_paxos::Commands;
using multi_paxos::Config;
using multi_paxos::ElectionTimeout;
using multi_paxos::Heartbeat;
using multi_paxos::Missing;
using multi_paxos::Prepare;
using multi_paxos::Promise;
using multi_paxos::Promised;
using multi_paxos::Propose;
using multi_paxos::Protocol;
using multi_paxos::Role;
using multi_paxos::Server;
using multi_paxos::Slot;
using multi_paxos::Vote;
using multi_paxos::Voted;
using PaxosStep = Step<Protocol>;
using PaxosMutation = Mutation<Protocol>;

Server* server(PaxosStep& step) {
  return std::get_if<Server>(&step.state.part);
}

template <class R>
void forgets(PaxosStep& step) {
  step.proceed();
  step.drop<Persist<Protocol>>(
      [](const Persist<Protocol>& persist) { return std::holds_alternative<R>(persist.record); });
}

// A message of a ballot that is over is taken as if no later one had been promised.
template <class M>
void takes_late(PaxosStep& step) {
  if (step.received<M>() && server(step) != nullptr) server(step)->promised = {};
  step.proceed();
}

void writes_last(PaxosStep& step) {
  step.proceed();
  std::stable_partition(step.effects.begin(), step.effects.end(), [](const Effect<Protocol>& effect) {
    return !std::holds_alternative<Persist<Protocol>>(effect);
  });
}

// Goes on behind the last slot that it has voted in itself.
void leaves_gaps(PaxosStep& step) {
  Server* self = server(step);
  if (self != nullptr && step.received<Promise>() && self->role == Role::kCandidate)
    for (Vote& vote : step.received<Promise>()->votes)
      if (vote.ballot.round == 0) vote = {self->promised, problems::ClientCommand{ProcessId{step.config.n}, 1, {}}};
  step.proceed();
}

constexpr std::array kMutations{
    PaxosMutation{"promise quorum one less", "half the promises are enough",
                  [](Config& c) { c.promise_quorum = c.n / 2; }},
    PaxosMutation{"accept quorum one less", "half the votes choose", [](Config& c) { c.accept_quorum = c.n / 2; }},
    PaxosMutation{"accept quorum one more", "a server that is down blocks decisions",
                  [](Config& c) { c.accept_quorum = c.n / 2 + 2; }},
    PaxosMutation{"promises tell of no vote", "phase 1 learns nothing", nullptr,
                  [](PaxosStep& step) {
                    step.proceed();
                    step.for_each_sent<Promise>([](Promise& promise) { promise.votes.clear(); });
                  }},
    PaxosMutation{"promises tell of one slot", "phase 1 as for a single decree", nullptr,
                  [](PaxosStep& step) {
                    step.proceed();
                    step.for_each_sent<Promise>([](Promise& promise) {
                      if (promise.votes.size() > 1) promise.votes.resize(1);
                    });
                  }},
    PaxosMutation{"takes the last told votes", "not those of the latest ballot", nullptr,
                  [](PaxosStep& step) {
                    const Promise* promise = step.received<Promise>();
                    Server* self = server(step);
                    if (promise != nullptr && self != nullptr && promise->ballot == self->promised)
                      for (std::size_t at = 0; at < std::min(promise->votes.size(), self->told.size()); ++at)
                        if (promise->votes[at].ballot.round > 0) self->told[at] = {};
                    step.proceed();
                  }},
    PaxosMutation{"fills gaps with a command", "a request that was never made", nullptr, leaves_gaps},
    PaxosMutation{"forgets votes", "a vote is not durable", nullptr, forgets<Voted>},
    PaxosMutation{"votes against its promise", "Propose of an earlier ballot is taken", nullptr, takes_late<Propose>},
    PaxosMutation{"sends before it writes", "a vote leaves before it is durable", nullptr, writes_last},
    PaxosMutation{"forgets sessions", "a repeated request is executed again", nullptr,
                  [](PaxosStep& step) {
                    if (Server* self = server(step)) self->machine.sessions.clear();
                    step.proceed();
                  }},
};

ExploreInstance<Protocol> small(std::uint32_t clients, std::uint64_t max_round, std::uint32_t crashes) {
  ExploreInstance<Protocol> instance;
  instance.config.clients = clients;
  instance.config.values = 1;
  instance.config.calls = 1;
  instance.config.max_round = max_round;
  instance.options.timer_firings = 1;
  instance.options.crashes = instance.options.restarts = crashes;
  instance.options.limits.max_states = 5'000;
  return instance;
}

AttackInstance<Protocol> attacked(std::uint32_t n) {
  AttackInstance<Protocol> instance;
  instance.config.n = n;
  instance.config.t = (n - 1) / 2;
  instance.config.clients = 2;
  instance.config.operations = 3;
  instance.config.max_batch = 2;
  instance.options.runs = 4'000;
  instance.options.faulty = 1;
  instance.options.strategies = {"crash", "power_loss"};
  instance.options.restarts = 4;
  instance.options.network.loss = true;
  instance.options.network.duplication = true;
  return instance;
}

Prey<Protocol> multi_paxos_prey() {
  Prey<Protocol> prey;
  prey.explore = {small(1, 2, 0), small(1, 2, 1)};
  prey.attack = {attacked(3), attacked(5)};
  return prey;
}

class MultiPaxosMutants : public testing::TestWithParam<const PaxosMutation*> {};

TEST_P(MultiPaxosMutants, is_killed) {
  expect_killed<Protocol>(multi_paxos_prey(), *GetParam());
}
TEST(MultiPaxos, is_let_live) {
  expect_no_alarm<Protocol>(multi_paxos_prey(), nullptr);
}

INSTANTIATE_TEST_SUITE_P(All, MultiPaxosMutants, each(kMutations), MutationName());

}  // namespace
}  // namespace parley::mutants::of_multi_paxos
