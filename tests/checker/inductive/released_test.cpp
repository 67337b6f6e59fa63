// The classes of inference that programs written against 0.2 may use.
#include <gtest/gtest.h>

#include "compat/inductive/separator.hpp"
#include "models/first_order/reader.hpp"

namespace parley::first_order {
namespace {

TEST(ReleasedSeparator, ExcludesOnlyAStateThatIsNoSample) {
  Model model =
      read_pyv("sort node mutable relation holds(node) init !holds(N) safety holds(N) & holds(M) -> N = M", "m");
  const Language language(model, Existentials::kNone);
  Separator separator(language, 2, 3);
  const Universe universe{2, 0, 2};
  const State one{Table{1, 0}};
  separator.add_sample(universe, one);
  EXPECT_NE(separator.separate(universe, {Table{1, 1}}, {}), nullptr);
  EXPECT_EQ(separator.separate(universe, one, {}), nullptr);
}

}  // namespace
}  // namespace parley::first_order
