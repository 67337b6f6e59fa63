// The API reference of release 0.2.0: its example, optional members, value types and property tests. Never adapt this
// file to a change of Parley.
#include <gtest/gtest.h>

#include "checker/campaign/campaign.hpp"
#include "checker/campaign/generators.hpp"
#include "protocols/core/boxed.hpp"
#include "protocols/core/crypto.hpp"
#include "protocols/core/equal.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/problems/consensus.hpp"
#include "protocols/core/process.hpp"

namespace parley::user_of_0_2 {

struct Choice {
  std::uint64_t value = 0;
};
struct Announce {
  Signed<Choice> choice;
};
struct Ack {};
struct Log {
  std::optional<Choice> choice;
};
inline void apply(Log& log, const Choice& choice) {
  log.choice = choice;
}

struct Config {
  std::uint32_t n = 3;
  std::uint32_t t = 0;
  ProcessId notary{0};
  Ticks retry{50};
  bool persists = true;
};
struct State {
  std::optional<Choice> choice;
  ProcessSet waiting;
};
inline bool is_durable(const Config&, ProcessId, const State& state, const Log& log) {
  return equal(state.choice, log.choice);
}
inline bool choice_stays(const Config&, const State& before, const State& after) {
  return equal(before.choice, after.choice);
}
inline bool one_chooses(const Config&, const State& one, const State& other) {
  return !one.choice || !other.choice;
}

struct Protocol {
  using Config = user_of_0_2::Config;
  using State = user_of_0_2::State;
  struct Timer {};
  using Durable = Log;
  using Record = Choice;
  using Message = std::variant<Announce, Ack>;
  using Output = problems::ValueDecided;
  using Problem = problems::Consensus;
  static constexpr std::string_view kName = "notary";
  static constexpr bool kStandsLiars = false;
  static constexpr std::array kInvariants{each_process<&is_durable>("is_durable", "the choice is on disk"),
                                          each_step<&choice_stays>("choice_stays", "only a start chooses"),
                                          each_pair<&one_chooses>("one_chooses", "there is one notary")};
  static constexpr std::array kRanges{between("n", 2, 4), among("retry", "[20, 50]")};

  static std::vector<Gauge> gauges(const State& state) { return {{"waiting", state.waiting.size()}}; }

  static State initial(const Config&, ProcessId, const Log& log) { return {log.choice, {}}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    if (context.self() != config.notary) return;
    if (!state.choice) {
      state.choice = Choice{context.choose(2)};
      if (config.persists) context.persist(*state.choice);  // before anything reveals it
    }
    context.emit({state.choice->value});
    state.waiting = ProcessSet::first(config.n);
    state.waiting.erase(context.self());
    on_timer(config, state, Timer{}, context);
  }

  static void on_timer(const Config& config, State& state, const Timer&, Context<Protocol>& context) {
    context.multicast(state.waiting, Announce{context.sign(*state.choice)});
    context.set_timer(Timer{}, config.retry);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (const auto* announce = std::get_if<Announce>(&message)) {
      if (announce->choice.signer() != config.notary) return;
      context.emit({announce->choice.statement().value});
      context.send(from, Ack{});
    } else {
      state.waiting.erase(from);
      if (state.waiting.empty()) context.cancel_timer(Timer{});
    }
  }

  static std::optional<ConfigProblem> validate(const Config& config) {
    if (config.notary.value >= config.n) return ConfigProblem{"notary", "must be less than n"};
    return std::nullopt;
  }

  static Problem problem(const Config&, const ProcessSet& correct) {
    Problem monitor;
    monitor.correct = correct;
    monitor.proposed = {0, 1};
    return monitor;
  }
};
static_assert(Process<Protocol>);

TEST(Api02, GeneratorsDrawTrials) {
  EXPECT_TRUE(rc::check([] {
    const Protocol::Config config;
    faults::CampaignOptions options;
    options.faulty = config.t;
    const auto trial = *faults::generate::trial<Protocol>(config, options);
    RC_ASSERT(faults::carry_out<Protocol>(config, trial).violated().empty());
  }));
}

TEST(Api02, ACampaignExposesAMissingPersist) {
  faults::CampaignOptions options;
  options.faulty = 0;
  options.restarts = 2;
  options.runs = 200;
  EXPECT_FALSE(faults::run_campaign<Protocol>(options, {}).finding);
  const auto forgetful = faults::run_campaign<Protocol>(options, {.persists = false});
  ASSERT_TRUE(forgetful.finding);
  const std::string property = forgetful.finding->property;  // a run with a restart may break both
  EXPECT_TRUE(property == "is_durable" || property == "agreement") << property;
}

struct Values {
  PerProcess<std::uint32_t> table;
  InlineVector<Ticks, 2> times;
  Boxed<Choice> boxed;
  std::map<std::string, std::set<ProcessId>> names;
};

TEST(Api02, ValuesCompareAndPrint) {
  const Values first{PerProcess<std::uint32_t>(3, 0), {Ticks{1}}, {}, {}};
  Values second = first;
  EXPECT_TRUE(equal(first, second));
  second.table[ProcessId{2}] = 4711;
  EXPECT_FALSE(equal(first, second));
  EXPECT_NE(to_text(second).find("4711"), std::string::npos);
  EXPECT_FALSE(equal(crypto::sha256(to_text(first)), crypto::sha256(to_text(second))));
  EXPECT_TRUE(check_resilience(3, 1, 3));
  EXPECT_FALSE(check_resilience(4, 1, 3));
}

}  // namespace parley::user_of_0_2
