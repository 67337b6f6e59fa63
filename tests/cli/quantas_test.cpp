// Documents of QUANTAS: what their keys become, that they run, and what is refused.
#include "verbs/sweep/quantas/quantas.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <numeric>

#include "support/error.hpp"
#include "tests/cli/program.hpp"
#include "tests/cli/temp_folder.hpp"
#include "tests/source_dir.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

json raft_document() {
  return json::parse(R"json({
    "algorithms": ["RaftPeer/RaftPeer.cpp"],
    "experiments": [{
      "algorithm": "RaftPeer", "logFile": "raft.txt", "threadCount": 48,
      "distribution": {"type": "uniform", "minDelay": 1, "maxDelay": 3, "dropProbability": 0.05,
                       "duplicateProbability": 0.01, "reorderProbability": 0.1, "maxMsgsRec": 10, "size": 50},
      "topology": {"type": "complete", "initialPeers": 5, "totalPeers": 5, "initialPeerType": "RaftPeer",
                   "identifiers": "random"},
      "parameters": {"committee_id": 0, "crash_count": 2, "crash_odds": 0.001, "crash_recovery_round": 40,
                     "crash_recovery_delay": 20, "submit_rate": 10, "timeout_spacing": 30, "timeout_jitter": 10},
      "tests": 4, "rounds": 500
    }]
  })json");
}

json pbft_document(int liars) {
  return json::parse(R"json({
    "algorithms": ["PBFTPeer/PBFTPeer.cpp"],
    "experiments": [{
      "logFile": "pbft.txt",
      "distribution": {"type": "uniform", "maxDelay": 1, "maxMsgsRec": 10},
      "topology": {"type": "complete", "initialPeers": 7, "initialPeerType": "PBFTPeer"},
      "parameters": {"byzantine_count": )json" +
                     std::to_string(liars) + R"json(}, "tests": 2, "rounds": 120
    }]
  })json");
}

SweepPoint read_point(const json& document) {
  std::vector<SweepPoint> points = verbs::read_quantas(document, "theirs.json");
  EXPECT_EQ(points.size(), 1U);
  verbs::check_points(points);
  return points.front();
}

Experiment read_one(const json& document) {
  return read_point(document).experiment;
}

// The `quantas` metrics of the one point, all properties holding.
json quantas_metrics_of(const json& document) {
  const std::vector<SweepPoint> points = verbs::read_quantas(document, "theirs.json");
  VerbResult result = verbs::simulate_sweep(points, 1, VerbOptions{});
  EXPECT_EQ(experiment::exit_status(result), experiment::kExitHolds);
  verbs::add_quantas_metrics(points, result);
  return result.points.at(0).at("quantas");
}

TEST(Quantas, IsToldByItsKeys) {
  EXPECT_TRUE(experiment::is_quantas(raft_document()));
  EXPECT_FALSE(experiment::is_quantas(json::parse(R"({"protocol": "raft", "n": 3, "t": 1})")));
  EXPECT_FALSE(experiment::is_quantas(json::parse(R"({"protocol": "raft", "experiments": []})")));
  EXPECT_FALSE(experiment::is_quantas(json::parse("[1]")));
}

