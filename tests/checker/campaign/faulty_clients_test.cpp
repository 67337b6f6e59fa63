// Clients are Byzantine only on request, and then send what only servers should.
#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::faults::faulty_clients {

struct Request {};
struct Vote {};

// Servers vote on each request, and report a vote that they counted from a client.
struct Ballot {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    std::uint32_t clients = 2;
    bool checks_voter = false;
  };
  struct State {};
  using Message = std::variant<Request, Vote>;
  using Timer = NoTimer;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Output = ProcessId;
  struct Problem {
    static constexpr std::array kProperties{PropertyInfo{"voters", PropertyKind::kAlways, "only servers' votes count"}};
    std::uint32_t servers = 0;
    PropertySet violations = {};
    void observe(ProcessId /*who*/, ProcessId voter) {
      if (voter.value >= servers) violations.insert(0);
    }
    PropertySet broken() const { return violations; }
    static PropertySet witnessed() { return {}; }
    static PropertySet unfulfilled() { return {}; }
  };

  static constexpr std::string_view kName = "ballot";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }
  static void on_start(const Config& config, State& /*state*/, Context<Ballot>& context) {
    if (context.self().value >= config.n) context.send(ProcessId{0}, Request{});
  }
  static void on_message(const Config& config, State& /*state*/, ProcessId from, const Message& message,
                         Context<Ballot>& context) {
    if (context.self().value >= config.n) return;
    if (std::holds_alternative<Request>(message)) {
      context.broadcast(Vote{});
    } else if (!config.checks_voter || from.value < config.n) {
      context.emit(from);
    }
  }
  static void on_timer(const Config& /*config*/, State& /*state*/, const Timer& /*timer*/,
                       Context<Ballot>& /*unused*/) {}
  static std::optional<ConfigProblem> validate(const Config& /*config*/) { return std::nullopt; }
  static Problem problem(const Config& config, const ProcessSet& /*correct*/) { return {config.n}; }
};

CampaignResult attack(std::uint32_t faulty_clients, bool checks_voter) {
  CampaignOptions options;
  options.runs = 2000;
  options.faulty = 1;
  options.faulty_clients = faulty_clients;
  return run_campaign<Ballot>(options, {.checks_voter = checks_voter});
}

TEST(FaultyClients, ExposeAMissingCheckOfTheVoter) {
  const CampaignResult result = attack(1, false);
  ASSERT_TRUE(result.finding);
  const auto is_client = [](const ByzantineFault& fault) { return fault.process.value >= 3; };
  EXPECT_EQ(std::ranges::count_if(result.finding->plan.byzantine, is_client), 1);
  const MixedConfig<Erased> config(erase_config<Ballot>({}), result.finding->plan);
  EXPECT_TRUE(world::replay<Mixed<Erased>>(result.finding->trace, config).agrees());
  EXPECT_FALSE(attack(2, true).finding);
}

// The outputs of a client that only loses power would count, and it may report an answer again after its restart.
TEST(FaultyClients, AlwaysCraft) {
  CampaignOptions options;
  options.faulty_clients = 2;
  const SwarmSpace space = swarm_space<Ballot>(options, {});
  Rng rng(1);
  std::size_t drawn = 0;
  for (int run = 0; run < 400; ++run) {
    const FaultPlan plan = draw_faults(rng, space);
    drawn += plan.byzantine.size();
    for (const ByzantineFault& fault : plan.byzantine)
      EXPECT_TRUE(fault.strategies.size() == 1 && std::holds_alternative<Craft>(fault.strategies.front()));
  }
  EXPECT_GT(drawn, 0U);
}

TEST(FaultyClients, AreNotDrawnByDefault) {
  EXPECT_FALSE(attack(0, false).finding);
}

}  // namespace parley::faults::faulty_clients
