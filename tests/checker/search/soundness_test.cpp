// On generated protocols, a campaign never reports a violation that exhaustive search rules out.
#include <gtest/gtest.h>

#include "checker/campaign/run_campaign.hpp"
#include "checker/explore/explore.hpp"
#include "protocols/core/problems/consensus.hpp"
#include "tests/sample_size.hpp"

namespace parley::faults {
namespace {

constexpr std::uint32_t kTopics = 4;

// Of truth values, so that a strategy can send nothing that the explorer's adversary cannot.
struct Topic {
  bool high = false;
  bool low = false;
};

struct Rule {
  std::uint32_t after = 1;  // senders of a topic, or timeouts
  std::optional<std::uint32_t> says;
  std::optional<std::uint64_t> decides;
};

struct Generated {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    std::vector<Rule> on_start;  // by process
    std::vector<Rule> on_topic;
    Rule on_timeout;
  };
  struct State {
    std::array<std::uint32_t, kTopics> heard{};  // a bit for each sender
    std::uint32_t said = 0;
    std::uint32_t timeouts = 0;
    bool has_decided = false;
  };
  struct Timer {};
  using Message = Topic;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Output = problems::ValueDecided;
  using Problem = problems::Consensus;

  static constexpr std::string_view kName = "generated";

  static void follow(const Rule& rule, State& state, Context<Generated>& context) {
    if (rule.says && (state.said >> *rule.says & 1) == 0) {
      state.said |= 1U << *rule.says;
      context.broadcast({*rule.says >= 2, *rule.says % 2 == 1});
    }
    if (rule.decides && !std::exchange(state.has_decided, true)) context.emit({*rule.decides});
  }
  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }
  static void on_start(const Config& config, State& state, Context<Generated>& context) {
    follow(config.on_start[context.self().value], state, context);
    if (config.on_timeout.after > 0) context.set_timer({}, Ticks{40});
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Topic& message,
                         Context<Generated>& context) {
    const std::size_t topic = (message.high ? 2U : 0U) + (message.low ? 1U : 0U);
    std::uint32_t& heard = state.heard[topic];
    heard |= 1U << from.value;
    if (static_cast<std::uint32_t>(std::popcount(heard)) < config.on_topic[topic].after) return;
    heard = ~0U;
    follow(config.on_topic[topic], state, context);
  }
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Generated>& context) {
    if (++state.timeouts < config.on_timeout.after) return context.set_timer(timer, Ticks{40});
    follow(config.on_timeout, state, context);
  }
  static std::optional<ConfigProblem> validate(const Config& /*config*/) { return std::nullopt; }
  static Problem problem(const Config& /*config*/, const ProcessSet& correct) { return {correct, {0, 1}, {}, {}, {}}; }
};

// A third of the rules relay their own topic.
Generated::Config generate_protocol(Rng& rng) {
  const auto draw = [&](std::uint32_t bound) { return static_cast<std::uint32_t>(rng.below(bound)); };
  const auto rule = [&](std::uint32_t after, std::uint32_t topic) {
    Rule made{after, {}, {}};
    if (const std::uint32_t how = draw(3); how > 0) made.says = how == 1 ? topic : draw(kTopics);
    if (draw(2) == 0) made.decides = draw(2);
    return made;
  };
  Generated::Config config;
  for (std::uint32_t id = 0; id < config.n; ++id) config.on_start.push_back({0, rule(0, 0).says, {}});
  for (std::uint32_t topic = 0; topic < kTopics; ++topic) config.on_topic.push_back(rule(1 + draw(2), topic));
  config.on_timeout = rule(draw(3), 0);
  return config;
}

// A campaign's faulty process may also be correct, so both cases are explored.
Verdict exhaustive_verdict(const Generated::Config& config, const CampaignOptions& faults, std::size_t property) {
  explore::ExploreOptions options;
  options.timer_firings = explore::ExploreOptions::kUnlimited;
  options.losses = faults.network.loss ? kTopics * config.n * config.n : 0;
  options.stop_at = PropertySet::of(property);
  options.limits.max_states = options.liveness_states = 30'000;
  const Verdict honest = explore::explore<Generated>(config, options).properties[property].verdict;
  if (honest != Verdict::kHolds || faults.faulty == 0) return honest;
  options.byzantine.insert(faults.faulty_processes.front());
  return explore::explore<Generated>(config, options).properties[property].verdict;
}

TEST(Soundness, ACampaignFindsOnlyWhatExhaustiveSearchFinds) {
  const std::uint64_t seeds = small_or_whole(60U, 150U);
  for (const std::size_t property : {problems::Consensus::kAgreement, problems::Consensus::kTermination}) {
    std::map<Verdict, int> verdicts;
    int found = 0;
    for (std::uint64_t seed = 0; seed < seeds; ++seed) {
      Rng rng(seed);
      const Generated::Config config = generate_protocol(rng);
      CampaignOptions options;
      options.seed = seed;
      options.runs = 200;
      options.faulty = seed % 3 == 0 ? 0 : 1;
      options.faulty_processes = {ProcessId{2}};
      options.network.loss = seed % 5 == 0;
      options.properties.emplace_back(problems::Consensus::kProperties[property].name);
      const Verdict verdict = exhaustive_verdict(config, options, property);
      const bool has_finding = run_campaign<Generated>(options, config).finding.has_value();
      EXPECT_FALSE(has_finding && verdict == Verdict::kHolds) << options.properties.front() << ", seed " << seed;
      ++verdicts[verdict];
      found += has_finding && verdict == Verdict::kViolated ? 1 : 0;
    }
    EXPECT_GE(verdicts[Verdict::kHolds], static_cast<int>(seeds / 6));
    EXPECT_GE(verdicts[Verdict::kViolated], static_cast<int>(seeds / 6));
    EXPECT_GE(10 * found, 9 * verdicts[Verdict::kViolated]);
  }
}

}  // namespace
}  // namespace parley::faults