TEST(Quantas, KeysBecomeOurs) {
  const Experiment experiment = read_one(raft_document());
  EXPECT_EQ(experiment.protocol, "raft");
  EXPECT_EQ(experiment.n, 5U);
  EXPECT_EQ(experiment.t, 2U);
  EXPECT_EQ(experiment.runs, 4U);
  const std::uint64_t before = experiment.warm_up_ticks;  // until there is a leader
  EXPECT_EQ(experiment.max_ticks, before + 500U);
  EXPECT_EQ(experiment.network.latency.kind, sim::LatencyKind::kUniform);
  EXPECT_DOUBLE_EQ(experiment.network.latency.b, 3);
  EXPECT_DOUBLE_EQ(experiment.network.loss, 0.05);
  EXPECT_DOUBLE_EQ(experiment.network.duplication, 0.01);
  EXPECT_DOUBLE_EQ(experiment.network.reordering, 0.1);
  ASSERT_TRUE(experiment.network.receive_cap.has_value());
  EXPECT_EQ(experiment.network.receive_cap->messages, 10U);
  EXPECT_EQ(experiment.network.receive_cap->queue, 50U);
  EXPECT_EQ(experiment.document.at("parameters").at("election_ticks_min"), 30);
  EXPECT_EQ(experiment.document.at("parameters").at("election_ticks_max"), 39);
  ASSERT_GE(experiment.faults.crashes.size(), 2U);
  EXPECT_EQ(experiment.faults.crashes[0].process, ProcessId{0});
  EXPECT_EQ(experiment.faults.crashes[0].restart_at_tick->count, before + 40U);
}

// Each test draws crashes of its own.
TEST(Quantas, CrashOddsAreLifetimes) {
  json document = raft_document();
  document["experiments"][0]["parameters"] = {{"crash_count", 2}, {"crash_odds", 0.02}, {"crash_recovery_delay", 10}};
  const Experiment experiment = read_one(document);
  ASSERT_TRUE(experiment.churn.has_value());
  EXPECT_EQ(experiment.churn->lifetime.kind, sim::LatencyKind::kExponential);
  EXPECT_DOUBLE_EQ(experiment.churn->lifetime.a, 50);
  EXPECT_DOUBLE_EQ(experiment.churn->downtime->a, 10);
  EXPECT_EQ(experiment.churn->from_tick, experiment.warm_up_ticks + 1);
  EXPECT_EQ(experiment.churn->processes, (ProcessSet{ProcessId{2}, ProcessId{3}, ProcessId{4}}));
}

TEST(Quantas, NobodyFallsForNoTime) {
  json document = raft_document();
  document["experiments"][0]["parameters"] = {{"crash_odds", 0.5}};
  EXPECT_FALSE(read_one(document).churn.has_value());
  document["experiments"][0]["parameters"]["crash_recovery_delay"] = 0;
  EXPECT_FALSE(read_one(document).churn.has_value());
}

TEST(Quantas, LiarsAreTheFirstReplicas) {
  const Experiment experiment = read_one(pbft_document(2));
  EXPECT_EQ(experiment.protocol, "pbft");
  EXPECT_EQ(experiment.t, 2U);
  ASSERT_EQ(experiment.faults.byzantine.size(), 2U);
  EXPECT_EQ(experiment.faults.byzantine[1].process, ProcessId{1});
}

TEST(Quantas, OlderDocumentsNameTheAlgorithmElsewhere) {
  json document = pbft_document(0);
  document["experiments"][0]["topology"].erase("initialPeerType");
  EXPECT_EQ(read_one(document).protocol, "pbft");
  document["experiments"][0]["algorithm"] = "RaftPeer";
  document["experiments"][0].erase("parameters");
  EXPECT_EQ(read_one(document).protocol, "raft");
}

TEST(Quantas, OlderDocumentsCallTypesOtherwise) {
  json document = raft_document();
  json& type = document["experiments"][0]["topology"]["initialPeerType"];
  for (const auto& [theirs, ours] :
       {std::pair("Raft", "raft"), {"PaxosPeer", "multi_paxos"}, {"paxos", "multi_paxos"}}) {
    type = theirs;
    EXPECT_EQ(read_one(document).protocol, ours);
  }
}

