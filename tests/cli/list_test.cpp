// `list` tells why no threshold automaton speaks of a protocol: of each that has none, and of no other. Its kernels are
// measured until somebody has seen enough.
#include <gtest/gtest.h>

#include "tests/cli/verb_fixture.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::cli {
namespace {

TEST(List, GivesAReasonForEveryProtocolWithoutAMap) {
  for (const ProtocolEntry& entry : verbs::registry())
    EXPECT_EQ(entry.no_model.empty(), entry.project != nullptr) << entry.name;
}

class ListKernels : public VerbFixture {
 protected:
  std::string said() const { return read_text(path("stdout.txt")); }
};

TEST_F(ListKernels, InterruptedItHasWhatWasMeasured) {
  for (const int signal : {SIGINT, SIGTERM}) {
    Program program(folder_.path(), words({"list", "--kernels", "--threads", "1"}));
    ASSERT_TRUE(wait_until([&] { return said().find("digests of 100 bytes per second") != std::string::npos; }));
    program.send_signal(signal);
    const Finished finished = program.wait();
    EXPECT_EQ(finished.status, 3) << finished.out << finished.err;
    EXPECT_EQ(finished.out.find("vector_opening"), std::string::npos) << finished.out;
    EXPECT_NE(finished.out.find("1 lane\n"), std::string::npos) << finished.out;
    EXPECT_GT(result().at("metrics").at("sha256_cpu_per_second"), 0);
    EXPECT_GT(result().at("seconds"), 0);
  }
}

TEST_F(ListKernels, TimeoutEndsThem) {
  const Finished finished = run({"list", "--kernels", "--timeout", "0.001"});
  EXPECT_EQ(finished.status, 3) << finished.out << finished.err;
  EXPECT_EQ(result().at("verdicts").at(0).at("verdict"), "unknown");
}

}  // namespace
}  // namespace parley::cli
