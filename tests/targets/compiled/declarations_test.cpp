// What a user's protocol declares about itself reaches deployments and engines.
#include <gtest/gtest.h>

#include "deploy/node/cluster_rules.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "net/tcp/cluster.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::declarations {

// Each process reads once, after a timer.
struct Reader {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    bool checks = true;
    std::uint32_t lease = 5;
    std::uint32_t timeout = 10;
  };
  struct State {
    std::uint32_t reads = 0;
  };
  struct Message {};
  struct Timer {};
  struct Output {};
  using Durable = NoDurable;
  using Record = NoRecord;
  struct Problem {
    static constexpr std::array kProperties{
        PropertyInfo{"reads_end", PropertyKind::kEventually, "a read that begins ends"},
        PropertyInfo{"writes_last", PropertyKind::kAlways, "no write is lost", "a write"},
        PropertyInfo{"calm", PropertyKind::kAlways, "nobody raises an alarm", kNeedsNoOutput}};
    static void observe(ProcessId, const Output&) {}
    static PropertySet tested_by(ProcessId, const Output&) { return PropertySet::of(0); }
    static PropertySet broken() { return {}; }
    static PropertySet witnessed() { return {}; }
    static PropertySet unfulfilled() { return {}; }
  };

  static constexpr std::string_view kName = "declaring_reader";
  static bool outlasts_timeout(const Config& config) { return config.lease >= config.timeout; }
  static constexpr std::array kUnsafe{unsafe_unless("checks", "true"), unsafe_if<&outlasts_timeout>("lease")};
  static std::uint32_t quorum(const Config& config) { return config.t + 1; }
  static bool live_with_quorum(const Config& config) { return config.checks; }
  static std::array<std::uint32_t, 1> features(const State& state) { return {state.reads}; }

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config&, State&, Context<Reader>& context) { context.set_timer({}, Ticks{3}); }
  static void on_message(const Config&, State&, ProcessId, const Message&, Context<Reader>&) {}
  static void on_timer(const Config&, State& state, const Timer&, Context<Reader>& context) {
    ++state.reads;
    context.emit({});
  }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
};

const ProtocolEntry& reader_entry() {
  static constexpr modules::ProtocolModule kModule = modules::describe_module<Reader>("test");
  static const ProtocolEntry& entry = verbs::register_module(kModule);
  return entry;
}

tcp::Cluster cluster_of(std::string_view protocol, const std::string& parameters) {
  tcp::Cluster cluster;
  cluster.protocol = protocol;
  cluster.node_count = 7;
  cluster.parameters = nlohmann::json::parse(parameters);
  return cluster;
}

TEST(Declarations, DeploymentsLearnUnsafeParametersAndTheQuorum) {
  using Settings = std::vector<std::string>;
  const std::string_view name = reader_entry().name;
  EXPECT_EQ(deploy::unsafe_overrides(cluster_of(name, R"({"checks": true, "lease": 9})")), Settings{});
  EXPECT_EQ(deploy::unsafe_overrides(cluster_of(name, R"({"checks": false, "lease": 10})")),
            (Settings{"checks=false", "lease=10"}));
  EXPECT_EQ(deploy::unsafe_overrides(cluster_of(name, R"({"timeout": 5})")), Settings{"lease=default"});
  EXPECT_EQ(deploy::unsafe_overrides(cluster_of("amortized", R"({"quiet_rounds": 1})")), Settings{"quiet_rounds=1"});
  EXPECT_EQ(deploy::quorum_of(cluster_of(name, R"({"t": 2})")), 3U);
}

TEST(Declarations, SurviveErasure) {
  EXPECT_TRUE(is_live_with_quorum<Erased>(erase_config<Reader>({})));
  EXPECT_FALSE(is_live_with_quorum<Erased>(erase_config<Reader>({.checks = false})));
  Reader::State state{4};
  std::vector<std::uint64_t> features{1};
  append_features<Erased>(Erased::State::moved_from(TableOf<Reader>::kTable, &state), features);
  EXPECT_EQ(features, (std::vector<std::uint64_t>{1, 4}));
}

TEST(Declarations, AMonitorSaysWhatItsPropertiesNeed) {
  const ProtocolEntry& entry = reader_entry();
  const VerbResult result =
      entry.simulate(experiment::parse_experiment({{"protocol", entry.name}, {"n", 2U}, {"t", 0U}}, "test"), {});
  ASSERT_EQ(result.verdicts.size(), 3U);
  EXPECT_EQ(result.verdicts[0].verdict, Verdict::kHolds) << "the run must not end before its first output";
  EXPECT_EQ(result.verdicts[1].verdict, Verdict::kUnknown);
  EXPECT_EQ(result.verdicts[1].note, "never tested: it needs a write");
  EXPECT_EQ(result.verdicts[2].verdict, Verdict::kHolds);
}

}  // namespace parley::declarations