TEST(Quantas, PoissonDelaysAreClampedOnBothSides) {
  json document = raft_document();
  document["experiments"][0]["distribution"] = {{"type", "POISSON"}, {"avgDelay", 4}, {"minDelay", 3}, {"maxDelay", 9}};
  const sim::Latency latency = read_one(document).network.latency;
  ASSERT_EQ(latency.kind, sim::LatencyKind::kEmpirical);
  const auto [least, most] = std::minmax_element(latency.samples.begin(), latency.samples.end());
  EXPECT_EQ(*least, 3U);
  EXPECT_EQ(*most, 9U);
  // E[max(X, 3)] = 4 + P(X = 2) + 2 P(X = 1) + 3 P(X = 0) = 4.348 for mean 4; beyond 9 there is less than 0.01.
  const double sum = std::accumulate(latency.samples.begin(), latency.samples.end(), 0.0);
  EXPECT_NEAR(sum / static_cast<double>(latency.samples.size()), 4.348, 0.06);
}

TEST(Quantas, DelaysAndTopologies) {
  json document = raft_document();
  json& experiment = document["experiments"][0];
  experiment["distribution"] = {{"type", "POISSON"}, {"avgDelay", 4.0}, {"maxDelay", 9}};
  EXPECT_EQ(read_one(document).network.latency.kind, sim::LatencyKind::kPoisson);
  EXPECT_EQ(read_one(document).network.synchrony->delta, 9U);
  EXPECT_EQ(read_one(document).network.receive_cap->messages, 1U);  // their default
  experiment["distribution"] = {{"type", "ONE"}, {"maxDelay", 9}};
  EXPECT_DOUBLE_EQ(read_one(document).network.latency.a, 1);
  experiment.erase("distribution");
  EXPECT_DOUBLE_EQ(read_one(document).network.latency.b, 1);
  json& topology = experiment["topology"];
  topology["type"] = "userList";
  topology["list"] = {{"0", {1, 2}}, {"4", {0}}};
  EXPECT_EQ(read_one(document).network.topology.link_count(), 3U);
  EXPECT_FALSE(read_one(document).network.topology.has_link(ProcessId{1}, ProcessId{0}));
  topology.erase("list");
  for (const auto& [type, links] : {std::pair("star", 8U), {"chain", 8U}, {"ring", 10U}, {"unidirectionalRing", 5U}}) {
    topology["type"] = type;
    EXPECT_EQ(read_one(document).network.topology.link_count(), links) << type;
  }
  topology["initialPeers"] = 6;
  topology["height"] = 2;
  topology["width"] = 3;
  topology["type"] = "grid";
  EXPECT_EQ(read_one(document).network.topology.link_count(), 14U);
  topology["type"] = "torus";
  EXPECT_EQ(read_one(document).network.topology.link_count(), 18U);
}

TEST(Quantas, RequestsAreConfirmedWhateverLiarsDo) {
  for (const int liars : {0, 2}) {
    const json metrics = quantas_metrics_of(pbft_document(liars));
    EXPECT_GT(metrics.at("throughput").get<double>(), liars == 0 ? 15 : 5) << liars;
    EXPECT_GE(metrics.at("latency").get<double>(), 5);
    EXPECT_EQ(metrics.at("faultyConfirmed"), 0);
  }
}

// As many as in their simulator, whose first peer leads from the beginning: four messages a request, the client's and
// the leader's.
TEST(Quantas, NoRoundPassesWithoutALeader) {
  json document = raft_document();
  json& experiment = document["experiments"][0];
  experiment["distribution"] = {{"maxDelay", 1}, {"maxMsgsRec", 10}};
  experiment["parameters"] = json::object();
  experiment["rounds"] = 90;  // fewer than an election waits for
  const json metrics = quantas_metrics_of(document);
  EXPECT_FALSE(metrics.contains("faultyConfirmed")) << "of PBFT alone, there too";
  EXPECT_NEAR(metrics.at("latency").get<double>(), 4, 0.5);
  EXPECT_NEAR(metrics.at("throughput").get<double>(), 90 / 4.0, 2);
  EXPECT_EQ(metrics.at("leaderChanges"), 0);
}

