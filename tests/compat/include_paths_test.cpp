// The headers that later releases added can still be included. released_test.cpp has those of 0.1.0.
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

using IncludePaths = ScriptFixture;

TEST_F(IncludePaths, OfLaterReleasesResolve) {
  expect_status(0, R"(
      grep -hv ^gpu/cuda/ "$SOURCE"/tests/compat/api/headers_new_in_*.txt >headers
      sed 's/.*/#include "&"/' headers >all.cpp
      c++ -std=c++20 -I"$SOURCE" -I"$BUILD/released" -M all.cpp >/dev/null)");
}

}  // namespace
}  // namespace parley::cli
