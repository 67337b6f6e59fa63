// What comes of every set of answers up to the stragglers a server does not wait for: errors within the code's bound,
// which are those of the card, and the true gradient where the code is exact. And the monitor's own eyes.
#include <bit>
#include <gtest/gtest.h>

#include "protocols/aggregation/coded_gradient/descent.hpp"

namespace parley::coded_gradient {
namespace {

ProcessSet all_but(const Config& config, std::uint32_t stragglers) {
  ProcessSet answered;
  for (std::uint32_t worker = 0; worker < workers_of(config); ++worker)
    if (((stragglers >> worker) & 1) == 0) answered.insert(ProcessId{worker + 1});
  return answered;
}

StepTaken step_of(const Config& config, const ProcessSet& answered) {
  const Model start(config.length, 1000);
  std::map<ProcessId, Gradient> answers;
  answered.for_each([&](ProcessId id) { answers.emplace(id, encode(config, id, 1, start)); });
  return {1, answered, start, decode(config, answers)};
}

PropertySet verdict_on(const Config& config, const StepTaken& step) {
  Descent monitor = Descent::of(config, ProcessSet::first(config.n));
  monitor.observe(kServer, step);
  return monitor.broken();
}

// Calls `visit` with a step after each set of up to t stragglers, and their number.
template <class Visit>
void for_each_set(const Config& config, const Visit& visit) {
  for (std::uint32_t stragglers = 0; stragglers < (std::uint32_t{1} << workers_of(config)); ++stragglers)
    if (static_cast<std::uint32_t>(std::popcount(stragglers)) <= config.t)
      visit(step_of(config, all_but(config, stragglers)), static_cast<std::size_t>(std::popcount(stragglers)));
}

// |estimate - sum|^2 over N sum |g_j|^2: at most the error of the code, for each block.
double relative_distance(const Config& config, const StepTaken& step) {
  const Gradient full = full_gradient(config, 1, step.model);
  double distance = 0;
  for (std::size_t at = 0; at < full.size(); ++at) {
    const auto off = static_cast<double>(step.gradient[at] - full[at]);
    distance += off * off;
  }
  double squares = 0;
  for (std::uint32_t chunk = 0; chunk < workers_of(config); ++chunk)
    for (const std::int64_t number : partial_gradient(config, chunk, 1, step.model))
      squares += static_cast<double>(number) * static_cast<double>(number);
  return distance / squares / workers_of(config);
}

// The worst errors that the card names for 0 to 4 stragglers.
struct Card {
  Config config;
  std::array<double, 5> worst;
};
const Card kFano{{.n = 8, .t = 4, .length = 20, .design = DesignKind::kFano, .degree = 0},
                 {0, 0.036, 0.082, 0.143, 0.229}};
const Card kPaley{{.n = 14, .t = 4, .length = 20, .design = DesignKind::kPaley, .degree = 0},
                  {0, 0.006, 0.015, 0.033, 0.053}};

TEST(Decoding, EverySetOfStragglersKeepsToTheBoundOfTheCard) {
  for (const auto& [config, worst] : {kFano, kPaley}) {
    for_each_set(config, [&, &config = config, &worst = worst](const StepTaken& step, std::size_t stragglers) {
      ASSERT_TRUE(verdict_on(config, step).empty()) << stragglers;
      ASSERT_LE(relative_distance(config, step), worst[stragglers] + 5e-4) << stragglers;
    });
  }
}

TEST(Decoding, ShortMessagesKeepToTheirBoundToo) {
  for (const std::uint32_t parts : {2U, 3U, 4U}) {
    Config config{.n = 8, .t = 3, .length = 21, .design = DesignKind::kFano, .degree = 0, .parts = parts};
    for (config.edition = 0; config.edition < 5; ++config.edition) {
      EXPECT_EQ(encode(config, ProcessId{1}, 1, Model(21, 0)).size(), (21 + parts - 1) / parts);
      for_each_set(config, [&](const StepTaken& step, std::size_t stragglers) {
        ASSERT_TRUE(verdict_on(config, step).empty()) << parts << " " << config.edition << " " << stragglers;
      });
    }
  }
}

// Groups of workers that hold everything once: one of four is whole after any three have gone.
TEST(Decoding, IsExactWhereTheCodeIs) {
  for (const DesignKind design : {DesignKind::kCyclic, DesignKind::kRepetition}) {
    const Config config{.n = 13, .t = 4, .length = 10, .regression = true, .design = design, .degree = 4};
    std::size_t inexact = 0;
    for_each_set(config, [&](const StepTaken& step, std::size_t stragglers) {
      const bool exact = step.gradient == full_gradient(config, 1, step.model);
      if (stragglers < 4) {
        ASSERT_TRUE(exact);
      }
      inexact += exact ? 0U : 1U;
    });
    EXPECT_GT(inexact, 0U) << "four stragglers can be too many";
  }
}

TEST(Decoding, TakesWhatALiarSends) {
  const Config config{.n = 5, .t = 1};
  EXPECT_TRUE(is_coded(config, {std::int64_t{1} << 50}));
  EXPECT_FALSE(is_coded(config, {(std::int64_t{1} << 50) + 1}));
  EXPECT_FALSE(is_coded(config, {-(std::int64_t{1} << 50) - 1}));
  EXPECT_FALSE(is_coded(config, {1, 2}));
  const Gradient most{std::int64_t{1} << 50};
  EXPECT_GT(decode(config, {{ProcessId{1}, most}, {ProcessId{2}, most}, {ProcessId{3}, most}})[0], most[0]);
}

TEST(Descent, SeesEachMistake) {
  Config config = kFano.config;
  const StepTaken good = step_of(config, all_but(config, 3));
  EXPECT_TRUE(verdict_on(config, good).empty());
  config.stale_decoder = true;
  EXPECT_EQ(verdict_on(config, step_of(config, all_but(config, 3))), PropertySet::of(Descent::kBest));
  config.stale_decoder = false;
  StepTaken off = step_of(config, all_but(config, 0));
  ++off.gradient[7];
  EXPECT_EQ(verdict_on(config, off), PropertySet::of(Descent::kExact)) << "by one unit of 2^-24";
  off.gradient[7] += 100'000'000;
  EXPECT_EQ(verdict_on(config, off).bits, 7U) << "all three";
  config.t = 1;
  EXPECT_EQ(verdict_on(config, good), PropertySet::of(Descent::kBounded)) << "too few were waited for";
}

}  // namespace
}  // namespace parley::coded_gradient
