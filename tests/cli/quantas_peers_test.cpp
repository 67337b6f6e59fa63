// QUANTAS's data links and overlays: what their keys become, and the metrics that come out.
#include <cmath>
#include <gtest/gtest.h>

#include "support/error.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

json document(const std::string& type, std::uint64_t peers, const json& parameters) {
  json experiment{{"logFile", type + ".txt"},
                  {"distribution", {{"type", "uniform"}, {"maxDelay", 1}}},
                  {"topology", {{"type", "complete"}, {"initialPeers", peers}, {"initialPeerType", type}}},
                  {"tests", 2},
                  {"rounds", 400}};
  if (!parameters.empty()) experiment["parameters"] = parameters;
  return {{"algorithms", {type + "/" + type + ".cpp"}}, {"experiments", {experiment}}};
}

// The `quantas` metrics of the one point, all properties holding.
json metrics_of(const json& theirs) {
  std::vector<SweepPoint> points = verbs::read_quantas(theirs, "theirs.json");
  verbs::check_points(points);
  VerbResult result = verbs::simulate_sweep(points, 1, VerbOptions{});
  EXPECT_EQ(experiment::exit_status(result), experiment::kExitHolds);
  verbs::add_quantas_metrics(points, result);
  return result.points.at(0).at("quantas");
}

TEST(QuantasPeers, TheAlternatingBitUsesHalfOfItsFrames) {
  const json metrics = metrics_of(document("AltBitPeer", 2, {{"timeOutRate", 2}}));
  EXPECT_NEAR(metrics.at("utility").get<double>(), 50, 0.5);
  EXPECT_NEAR(metrics.at("throughput").get<double>(), 200, 2);
  EXPECT_NEAR(metrics.at("messages").get<double>(), 400, 2);
}

TEST(QuantasPeers, LossesCostUtility) {
  json lossy = document("AltBitPeer", 2, {{"timeOutRate", 2}});
  lossy["experiments"][0]["distribution"]["dropProbability"] = 0.25;
  const json metrics = metrics_of(lossy);
  EXPECT_LT(metrics.at("utility").get<double>(), 45);
  EXPECT_GT(metrics.at("utility").get<double>(), 25);
}

// Their document reorders, duplicates and drops, with a queue of three.
TEST(QuantasPeers, TheStableLinkTakesTheirFaults) {
  json faulty = document("StableDataLinkPeer", 2, {});
  faulty["experiments"][0]["distribution"] =
      json::parse(R"({"type": "uniform", "maxDelay": 3, "dropProbability": 0.1, "reorderProbability": 0.05,
                      "duplicateProbability": 0.02, "maxMsgsRec": 1, "size": 3})");
  EXPECT_GT(metrics_of(faulty).at("throughput").get<double>(), 20);
}

TEST(QuantasPeers, OverlaysAnswerOneLookupARound) {
  for (const char* type : {"KademliaPeer", "LinearChordPeer"}) {
    json theirs = document(type, 64, {});
    theirs["experiments"][0]["distribution"]["maxMsgsRec"] = 10;
    theirs["experiments"][0]["topology"]["type"] = "ring";  // without effect
    const json metrics = metrics_of(theirs);
    EXPECT_NEAR(metrics.at("satisfied").get<double>(), 400, 40) << type;
    EXPECT_GT(metrics.at("hops").get<double>(), 1) << type;
    EXPECT_LE(metrics.at("hops").get<double>(), 3.2) << type;
    EXPECT_GT(metrics.at("latency").get<double>(), metrics.at("hops").get<double>()) << type;
  }
}

// A lookup is sent once: some four messages have to arrive, and a lost one holds up no other.
TEST(QuantasPeers, LostLookupsAreUnsatisfied) {
  json theirs = document("LinearChordPeer", 64, {});
  theirs["experiments"][0]["distribution"]["dropProbability"] = 0.3;
  const json metrics = metrics_of(theirs);
  EXPECT_NEAR(metrics.at("satisfied").get<double>(), 400 * 0.3, 40);
  EXPECT_LT(metrics.at("latency").get<double>(), 5);
}