TEST(Quantas, LeadersChangeWhereServersFall) {
  json document = raft_document();
  json& parameters = document["experiments"][0]["parameters"];
  const auto changes = [&](double odds) {
    parameters["crash_odds"] = odds;
    parameters["crash_recovery_delay"] = 40;
    return quantas_metrics_of(document).at("leaderChanges").get<double>();
  };
  EXPECT_EQ(changes(0), 1) << "the first leader is among those that are down at first";
  parameters["crash_count"] = 0;  // those that are down at first do not fall again
  EXPECT_EQ(changes(0), 0);
  EXPECT_GT(changes(0.02), 2);
}

// Their parameters are any payload for an algorithm.
TEST(Quantas, ParametersThatNobodyReadsAreTold) {
  json document = raft_document();
  document["experiments"][0]["parameters"]["mode"] = {{"nested", {1, 2}}};
  document["experiments"].push_back(document["experiments"][0]);
  document["experiments"][1]["parameters"]["other"] = nullptr;
  const std::vector<SweepPoint> points = verbs::read_quantas(document, "theirs.json");
  ASSERT_EQ(points[0].notes.size(), 1U);
  EXPECT_EQ(points[0].notes[0].find("theirs.json: /experiments/0/parameters/mode: "), 0U) << points[0].notes[0];
  ASSERT_EQ(points[1].notes.size(), 1U) << "each once";
  EXPECT_NE(points[1].notes[0].find("/experiments/1/parameters/other"), std::string::npos) << points[1].notes[0];
  EXPECT_EQ(points[1].label(), "logFile = \"raft.txt (2)\"") << "both write to one file there";
}

// As there: no thread too few, nothing arrives through a channel that takes or holds no message, any negative size
// holds all.
TEST(Quantas, BoundsOfNothing) {
  json document = raft_document();
  json& experiment = document["experiments"][0];
  experiment["threadCount"] = -1;
  EXPECT_TRUE(read_point(document).notes.empty());
  for (const auto& [member, value] : {std::pair("maxMsgsRec", 0), {"maxMsgsRec", -1}, {"size", 0}}) {
    experiment["distribution"] = {{member, value}};
    EXPECT_EQ(read_one(document).network.loss, 1) << member;
    EXPECT_EQ(read_point(document).notes.size(), 1U) << member;
  }
  EXPECT_EQ(quantas_metrics_of(document).at("throughput"), 0);
  experiment["distribution"] = {{"size", -1}};
  EXPECT_EQ(read_one(document).network.receive_cap->queue, sim::kNoLimit);
}

TEST(Quantas, APeerNeedsNoLinkToItself) {
  json document = raft_document();
  json& topology = document["experiments"][0]["topology"];
  topology["type"] = "userList";
  topology["list"] = {{"0", {0, 1, 2}}, {"4", {4}}};
  const SweepPoint point = read_point(document);
  EXPECT_EQ(point.experiment.network.topology.link_count(), 2U);
  EXPECT_EQ(point.notes.size(), 1U);
}

