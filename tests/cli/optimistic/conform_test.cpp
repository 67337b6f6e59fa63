// Runs of the optimistic path are runs of Bracha's automaton, unless certificates are too small.
#include <gtest/gtest.h>
#include <string>

#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class AmortizedConformance : public ScriptFixture {
 protected:
  // Votes are slow here, so certificates come first.
  void expect_conformance(int status, const std::string& options) const {
    expect_status(status, R"(
        parley simulate "$SOURCE/examples/amortized.json" --runs 1 --out . --set parameters/optimistic=true \
          --set parameters/vote_ticks=50 )" +
                              options + R"(
        parley conform simulate.trace.jsonl --model "$SOURCE/models/bracha.ta")");
  }
};

TEST_F(AmortizedConformance, OptimisticRunsConform) {
  for (const std::string seed : {"1", "2", "3"}) {
    expect_conformance(0, "--seed " + seed);
    expect_conformance(0, "--seed " + seed + " --set n=7 --set t=2 --set 'faults={}'");
  }
}

TEST_F(AmortizedConformance, ASmallCertificateDoesNot) {
  expect_conformance(1, "--set 'faults={}' --set parameters/certificate_quorum=2");
}

}  // namespace
}  // namespace parley::cli
