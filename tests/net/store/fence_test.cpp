// Fenced sessions over the real handlers, in seeded schedules that reorder and duplicate messages while the client's
// storage is wiped or rolled back: every answer is that of its own request.
#include <gtest/gtest.h>
#include <map>

#include "net/store/gateway/fenced_session.hpp"
#include "net/world/step.hpp"
#include "protocols/consensus/hotstuff/hotstuff.hpp"
#include "protocols/consensus/pbft/pbft.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "tests/net/store/fake_session.hpp"

namespace parley::store {
namespace {

// Four servers and one client. Events are closures, ordered by a random delay.
template <class P>
class FenceWorld {
 public:
  explicit FenceWorld(std::uint64_t seed) : rng_(seed) {
    for (std::uint32_t id = 0; id < kClient.value; ++id) boot(ProcessId{id});
  }

  typename P::Durable backup() const { return locals_.back().durable; }

  void restart_client(const typename P::Durable& durable) {
    locals_.back() = {};
    locals_.back().durable = durable;
    pool_.emplace([](const std::string& why) { ADD_FAILURE() << why; });
    pool_->add(fenced([this](Session::Callbacks callbacks) {
      callbacks_ = std::move(callbacks);
      return std::make_unique<Client>(*this);
    }));
    pool_->start();
  }

  // The text of the answer, if it comes within `events`. Otherwise the client must be restarted next.
  std::optional<std::string> ask(Call call, const std::string& value, std::uint64_t events = 100'000) {
    answer_.reset();
    pool_->submit({call, {"k", value, {}}}, [this](const Answer& answer) { answer_ = answer.text; });
    for (; events > 0 && !answer_; --events) {
      const auto next = events_.extract(events_.begin());
      now_ = next.key();
      next.mapped()();
    }
    return answer_;
  }

 private:
  static constexpr ProcessId kClient{4};

  struct Client final : Session {
    explicit Client(FenceWorld& owner) : world(owner) {}
    void start() override {
      world.boot(kClient);
      world.callbacks_.on_ready();
    }
    bool ask(const Request& request) override {
      if (consensus::is_asked(world.backup().pending.operation)) return false;
      world.fire(kClient, consensus::AskDue{}, Choices(consensus::choices_of(request.call, request.text)));
      return true;
    }
    void stop(std::chrono::milliseconds /*limit*/, std::function<void()> done) override { done(); }
    tcp::NodeMetrics metrics() const override { return {}; }
    FenceWorld& world;
  };

  void boot(ProcessId id) {
    Choices choices(rng_);
    perform(id, stepper_.start(id, locals_[id.value], choices));
  }

  void fire(ProcessId id, const typename P::Timer& timer, Choices choices) {
    perform(id, stepper_.fire(id, locals_[id.value], timer, choices));
  }

  // A late copy of the client's traffic often reaches the next incarnation.
  void send(ProcessId from, ProcessId to, const typename P::Message& message) {
    const auto deliver = [this, from, to, message] {
      Choices choices(rng_);
      perform(to, stepper_.deliver(to, locals_[to.value], from, message, choices));
    };
    events_.emplace(now_ + 1 + rng_.below(20), deliver);
    if (from == kClient || to == kClient) events_.emplace(now_ + rng_.below(400), deliver);
  }

  void arm(ProcessId id, const SetTimer<P>& set) {
    if (std::holds_alternative<consensus::AskDue>(set.timer)) return;
    std::uint64_t& current = timer_generations_[{id, set.timer.index()}];
    const std::uint64_t delay = set.after.least.count + rng_.below(set.after.most.count - set.after.least.count + 1);
    events_.emplace(now_ + delay, [this, id, set, &current, own = ++current] {
      if (own == current) fire(id, set.timer, Choices(rng_));
    });
  }

  void perform(ProcessId id, const Effects<P>& effects) {
    std::optional<Answer> answer;
    for (const Effect<P>& effect : effects) {
      if (const auto* one = std::get_if<Send<P>>(&effect)) send(id, one->to, one->message);
      if (const auto* some = std::get_if<Multicast<P>>(&effect))
        some->to.for_each([&](ProcessId to) { send(id, to, some->message); });
      if (const auto* all = std::get_if<Broadcast<P>>(&effect))
        for (ProcessId to{0}; to != kClient; ++to.value)
          if (to != id) send(id, to, all->message);
      if (const auto* set = std::get_if<SetTimer<P>>(&effect)) arm(id, *set);
      if (const auto* cancel = std::get_if<CancelTimer<P>>(&effect)) ++timer_generations_[{id, cancel->timer.index()}];
      if (const auto* emit = std::get_if<Emit<P>>(&effect))
        if (const auto* responded = std::get_if<problems::Responded>(&emit->output)) answer = responded->result;
    }
    if (answer) callbacks_.on_answer(*answer);
  }

