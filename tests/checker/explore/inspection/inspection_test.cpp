// Invariants, handlers that do not return and within_bounds, under every engine and reduction.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checker/explore/explore.hpp"
#include "net/world/replay.hpp"
#include "tests/checker/explore/inspection/roll_call.hpp"
#include "tests/checker/explore/thread_peers.hpp"
#include "tests/cli/temp_folder.hpp"

namespace parley::explore::inspection {
namespace {

using roll_call::Config;
using roll_call::Mishap;
using roll_call::Protocol;

// Every exhaustive engine with every combination of reductions.
std::vector<ExploreOptions> all_searches() {
  std::vector<ExploreOptions> all;
  for (const Engine engine : {Engine::kBreadthFirst, Engine::kDepthFirst, Engine::kDeepening}) {
    for (unsigned bits = 0; bits < 12; ++bits) {
      ExploreOptions& options = all.emplace_back();
      options.engine = engine;
      options.symmetry = (bits & 1) != 0;
      options.explore_starts = (bits & 2) != 0;
      options.reduction = (bits & 4) != 0;
      options.partial_order = (bits & 8) != 0;
    }
  }
  return all;
}

std::string label(const ExploreOptions& options) {
  return fmt::format("engine {}, symmetry {}, starts {}, reduction {}, partial order {}",
                     static_cast<int>(options.engine), options.symmetry, options.explore_starts, options.reduction,
                     options.partial_order);
}

const PropertyReport* report_of(const ExploreResult& result, std::string_view name) {
  for (const PropertyReport& report : result.properties)
    if (report.property.name == name) return &report;
  return nullptr;
}

bool is_unchecked(const ExploreResult& result, std::string_view name) {
  return std::ranges::any_of(result.unchecked, [&](const auto& one) { return one.property.name == name; });
}

world::ReplayResult expect_violation(const Config& config, const ExploreResult& result, std::string_view name) {
  const PropertyReport* report = report_of(result, name);
  if (report == nullptr || !report->trace) {
    ADD_FAILURE() << "no counterexample to " << name;
    return {};
  }
  EXPECT_EQ(report->verdict, Verdict::kViolated);
  EXPECT_EQ(report->trace->violation, name);
  world::ReplayResult replayed = world::replay<Protocol>(*report->trace, config);
  EXPECT_TRUE(replayed.agrees()) << replayed.explanation;
  EXPECT_EQ(replayed.failure.has_value(), name == kHandlersReturn.name);
  return replayed;
}

TEST(Invariants, ThatHoldChangeNoCount) {
  for (ExploreOptions options : all_searches()) {
    SCOPED_TRACE(label(options));
    const ExploreResult checked = explore<Protocol>({}, options);
    for (const PropertyReport& report : checked.properties) EXPECT_EQ(report.verdict, Verdict::kHolds);
    const bool skips = options.reduction || options.partial_order;
    EXPECT_EQ(checked.properties.size(), skips ? 3U : 5U);
    EXPECT_EQ(is_unchecked(checked, "small_lead"), skips);
    EXPECT_EQ(is_unchecked(checked, "in_company"), skips);
    EXPECT_EQ(checked.renamings, options.symmetry ? 6U : 1U);
    options.invariants = {};
    const ExploreResult without = explore<Protocol>({}, options);
    EXPECT_EQ(without.unchecked.size(), 4U);
    EXPECT_EQ(checked.states, without.states);
    EXPECT_EQ(checked.transitions, without.transitions);
  }
}

TEST(Invariants, OfOneProcessSurviveEveryReduction) {
  for (const ExploreOptions& options : all_searches()) {
    for (std::uint32_t id = 0; id < 3; ++id) {
      SCOPED_TRACE(fmt::format("{}, process {}", label(options), id));
      const Config halfway{.never_halfway = id};
      expect_violation(halfway, explore<Protocol>(halfway, options), "not_halfway");
      const Config first{.never_first = id};
      expect_violation(first, explore<Protocol>(first, options), "not_first");
    }
  }
}

TEST(Invariants, OfSeveralProcessesAreViolatedOrNotChecked) {
  const std::vector<std::pair<Config, std::string_view>> cases{{{.max_lead = 1}, "small_lead"},
                                                               {{.never_alone = 0}, "in_company"},
                                                               {{.never_alone = 1}, "in_company"},
                                                               {{.never_alone = 2}, "in_company"}};
  for (const ExploreOptions& options : all_searches()) {
    for (const auto& [config, name] : cases) {
      SCOPED_TRACE(fmt::format("{}, {} of {}", label(options), name, config.never_alone));
      const ExploreResult result = explore<Protocol>(config, options);
      if ((options.reduction || options.partial_order) && is_unchecked(result, name)) {
        EXPECT_EQ(report_of(result, name), nullptr);
      } else {
        expect_violation(config, result, name);
      }
    }
  }
}

TEST(Invariants, AreCheckedAfterACrash) {
  const Config config{.first_stays_up = true};
  ExploreOptions options;
  EXPECT_EQ(report_of(explore<Protocol>(config, options), "in_company")->verdict, Verdict::kHolds);
  options.crashes = 1;
  const ExploreResult result = explore<Protocol>(config, options);
  expect_violation(config, result, "in_company");
  const auto& steps = report_of(result, "in_company")->trace->steps;
  EXPECT_EQ(std::ranges::count(steps, EventKind::kCrash, &world::TraceStep::kind), 1);
  EXPECT_EQ(std::ranges::count(steps, EventKind::kDeliver, &world::TraceStep::kind), 0);
}

// With six processes, the search is large enough to use threads and files.
TEST(Invariants, AreCheckedByThreadsRanksAndResumedSearches) {
  const Config config{.n = 5, .max_lead = 3};
  const cli::TempFolder folder;
  const auto expect_shortest = [&](const ExploreResult& result) {
    EXPECT_EQ(expect_violation(config, result, "small_lead").step, 5U + 4U);
  };
  ExploreOptions options;
  expect_shortest(explore<Protocol>(config, options));
  for (const bool symmetry : {false, true}) {
    const auto on_rank = [&](Peers* peers) {
      ExploreOptions shared;
      shared.symmetry = symmetry;
      shared.limits.peers = peers;
      return explore<Protocol>(config, shared);
    };
    expect_shortest(share(2, on_rank).front());
  }
  options.limits.checkpoint = CheckpointPlan{folder.path() / "checkpoint", 1, 0};
  options.limits.max_states = 500;
  EXPECT_EQ(explore<Protocol>(config, options).outcome, Outcome::kMaxStates);
  options.limits.max_states = 0;
  const ExploreResult resumed = explore<Protocol>(config, options);
  EXPECT_GT(resumed.resumed_at, 0U);
  expect_shortest(resumed);

  const Config larger{.n = 6, .max_lead = 4};
  options = {};
  options.threads = 2;
  expect_violation(larger, explore<Protocol>(larger, options), "small_lead");
  options.limits.spill = CheckpointPlan{folder.path() / "spill" / "checkpoint", 1, 0};
  options.limits.max_bytes = std::size_t{1} << 20;
  const ExploreResult spilled = explore<Protocol>(larger, options);
  EXPECT_TRUE(spilled.on_disk);
  expect_violation(larger, spilled, "small_lead");
}

TEST(Invariants, AreCheckedByRandomWalks) {
  for (const auto& [config, name] :
       {std::pair{Config{.n = 6, .max_lead = 4}, "small_lead"}, {Config{.n = 6, .never_first = 5}, "not_first"}}) {
    ExploreOptions options;
    options.engine = Engine::kRandom;
    expect_violation(config, explore<Protocol>(config, options), name);
  }
}

TEST(HandlerFailures, AreFindingsOfEverySearch) {
  for (const ExploreOptions& options : all_searches()) {
    for (const bool at_start : {false, true}) {
      SCOPED_TRACE(fmt::format("{}, at start {}", label(options), at_start));
      const Config config{.mishap = Mishap::kThrow, .fails_at_start = at_start};
      const ExploreResult result = explore<Protocol>(config, options);
      expect_violation(config, result, kHandlersReturn.name);
      EXPECT_EQ(report_of(result, "not_first")->verdict, Verdict::kUnknown);
    }
  }
}

TEST(HandlerFailures, OfEveryKindReplay) {
  for (const auto& [mishap, text] : {std::pair{Mishap::kThrow, "threw no such greeting"},
                                     {Mishap::kCheck, "greetings come in order"},
                                     {Mishap::kCrash, "crashed with SIGSEGV"},
                                     {Mishap::kHang, "did not return"}}) {
    const Config config{.mishap = mishap};
    ExploreOptions options;
    options.stop_at = {};
    const ExploreResult result = explore<Protocol>(config, options);
    EXPECT_EQ(result.outcome, Outcome::kViolation);
    const world::ReplayResult replayed = expect_violation(config, result, kHandlersReturn.name);
    ASSERT_TRUE(replayed.failure);
    EXPECT_TRUE(replayed.failure->text.ends_with(text)) << replayed.failure->text;
    EXPECT_EQ(result.properties.back().trace->failure->what, replayed.failure->text);
    EXPECT_EQ(replayed.step, 3U) << "the starts alone precede it";
  }
}

TEST(Bounds, EndAnEndlessSearchAndLeaveReachabilityOpen) {
  for (const ExploreOptions& options : all_searches()) {
    SCOPED_TRACE(label(options));
    const ExploreResult result = explore<Protocol>({.max_replies = 2}, options);
    EXPECT_EQ(result.outcome, Outcome::kExhausted);
    EXPECT_GT(result.out_of_bounds, 0U);
    EXPECT_EQ(report_of(result, "not_halfway")->verdict, Verdict::kHolds);
    EXPECT_EQ(report_of(result, "complete")->verdict, Verdict::kUnknown);
  }
  EXPECT_EQ(explore<Protocol>({}, {}).out_of_bounds, 0U);
}

TEST(Stepping, FindsAViolatedInvariant) {
  const Config config{.max_lead = 1};
  const std::unique_ptr<Walk> walk = walk_erased(erase_config<Protocol>(config), {});
  const std::size_t property = *world::find_property(walk->properties(), "small_lead");
  const FoundWay found = walk->find({0}, property, {});
  ASSERT_TRUE(found.path);
  EXPECT_EQ(found.path->size(), 3U);
  EXPECT_EQ(walk->at(*found.path)->broken, PropertySet::of(property));
}

TEST(Stepping, EndsAtAHandlerThatFails) {
  const Config config{.mishap = Mishap::kThrow};
  const ExploreResult result = explore<Protocol>(config, {});
  const std::unique_ptr<Walk> walk = walk_erased(erase_config<Protocol>(config), {});
  const std::optional<WalkView> view = walk->at(walk->follow(*result.properties.back().trace).path);
  ASSERT_TRUE(view);
  EXPECT_TRUE(view->steps.empty());
  EXPECT_EQ(view->broken, PropertySet::of(*world::find_property(walk->properties(), kHandlersReturn.name)));
  EXPECT_TRUE(world::replay<Protocol>(view->trace, config).failure);
}

}  // namespace
}  // namespace parley::explore::inspection
