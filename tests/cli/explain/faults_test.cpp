// Which faults an explanation lists, and how it names them.
#include "explain/steps/faults.hpp"

#include <gtest/gtest.h>

namespace parley::explain {
namespace {

// In each even step p0 sends a lie, which p1 receives in the next. Only the first `effective` ones change its state.
std::vector<std::optional<std::size_t>> listed_steps(std::uint32_t lies, std::uint32_t effective) {
  world::Trace trace;
  std::vector<Tampering> tamperings;
  for (std::uint32_t lie = 0; lie < lies; ++lie) {
    tamperings.push_back({trace.steps.size(), {1}, "", "Lie", lie});
    trace.steps.emplace_back().sends = {{lie, std::nullopt, "Lie"}};
    world::TraceStep& arrival = trace.steps.emplace_back();
    arrival.kind = world::EventKind::kDeliver;
    arrival.process = 1;
    arrival.sequence = lie;
    arrival.state_text = std::to_string(std::min(lie + 1, effective));
  }
  const Section section =
      describe_faults(trace, traces::Causality(trace), tamperings, std::vector(trace.steps.size(), true));
  std::vector<std::optional<std::size_t>> steps;
  steps.reserve(section.facts.size());
  for (const Fact& fact : section.facts) steps.push_back(fact.step);
  return steps;
}

TEST(FaultsOnTheWay, AreTheLatestThatChangedAState) {
  using Steps = std::vector<std::optional<std::size_t>>;
  EXPECT_EQ(listed_steps(3, 1), (Steps{0, 2, 4}));
  EXPECT_EQ(listed_steps(10, 10), (Steps{8, 10, 12, 14, 16, 18, std::nullopt}));
  EXPECT_EQ(listed_steps(10, 4), (Steps{0, 2, 4, 6, 16, 18, std::nullopt}));
}

TEST(Configuration, NamesAStrategyOnce) {
  world::Trace trace;
  trace.protocol = "vote";
  trace.experiment = nlohmann::json::parse(R"({"faults": {"byzantine": [
      {"process": 2, "strategies": [{"type": "craft"}, {"type": "mirror"}, {"type": "craft"}]}]}})");
  EXPECT_EQ(configuration_of(trace), "vote; faulty: p2 (craft, mirror)");
}

}  // namespace
}  // namespace parley::explain
