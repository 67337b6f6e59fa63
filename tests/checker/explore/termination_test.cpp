// That all runs end is claimed only of systems without a cycle, whatever the reductions.
#include <gtest/gtest.h>

#include "checker/explore/explore.hpp"
#include "tests/checker/explore/courier.hpp"
#include "tests/checker/explore/voter.hpp"

namespace parley::explore {
namespace {

// Whether it is claimed.
template <class P>
bool ends(const typename P::Config& config, const ExploreOptions& options) {
  ProtocolMachine<P> machine(config, options);
  CollapseOptions collapse = explore_detail::collapse_options(options);
  collapse.minimize = options.reduction ? options.reduction_budget : 0;
  Collapse system(machine, collapse);
  const SearchResult found = search(system, Engine::kDepthFirst, {}, 1, {});
  EXPECT_EQ(found.outcome, Outcome::kExhausted);
  const bool claimed = system.always_ends();
  EXPECT_FALSE(claimed && found.cyclic);
  return claimed;
}

TEST(Termination, OfTheBall) {
  for (unsigned bits = 0; bits < 64; ++bits) {
    courier::Config config;
    config.n = 3;
    config.counts = (bits & 1) != 0;
    config.calls_stop = (bits & 2) != 0;
    config.mutters = (bits & 4) != 0;
    config.has_bell = (bits & 8) != 0;
    ExploreOptions options;
    options.timer_firings = 1;
    options.reduction = (bits & 16) != 0;
    if ((bits & 32) != 0) options.byzantine = {ProcessId{2}};             // turns others to and fro
    const bool turns = !options.byzantine.empty() && !options.reduction;  // which way one looks makes no difference
    const bool expected = config.counts && !config.mutters && !turns;
    EXPECT_EQ(ends<courier::Protocol>(config, options), expected) << bits;
  }
}

// Budgets of faults are spent once, though a restart leads back to a local value that was left.
TEST(Termination, OfVotersThatCrash) {
  for (const bool reduction : {false, true}) {
    ExploreOptions options;
    options.reduction = reduction;
    options.crashes = options.restarts = options.duplications = 1;
    options.timer_firings = 2;
    EXPECT_TRUE(ends<voter::Protocol>({}, options));
  }
}

}  // namespace
}  // namespace parley::explore
