// Which values the patterns of a scenario match.
#include <gtest/gtest.h>

#include "checker/scenario/scenario.hpp"
#include "checker/scenario/values.hpp"
#include "protocols/core/reflect/describe.hpp"

namespace parley::scenario {
namespace {

template <int>
struct Vote {
  int value = 0;
};
struct Other {};
using Message = std::variant<Vote<7>, Other, Vote<8>>;

TEST(Patterns, ANumberSelectsOneNamesakeAndThePlainNameMatchesAll) {
  const Message second = Vote<8>{3};
  const Term term = term_of(reflect::const_ref(second));
  EXPECT_EQ(format_term(term), "Vote_2{value: 3}");
  EXPECT_TRUE(matches(Term::word("Vote"), term));
  EXPECT_TRUE(matches(Term::word("Vote_2"), term));
  EXPECT_FALSE(matches(Term::word("Vote_1"), term));

  Message built;
  build_value(term, reflect::ref(built), [](const Term&, reflect::Ref) { return false; });
  EXPECT_EQ(std::get<2>(built).value, 3);
  EXPECT_EQ(misfit(Term::word("Vote_3"), *reflect::ref(built).type, false),
            "expected one of Vote_1, Other, Vote_2, found Vote_3");
}

struct Report {
  Vote<7> first;
  std::optional<Vote<7>> second;
};

TEST(Patterns, OnlyAnInnerWrapperMayBeLeftOut) {
  const Term brief = parse_term("Report{first: 3, second: 4}").value();
  Report built;
  ASSERT_EQ(misfit(brief, *reflect::ref(built).type, true), "");
  build_value(brief, reflect::ref(built), [](const Term&, reflect::Ref) { return false; });
  const Term full = term_of(reflect::const_ref(built));
  EXPECT_EQ(format_term(full), "Report{first: Vote{value: 3}, second: Vote{value: 4}}");
  EXPECT_TRUE(matches(brief, full));
  EXPECT_FALSE(matches(parse_term("Report{first: 4}").value(), full));

  const Message message = Vote<7>{3};
  EXPECT_FALSE(matches(Term::word("3"), term_of(reflect::const_ref(message))));
  EXPECT_NE(misfit(Term::word("3"), *reflect::const_ref(message).type, false), "");
}

TEST(Patterns, EachElementOfASetIsMatchedOnce) {
  const Term pattern = parse_term("{{a: 1}, {a: 1, b: 2}}").value();
  EXPECT_FALSE(matches(pattern, parse_term("{{a: 1, b: 2}, {a: 0, b: 0}}").value()));
  EXPECT_TRUE(matches(pattern, parse_term("{{a: 1, b: 2}, {a: 1, b: 3}}").value()));
}

}  // namespace
}  // namespace parley::scenario
