// Any text as a QUANTAS document, in both modes: a point for each experiment, or an InputError.
#include <string_view>
#include <vector>

#include "support/error.hpp"
#include "tests/fuzz/fuzz.hpp"
#include "verbs/sweep/quantas/quantas.hpp"

namespace {
using namespace parley;
}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  return {input_of(R"({"algorithms":["RaftPeer/RaftPeer.cpp"],"experiments":[{"logFile":"a","tests":2,"rounds":9,
    "distribution":{"type":"poisson","avgDelay":2,"maxDelay":3,"dropProbability":0.1,"maxMsgsRec":2,"size":4},
    "topology":{"type":"userList","initialPeers":3,"list":{"0":[1,2]}},
    "parameters":{"crash_count":1,"crash_odds":0.1,"crash_recovery_delay":5}}]})"),
          input_of(R"({"concrete":{"peersPerProcess":2},"logging":{"level":"warn"},"experiments":[
    {"id":"a","seed":1,"topology":{"type":"chord","initialPeers":8,"initialPeerType":"ChordPeer"},
     "parameters":{"initialPeers":8,"stopAfterSatisfiedRequests":3}},
    {"id":"b","rounds":5,"topology":{"type":"grid","height":2,"width":2,"initialPeers":4,"initialPeerType":"PBFT"},
     "parameters":{"byzantine_count":1,"view_change_delay":9}}]})"),
          input_of(R"({"experiments":[{"concrete":{"stopCondition":{"type":"time","milliseconds":90}},
    "topology":{"type":"kademlia","initialPeers":5,"initialPeerType":"BitcoinPeer"},"parameters":{"mineRates":[3,1],
    "parasiteFault":{"leadThreshold":2,"publicBlockThreshold":1,"peerIndices":[0]}}}]})"),
          input_of(R"({"experiments":[{"rounds":8,"algorithm":"ChurnExample","topology":{"type":"ring",
    "initialPeers":4},"parameters":{"initiallyAbsentPeerIds":[3],"events":[{"step":2,"action":"leave","peerId":2},
    {"step":5,"action":"join","peerId":3}]}}]})")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  try {
    const nlohmann::json document = experiment::read_document(fuzz::text_of(data, size), "fuzz", {});
    for (const verbs::QuantasMode mode : {verbs::QuantasMode::kAbstract, verbs::QuantasMode::kConcrete}) {
      const std::vector<SweepPoint> points = verbs::read_quantas(document, "fuzz", mode);
      check(points.size() == document.at("experiments").size(), "no experiment is skipped");
      for (const SweepPoint& point : points) {
        check(point.with.size() == points.front().with.size(), "all points have the same columns");
        check(point.experiment.deploy.hosts.empty(), "peers run on this machine");
        check(mode == verbs::QuantasMode::kAbstract || point.length.seconds > 0, "a run over sockets has a length");
      }
    }
  } catch (const InputError& error) {
    check(error.file() == "fuzz" && !error.expectation().empty(), "the error names file and expectation");
  }
  return 0;
}
