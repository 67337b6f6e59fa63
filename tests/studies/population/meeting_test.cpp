// What a message-passing agent takes from the tables: one meeting at a time, and what no meeting changes.
#include <algorithm>
#include <gtest/gtest.h>

#include "protocols/local/population/baselines.hpp"
#include "protocols/local/population/construction.hpp"
#include "tests/studies/population/support.hpp"

namespace parley::population {
namespace {

TEST(Meetings, OneAtATimeAreThoseOfTheWholeTable) {
  const Cover cover = cover_of_texts({"+ .* a c* b [bc]*", "- .* a c*", "- [bc]*"}, "abc");
  for (const Guessing guessing : {Guessing::blind, Guessing::informed}) {
    const Protocol whole = *construct(cover, "abc", Mutant::none, guessing);
    const Moves moves(whole);
    for (State p = 0; p < whole.states(); ++p)
      for (State q = 0; q < whole.states(); ++q) {
        const Protocol one = construct_meeting(cover, "abc", guessing, p, q);
        ASSERT_EQ(one.names, whole.names);
        for (const Relation relation : {Relation::kLeft, Relation::kNextRight}) {
          const auto expected = moves.of(p, q, relation);
          const std::vector<Outcome> found = outcomes_of(one, p, q, relation);
          EXPECT_TRUE(std::equal(expected.begin(), expected.end(), found.begin(), found.end())) << p << " " << q;
        }
      }
  }
}

std::int64_t kept_of(problems::Conserved what, std::int64_t sum) {
  if (what == problems::Conserved::kSum) return sum;
  return what == problems::Conserved::kParity ? sum & 1 : std::int64_t{sum > 0};
}

TEST(Meetings, KeepWhatTheBaselinesConserve) {
  for (const Baseline baseline : {Baseline::majority, Baseline::leader_election, Baseline::parity}) {
    const auto [what, weights] = baseline_conserves(baseline);
    const Protocol protocol = baseline_protocol(baseline);
    ASSERT_EQ(weights.size(), protocol.states());
    for (const Transition& t : protocol.transitions)
      EXPECT_EQ(kept_of(what, weights[t.initiator] + weights[t.responder]),
                kept_of(what, weights[t.next_initiator] + weights[t.next_responder]));
  }
}

}  // namespace
}  // namespace parley::population
