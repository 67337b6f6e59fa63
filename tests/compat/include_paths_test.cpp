// The headers of each release can still be included. The whole sample also compiles them, as C++20 (decision 52).
#include "tests/cli/script_fixture.hpp"
#include "tests/sample_size.hpp"

namespace parley::cli {
namespace {

class IncludePaths : public ScriptFixture {
 protected:
  // The checked iterators must precede any use of a map.
  void expect_includable(const std::string& lists) const {
    const std::string mode = small_or_whole<std::string>("-M", "-fsyntax-only");
    expect_status(0, "mode=" + mode + "; grep -hv ^gpu/cuda/ \"$SOURCE\"/tests/compat/" + lists + R"( >headers
        sed 's/.*/#include "&"/' headers >all.cpp
        c++ -std=c++20 -I"$SOURCE" -I"$BUILD/released" -include checker/campaign/probe/checked_iterators.hpp \
            $mode all.cpp >/dev/null)");
  }
};

// Apart from the others, since checker/smt/certificate.hpp and protocols/core/certificate.hpp declare the same name.
TEST_F(IncludePaths, OfTheFirstReleaseResolve) {
  expect_includable("data/0.1.0/headers.txt");
}

TEST_F(IncludePaths, OfLaterReleasesResolve) {
  expect_includable("api/headers_new_in_*.txt");
}

}  // namespace
}  // namespace parley::cli