  typename P::Config config_{.n = 4, .operations = 0, .think_ticks = 1, .text_bytes = 1};  // shorter than a token
  Rng rng_;
  world::Stepper<P> stepper_{config_};
  std::array<world::LocalState<P>, 5> locals_;
  std::uint64_t now_ = 0;
  std::multimap<std::uint64_t, std::function<void()>> events_;
  std::map<std::pair<ProcessId, std::size_t>, std::uint64_t> timer_generations_;
  Session::Callbacks callbacks_;
  std::optional<SessionPool> pool_;
  std::optional<std::string> answer_;
};

template <class P>
void expect_own_answers() {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    FenceWorld<P> world(seed);
    std::vector<typename P::Durable> backups(2);
    for (char letter = 'a'; letter < 'i'; ++letter) {
      const std::string value(1, letter);
      world.restart_client(backups[rng.below(backups.size())]);
      if (rng.below(3) > 0) {  // otherwise the crash comes while the session opens
        ASSERT_EQ(world.ask(Call::kPut, value), value);
        ASSERT_EQ(world.ask(Call::kGet, {}), value);
      }
      ASSERT_EQ(world.ask(Call::kPut, "x", rng.below(30)).value_or("x"), "x");
      backups.push_back(world.backup());
    }
  }
}

TEST(Fence, RaftSurvivesLostClientStorage) {
  expect_own_answers<raft::Protocol>();
}
TEST(Fence, PbftSurvivesLostClientStorage) {
  expect_own_answers<pbft::Protocol>();
}
TEST(Fence, HotstuffSurvivesLostClientStorage) {
  expect_own_answers<hotstuff::Protocol>();
}

TEST(Fence, OneByzantineServerCannotRenumberAClient) {
  const pbft::Config config{.operations = 0, .think_ticks = 1, .text_bytes = 8};
  world::Stepper<pbft::Protocol> stepper(config);
  world::LocalState<pbft::Protocol> client;
  Choices choices(consensus::choices_of(Call::kPut, consensus::make_fence(1)));
  stepper.start(ProcessId{4}, client, choices);
  stepper.fire(ProcessId{4}, client, consensus::AskDue{}, choices);
  const auto number_after_refusal = [&](std::uint32_t server, std::uint32_t last) {
    stepper.deliver(ProcessId{4}, client, ProcessId{server}, consensus::Reply{0, 1, consensus::make_refusal(last)},
                    choices);
    return client.durable.pending.request;
  };
  EXPECT_EQ(number_after_refusal(0, 999), 1U);
  EXPECT_EQ(number_after_refusal(0, 999), 1U);
  EXPECT_EQ(number_after_refusal(1, 5), 1U);
  EXPECT_EQ(number_after_refusal(2, 7), 1U);
  EXPECT_EQ(number_after_refusal(1, 7), 8U) << "server 1 has caught up";
}

TEST(Fence, ASessionThatWasTakenOverFailsInsteadOfAnswering) {
  for (const Answer& foreign : {consensus::make_refusal(9), Answer{true, 0, consensus::make_fence(1).value}}) {
    test::FakeStore store;
    std::string failure;
    SessionPool pool([&](const std::string& why) { failure = why; });
    Session::Callbacks inner;
    pool.add(fenced([&](Session::Callbacks callbacks) {
      inner = std::move(callbacks);
      return std::make_unique<test::FakeSession>(store, inner, false);
    }));
    pool.start();
    ASSERT_TRUE(store.answer_next());
    pool.submit({Call::kPut, {"k", "v", {}}}, [](const Answer&) { ADD_FAILURE() << "acknowledged"; });
    inner.on_answer(foreign);
    EXPECT_NE(failure.find("taken over"), std::string::npos);
  }
}

}  // namespace
}  // namespace parley::store