TEST(Quantas, WhatMakesNoSenseIsRefused) {
  const auto refused = [](const char* at, const json& value, const std::string& place, const std::string& expectation) {
    json document = std::string(at).find("byzantine") == std::string::npos ? raft_document() : pbft_document(0);
    const json::json_pointer pointer(at);
    if (value.is_null()) {
      document[pointer.parent_pointer()].erase(pointer.back());
    } else {
      document[pointer] = value;
    }
    try {
      std::vector<SweepPoint> points = verbs::read_quantas(document, "theirs.json");
      verbs::check_points(points);
      ADD_FAILURE() << "accepted: " << at;
    } catch (const InputError& error) {
      EXPECT_EQ(error.file(), "theirs.json");
      EXPECT_EQ(error.place(), place);
      EXPECT_NE(error.expectation().find(expectation), std::string::npos) << error.what();
    }
  };
  const std::string one = "/experiments/0";
  refused("/experiments", json::array(), "/experiments", "at least one experiment");
  refused("/experiment", 1, "/experiment", "unknown member");
  refused("/algorithms/0", 1, "/algorithms/0", "expected a string");
  refused("/experiments/0/topology", nullptr, one + "/topology", "missing");
  refused("/experiments/0/topology/initialPeers", 0, one + "/topology/initialPeers", "from 1");
  refused("/experiments/0/topology/type", "mesh", one + "/topology/type", "expected one of complete");
  refused("/experiments/0/topology/initialPeerType", "DynamicPeer", one + "/topology/initialPeerType",
          "no counterpart of DynamicPeer");
  refused("/experiments/0/topology/peers", 3, one + "/topology/peers", "unknown member");
  refused("/experiments/0/topology", json::parse(R"({"type": "userList", "initialPeers": 5, "list": {"2": [0, 5]}})"),
          one + "/topology/list/2/1", "from 0 to 4");
  refused("/experiments/0/threadCount", "all", one + "/threadCount", "expected a number");
  refused("/experiments/0/rounds", 0, one + "/rounds", "from 1");
  refused("/experiments/0/rounds", nullptr, one + "/rounds", "missing");
  refused("/experiments/0/tests", 2.5, one + "/tests", "found 2.5");
  refused("/experiments/0/logfile", "x", one + "/logfile", "unknown member");
  refused("/experiments/0/distribution/dropProbability", 7, one + "/distribution/dropProbability", "from 0 to 1");
  refused("/experiments/0/distribution/minDelay", 5, one + "/distribution/maxDelay", "at least minDelay = 5");
  refused("/experiments/0/distribution/type", "normal", one + "/distribution/type", "expected one of uniform");
  refused("/experiments/0/distribution/maxMsgsRec", 0.5, one + "/distribution/maxMsgsRec", "from 1");
  refused("/experiments/0/parameters/crash_odds", 2, one + "/parameters/crash_odds", "from 0 to 1");
  refused("/experiments/0/parameters/crash_count", "two", one + "/parameters/crash_count", "found \"two\"");
  refused("/experiments/0/parameters", json::array({1}), one + "/parameters", "expected an object");
  refused("/experiments/0/parameters/byzantine_count", 8, one + "/parameters/byzantine_count", "to 7");
}

TEST(Quantas, OtherVerbsSayWhoReadsThem) {
  const TempFolder folder;
  const std::string file = source_dir() + "/examples/quantas/raft.json";
  for (const std::string verb : {"explore", "attack", "tour"}) {
    const Finished finished = Program(folder.path(), {verb, file}).wait();
    EXPECT_EQ(finished.status, 2) << verb;
    EXPECT_NE(finished.err.find("/experiments: expected one experiment"), std::string::npos) << finished.err;
    EXPECT_NE(finished.err.find("QUANTAS are for simulate and up"), std::string::npos) << finished.err;
  }
}

TEST(Quantas, TheProgramTakesThem) {
  const TempFolder folder;
  const std::string out = (folder.path() / "out").string();
  for (const char* name : {"raft.json", "pbft.json"}) {
    const std::string file = source_dir() + "/examples/quantas/" + name;
    const Finished finished = Program(folder.path(), {"simulate", file, "--out", out}).wait();
    EXPECT_EQ(finished.status, 0) << finished.err << finished.out;
    const json result = json::parse(read_text(std::filesystem::path(out) / "sweep.json"));
    for (const json& point : result.at("points")) EXPECT_GT(point.at("quantas").at("throughput").get<double>(), 0);
    EXPECT_NE(finished.out.find("Metrics of QUANTAS"), std::string::npos) << finished.out;
    EXPECT_NE(finished.out.find("leaderChanges"), std::string::npos) << finished.out;
    const std::string table = read_text(std::filesystem::path(out) / "sweep.csv");
    EXPECT_NE(table.find(",quantas_latency,quantas_leaderChanges,quantas_throughput\n"), std::string::npos) << table;
    EXPECT_NE(read_text(std::filesystem::path(out) / "sweep.html").find("<th>leaderChanges</th>"), std::string::npos);
  }
}

}  // namespace
}  // namespace parley::cli
