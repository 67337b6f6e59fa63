// What release 0.4.0 wrote, and what was written against it, keeps working. Nothing in stored/data/0.4.0 may be
// regenerated. The keys in stored.tar.xz are throwaway ones.
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class FourthRelease : public StoredRelease {
 protected:
  void SetUp() override { unpack("0.4.0"); }
};

TEST_F(FourthRelease, StoresKeepTheirValues) {
  for (const std::string protocol : {"pbft", "hotstuff"})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, "VALUE " + protocol,
                        with_store(protocol, "echo GET name >&3; head -n 1 <&3"));
}

TEST_F(FourthRelease, TracesReplay) {
  for (const char* name : {"bracha-attack", "bracha-explore", "pbft-simulate", "hotstuff-simulate"})
    expect_same_run(name);
}

TEST_F(FourthRelease, AProtocolCompilesUnchangedAndKeepsItsFindings) {
  for (const char* name : {"voter-attack", "voter-explore"}) expect_same_run(name, " --source voter");
}

TEST_F(FourthRelease, ASearchResumes) {
  expect_status(3,
                "parley explore search.json --checkpoint search.checkpoint --adopt-checkpoint --max-states 100000 "
                "--json result.json");
  EXPECT_EQ(json_in("result.json").at("metrics").at("resumed_at"), 42053);
}

}  // namespace
}  // namespace parley::cli
