// Which differences between states count as the same contrast, and how the guide returns to them.
#include "compat/campaign/contrasts.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <optional>
#include <set>

#include "compat/campaign/guide.hpp"
#include "protocols/core/reflect/describe.hpp"

namespace parley::faults::contrasting {

struct Vote {
  std::uint32_t round = 0;
  std::uint64_t value = 0;
};
struct Replica {
  std::optional<Vote> lock = {};
  std::vector<Vote> log = {};
};
struct Nothing {};
using Numbers = std::set<std::uint32_t>;

// Those of a run in which two servers reach these states.
Numbers contrasts_of(const Replica& first, const Replica& second, Contrasts contrasts = {}) {
  const Nothing durable;
  std::vector<Sighting> sightings;
  contrasts.reset(2);
  contrasts.look(ProcessId{0}, reflect::const_ref(first), reflect::const_ref(durable), 1, sightings);
  contrasts.look(ProcessId{1}, reflect::const_ref(second), reflect::const_ref(durable), 2, sightings);
  Numbers numbers;
  for (const Sighting& sighting : sightings) {
    EXPECT_EQ(sighting.step, 2U);
    EXPECT_TRUE(numbers.insert(sighting.contrast).second);
  }
  return numbers;
}

TEST(Contrasts, OnlyTheOrderOfValuesCounts) {
  EXPECT_EQ(contrasts_of({Vote{1, 5}}, {Vote{1, 5}}), Numbers{});
  EXPECT_EQ(contrasts_of({Vote{1, 5}}, {Vote{2, 5}}), contrasts_of({Vote{7, 0}}, {Vote{90, 0}}));
  EXPECT_NE(contrasts_of({Vote{1, 5}}, {Vote{2, 5}}), contrasts_of({Vote{2, 5}}, {Vote{1, 5}}));
  EXPECT_EQ(contrasts_of({}, {Vote{1, 5}}).size(), 1U) << "an absent value has no fields to compare";
}

TEST(Contrasts, AConflictWithinARoundIsNotLikeOneBetweenRounds) {
  const Numbers within = contrasts_of({Vote{1, 0}}, {Vote{1, 1}});
  const Numbers between = contrasts_of({Vote{1, 0}}, {Vote{2, 1}});
  ASSERT_EQ(within.size(), 1U);
  EXPECT_EQ(between.size(), 3U) << "the round, the value, and both";
  EXPECT_FALSE(between.contains(*within.begin()));
}

// Otherwise a campaign would depend on how its runs are shared among threads.
TEST(Contrasts, EarlierRunsDoNotChangeTheirNumbers) {
  Contrasts used;
  std::vector<Sighting> ignored;
  const Replica logged{{}, {Vote{}}};
  used.reset(1);
  used.look(ProcessId{0}, reflect::const_ref(logged), reflect::const_ref(Nothing{}), 1, ignored);
  const Replica first{Vote{1, 0}, {Vote{1, 1}}};
  const Replica second{Vote{2, 0}, {Vote{1, 0}}};
  EXPECT_EQ(contrasts_of(first, second, used), contrasts_of(first, second));
}

TEST(Contrasts, TheGuidePrefersTheRareOneAndReturnsToItsStep) {
  std::vector<Novelty> found{{{{0, 0}}, {}, 100, {}, {{1, 40}}}};
  for (std::uint64_t run = 1; run <= 10; ++run) found.push_back({{{run, 0}}, {}, 100, {}, {{2, 40}}});
  Guide guide;
  guide.learn(found);
  std::size_t rare = 0;
  std::size_t common = 0;
  for (std::uint64_t run = 100; run < 700; ++run) {
    const Lineage lineage = guide.choose(1, run);
    if (lineage.back().from_step == 40) ++(lineage.front().stream == 0 ? rare : common);
  }
  EXPECT_GT(rare, 200U);
  EXPECT_GT(rare, 5 * common);
  EXPECT_GT(common, 0U);
}

}  // namespace parley::faults::contrasting
