// The explorer and campaigns against a naive enumerator, on generated protocols. PARLEY_ORACLE_PROGRAMS sets their
// number.
#include <cstdlib>
#include <gtest/gtest.h>
#include <iostream>

#include "checker/campaign/run_campaign.hpp"
#include "checker/explore/explore.hpp"
#include "checker/explore/schedules/schedules.hpp"
#include "tests/checker/oracle/naive.hpp"
#include "tests/checker/oracle/tabled.hpp"
#include "tests/sample_size.hpp"

namespace parley::tabled {
namespace {

struct Sample {
  unsigned seed = 0;
  oracle::Program program;
  oracle::Truth truth;
  oracle::Truth with_any_duplicates;  // which a campaign does not count
  bool needs_faults = false;
};

// Most random programs break at once. So a sample must keep a property without faults, and every other one must lose a
// property through them.
Sample generate(unsigned seed) {
  constexpr std::size_t kMostStates = 20'000;
  constexpr int kMostTries = 100;
  oracle::Generator generator(seed);
  const oracle::Faults faults = generator.faults();
  for (int tries = 0;;) {
    oracle::Program program = generator.program(faults);
    oracle::Program other = program;
    other.faults = {.fifo = true, .timed = true, .delta = 1};
    const auto calm = oracle::Naive::decide(other, kMostStates / 50);
    if (!calm || !calm->is_safe || (seed % 4 < 2 && !calm->is_live)) continue;
    const auto truth = oracle::Naive::decide(program, kMostStates);
    if (!truth || (seed % 2 == 1 && truth == calm && ++tries < kMostTries)) continue;
    other.faults = faults;
    other.faults.duplicates *= oracle::kUnlimited;
    if (const auto wider = faults.duplicates == 0 ? truth : oracle::Naive::decide(other, kMostStates))
      return {seed, std::move(program), *truth, *wider, truth != calm};
  }
}

std::size_t sample_size() {
  const char* given = std::getenv("PARLEY_ORACLE_PROGRAMS");  // NOLINT(concurrency-mt-unsafe)
  return given != nullptr ? std::stoul(given) : 100;
}

const std::vector<Sample>& samples() {
  static const std::vector<Sample> generated = [] {
    std::vector<Sample> all(sample_size());
    for (unsigned seed = 0; seed < all.size(); ++seed) all[seed] = generate(seed);
    return all;
  }();
  return generated;
}

// For every other sample, programs are drawn until the extension changes a verdict.
const std::vector<Sample>& extended_samples() {
  static const std::vector<Sample> generated = [] {
    constexpr std::size_t kMostStates = 4'000;
    constexpr int kMostTries = 30;
    std::vector<Sample> all(sample_size() * 3 / 5);
    for (unsigned seed = 0; seed < all.size(); ++seed) {
      oracle::Generator generator(seed);
      const auto extension = static_cast<oracle::Extension>(seed % oracle::kExtensions);
      const int most = seed / oracle::kExtensions % 2 == 0 ? kMostTries : 1;
      for (int tries = 0; all[seed].program.rules.empty() || (tries < most && !all[seed].needs_faults); ++tries) {
        check(tries < 10 * kMostTries, "some program is small enough to enumerate");
        const auto [plain, extended] = generator.faults(extension);
        oracle::Program program = generator.program(plain, extension);
        const auto without = oracle::Naive::decide(program, kMostStates);
        program.faults = extended;
        if (const auto truth = without ? oracle::Naive::decide(program, kMostStates) : std::nullopt)
          all[seed] = {seed, std::move(program), *truth, *truth, truth != without};
      }
    }
    return all;
  }();
  return generated;
}

// In a timed run the shortest delay is a duration too, and stays one tick. So only untimed programs are scaled.
ErasedConfig config_of(const oracle::Program& program, bool is_disguised) {
  const oracle::Faults& faults = program.faults;
  const Config config{program.n, faults.has_byzantine ? 1 : faults.stops, program,
                      is_disguised && !faults.timed ? 1000U : 1U, is_disguised};
  return program.has_disk ? erase_config<Protocol<true>>(config) : erase_config<Protocol<false>>(config);
}

void expect_exact(const Sample& sample, explore::ExploreOptions options, bool is_disguised) {
  const oracle::Faults& faults = sample.program.faults;
  if (faults.has_byzantine) options.byzantine.insert({sample.program.n - 1});
  options.crashes = faults.stops + faults.restarts;
  options.restarts = faults.restarts;
  options.losses = faults.loses ? UINT8_MAX : 0;
  options.duplications = faults.duplicates;
  options.timer_firings = explore::ExploreOptions::kUnlimited;
  options.liveness_states = UINT32_MAX;
  options.stop_at = {};
  explore::schedules::Assumptions assumptions{faults.fifo, {}};
  if (faults.timed)
    assumptions.timing = {0, faults.delta > 0 ? std::optional<std::uint64_t>(faults.delta) : std::nullopt};
  const ErasedConfig config = config_of(sample.program, is_disguised);
  const explore::ExploreResult found = faults.fifo || faults.timed ? search_all(config, options, assumptions)
                                                                   : explore::explore_erased(config, options).result;
  EXPECT_EQ(to_string(found.properties[0].verdict), sample.truth.is_safe ? "holds" : "violated")
      << "safe, seed " << sample.seed;
  EXPECT_EQ(to_string(found.properties[1].verdict), sample.truth.is_live ? "holds" : "violated")
      << "live, seed " << sample.seed;
}

faults::CampaignResult attack(const Sample& sample, bool checks_safety, std::uint64_t runs, bool is_disguised) {
  const oracle::Faults& faults = sample.program.faults;
  faults::CampaignOptions options;
  options.seed = sample.seed;
  options.runs = runs;
  options.faulty = faults.has_byzantine ? 1 : faults.stops;
  if (faults.has_byzantine) options.faulty_processes = {ProcessId{sample.program.n - 1}};
  if (!faults.has_byzantine && !faults.corrupts) options.strategies = {"crash"};
  options.extensions = {faults.pause, faults.gossip, faults.corrupts, faults.awaits_decision ? "decided" : ""};
  options.clock_offset = faults.offset;
  options.restarts = faults.restarts;
  options.network = {true, faults.loses, faults.duplicates > 0, !faults.fifo};
  options.timed = faults.timed;
  if (faults.delta > 0) options.delta = faults.delta;
  options.properties = {checks_safety ? "safe" : "live", "even"};
  return faults::run_campaign(options, config_of(sample.program, is_disguised));
}

void expect_campaigns_agree(const std::vector<Sample>& all, bool is_disguised) {
  const unsigned control_runs = small_or_whole(100U, 500U) / (is_disguised ? 10U : 1U);
  int violations = 0;
  int found = 0;
  for (const Sample& sample : all)
    for (const bool checks_safety : {true, false}) {
      const bool holds = checks_safety ? sample.with_any_duplicates.is_safe : sample.with_any_duplicates.is_live;
      const faults::CampaignResult result = attack(sample, checks_safety, holds ? control_runs : 20'000, is_disguised);
      const std::string name = (checks_safety ? "safe, seed " : "live, seed ") + std::to_string(sample.seed) + ": " +
                               describe(sample.program);
      EXPECT_FALSE(result.finding && (holds || result.finding->property == "even")) << "false alarm: " << name;
      EXPECT_EQ(result.coverage.undecided_runs, 0U) << name;
      violations += holds ? 0 : 1;
      found += !holds && result.finding ? 1 : 0;
      if (!holds && !result.finding) std::cout << "missed: " << name << '\n';
    }
  std::cout << "found " << found << " of " << violations << " violations\n";
  EXPECT_GE(100 * found, 99 * violations);
}

TEST(Oracle, TheSampleHasEveryVerdict) {
  std::array<std::size_t, 5> counts{};
  for (const Sample& sample : samples()) {
    ++counts[sample.truth.is_safe ? 0 : 1];
    ++counts[sample.truth.is_live ? 2 : 3];
    counts[4] += sample.needs_faults ? 1 : 0;
  }
  std::cout << counts[1] << " unsafe, " << counts[3] << " not live, " << counts[4] << " only through faults\n";
  EXPECT_GE(8 * std::ranges::min(counts), samples().size());
}

TEST(Oracle, TheExplorerAgreesExactly) {
  for (const Sample& sample : samples()) expect_exact(sample, {}, false);
}

TEST(Oracle, ReductionsChangeNoVerdict) {
  for (const Sample& sample : samples())
    for (const bool reorders : {false, true}) {
      explore::ExploreOptions options;
      options.symmetry = options.reduction = true;
      options.partial_order = reorders;
      if (!sample.program.faults.timed && !sample.program.faults.fifo) expect_exact(sample, options, false);
    }
}

TEST(Oracle, TheExplorerIgnoresScaleAHeartbeatAndAFurtherProperty) {
  for (const Sample& sample : samples())
    if (!sample.program.faults.timed && !sample.program.faults.fifo) expect_exact(sample, {}, true);
}

TEST(Oracle, CampaignsFindTheViolationsAndNoOthers) {
  expect_campaigns_agree(samples(), false);
}

TEST(Oracle, CampaignsIgnoreScaleAHeartbeatAndAFurtherProperty) {
  expect_campaigns_agree(samples(), true);
}

TEST(Oracle, CampaignsKeepToPausesGossipCorruptionAndClockOrigins) {
  std::array<int, oracle::kExtensions> changed{};
  for (const Sample& sample : extended_samples()) changed[sample.seed % changed.size()] += sample.needs_faults ? 1 : 0;
  std::cout << "verdicts that each extension changes: " << testing::PrintToString(changed) << '\n';
  EXPECT_GT(std::ranges::min(changed), 0);
  expect_campaigns_agree(extended_samples(), false);
}

TEST(Oracle, TheBoundedSearchReadsClocks) {
  int violations = 0;
  int found = 0;
  for (unsigned seed = 0; seed < 10 * sample_size(); ++seed) {
    oracle::Generator generator(seed);
    const oracle::Program program = generator.program(generator.faults(oracle::Extension::kOffset).front());
    if (std::ranges::count(program.rules, oracle::If::kCoin, &oracle::Rule::guard) == 0) continue;
    const auto truth = oracle::Naive::decide(program, 500);
    if (!truth) continue;
    explore::ExploreOptions options;
    options.timer_firings = explore::ExploreOptions::kUnlimited;
    options.stop_at = {};
    const explore::schedules::Assumptions assumptions{false, {{0, program.faults.delta}}, true};
    const explore::ExploreResult result = search_bounded(config_of(program, false), options, assumptions, 4).found;
    for (const auto& [index, holds] : {std::pair{0U, truth->is_safe}, {1U, truth->is_live}}) {
      const bool is_found = result.properties[index].verdict == Verdict::kViolated;
      EXPECT_FALSE(holds && is_found) << "false alarm: " << describe(program);
      violations += holds ? 0 : 1;
      found += is_found ? 1 : 0;
    }
  }
  std::cout << "found " << found << " of " << violations << " violations\n";
  EXPECT_GT(100 * found, 99 * violations);
}

}  // namespace
}  // namespace parley::tabled
