// The stores of release 0.5.0 open whole. Nothing in stored/data/0.5.0/stores may be regenerated. Its keys are
// throwaway ones.
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class FifthReleaseStores : public StoredRelease {
 protected:
  void unpack_only(const std::string& folder) const {
    expect_status(0, "cmake -E tar xf \"$SOURCE\"/tests/stored/data/0.5.0/stores/stored.tar.xz " + folder);
  }
};

constexpr std::array kStores{"raft", "pbft", "hotstuff", "tendermint", "bullshark"};

// Each holds 4 MB of values.
TEST_F(FifthReleaseStores, KeepTheirValues) {
  unpack("0.5.0/stores");
  std::string expected = "VALUE snapshot\nVALUE log\n";
  for (int key = 0; key < 12; ++key) expected += "VALUE " + std::to_string(key) + "\n";
  for (char key = '0'; key < '8'; ++key) expected += "VALUE " + std::string(500'000, key) + "\n";
  for (const char* protocol : kStores) {
    const std::string output =
        with_store(protocol, R"(printf 'GET %s\n' before after k{0..11} long{0..7} >&3; head -n 22 <&3)");
    EXPECT_NE(output.find(expected), std::string::npos) << protocol << output.substr(0, 500);
  }
}

TEST_F(FifthReleaseStores, RaftKeepsItsMembersAndAdmitsAnEmptyServer) {
  unpack_only("stores/raft");
  expect_status(0, "rm -r stores/raft/data-{0,1}; chmod 600 stores/raft/keys/*");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "none\nvoter\nvoter\nvoter\n", with_store("raft", R"(
      until [ $(cat data-1/* | wc -c) -gt 4000000 ]; do sleep 0.1; test $SECONDS -lt 90; done
      parley member list --cluster cluster.json --id 6 | cut -d ' ' -f 3)"));
}

TEST_F(FifthReleaseStores, TracesReplay) {
  unpack_only("traces");
  for (const char* protocol : kStores) expect_same_run(protocol);
}

// Two voters found the cluster, and heartbeats repeat a batch of 4 kB until the third starts.
TEST_F(FifthReleaseStores, TheTracesOfRaftNodesReplay) {
  unpack_only("nodes");
  expect_status(0, "parley replay --quiet --json result.json nodes/*");
  EXPECT_EQ(json_in("result.json").at("metrics").at("steps"),
            std::stoi(expect_status(0, "tail -qn +2 nodes/* | wc -l")));
}

}  // namespace
}  // namespace parley::cli