// Each of five peers greets four others in each round; those of the second type do so five times.
TEST(QuantasPeers, ExamplesGreetTheirNeighboursInEveryRound) {
  for (const auto& [type, greetings] : {std::pair("ExamplePeer", 20), {"ExamplePeer2", 100}}) {
    json theirs = document(type, 5, {{"parameter1", 3.5}, {"parameter2", "world"}, {"changePeerType", false}});
    theirs["experiments"][0]["distribution"] = {{"type", "uniform"}, {"maxDelay", 3}, {"maxMsgsRec", 10}};
    EXPECT_EQ(metrics_of(theirs).at("finalMessageCount"), 400 * greetings) << type;
  }
  json listed = document("ExamplePeer", 3, {});
  listed["experiments"][0]["topology"]["type"] = "userList";
  listed["experiments"][0]["topology"]["list"] = {{"0", {1, 2}}, {"1", {2}}};
  EXPECT_EQ(metrics_of(listed).at("finalMessageCount"), 400 * 3) << "one for each link";
}

TEST(QuantasPeers, SomeMineAndOthersDoNot) {
  const json parameters{
      {"mineRate", 2}, {"mineScaler", 4}, {"miner_count", 2}, {"parasiteLead", 3}, {"parasiteFault", {{"count", 1}}}};
  const Experiment experiment =
      verbs::read_quantas(document("BitcoinPeer", 4, parameters), "theirs.json").front().experiment;
  const json& shares = experiment.document.at("parameters").at("shares");
  EXPECT_GT(shares.at(1), 0);
  EXPECT_EQ(shares.at(2), 0);
  const json& attack = experiment.document.at("faults").at("byzantine").at(0).at("strategies").at(0);
  EXPECT_EQ(attack.at("parameters").at("lead"), 3);
  EXPECT_EQ(experiment.document.at("properties"), json({"validity"})) << "nothing is final there";
}

// Whatever their numbers, two parasites with most of the power work on one branch, and leave the third miner little.
TEST(QuantasPeers, AnyPeersMayBeParasites) {
  for (const std::vector<std::size_t>& parasites : {std::vector<std::size_t>{0, 1}, {62, 69}}) {
    std::vector<int> rates(70, 0);
    for (const std::size_t id : parasites) rates[id] = 35;
    rates[30] = 30;
    const json fault{{"peerIndices", parasites}, {"leadThreshold", 3}};
    json theirs = document("BitcoinPeer", 70, {{"mineRates", rates}, {"mineScaler", 50}, {"parasiteFault", fault}});
    theirs["experiments"][0]["rounds"] = 20'000;
    const json metrics = metrics_of(theirs);
    const double height = metrics.at("dagCommonRootHeight").get<double>();
    EXPECT_GT(height, 100);
    EXPECT_GT(metrics.at("dagCommonRootParasites").get<double>(), 0.75 * height) << parasites.back();
  }
}

TEST(QuantasPeers, NestedParametersThatNobodyReadsAreToldToo) {
  const json theirs = document("BitcoinPeer", 4, {{"parasiteFault", {{"count", 1}, {"patience", 3}}}});
  const std::vector<std::string> notes = verbs::read_quantas(theirs, "theirs.json").front().notes;
  ASSERT_EQ(notes.size(), 1U);
  EXPECT_NE(notes[0].find("/parameters/parasiteFault/patience: "), std::string::npos) << notes[0];
}

// Two peers that find a block in every round never agree; a test has all its rounds nevertheless.
TEST(QuantasPeers, ForksOfAnyDepthEndNoTest) {
  const json theirs = document("BitcoinPeer", 2, {{"mineRate", 1}});
  const json metrics = metrics_of(theirs);
  EXPECT_NEAR(metrics.at("minedBlocks").get<double>(), 2 * 400, 4);
  EXPECT_NEAR(metrics.at("dagLongestChainLength").get<double>(), 400, 2);
}

TEST(QuantasPeers, NamesMayBePaths) {
  json theirs = document("AltBitPeer", 2, {{"timeOutRate", 2}});
  theirs["experiments"][0]["topology"]["initialPeerType"] = "AltBitPeer/AltBitPeer.cpp";
  EXPECT_EQ(verbs::read_quantas(theirs, "theirs.json").front().experiment.protocol, "alternating_bit");
  theirs["experiments"][0]["topology"].erase("initialPeerType");
  EXPECT_EQ(verbs::read_quantas(theirs, "theirs.json").front().experiment.protocol, "alternating_bit");
}

TEST(QuantasPeers, WhatMakesNoSenseIsRefused) {
  EXPECT_THROW(verbs::read_quantas(document("AltBitPeer", 3, {}), "theirs.json"), InputError);
  EXPECT_THROW(verbs::read_quantas(document("AltBitPeer", 2, {{"timeOutRate", "2"}}), "theirs.json"), InputError);
  EXPECT_THROW(verbs::read_quantas(document("BitcoinPeer", 2, {{"parasiteFault", 2}}), "theirs.json"), InputError);
}

}  // namespace
}  // namespace parley::cli
