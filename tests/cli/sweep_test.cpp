// Sweeps: points in order, each the same as its experiment alone; confidence intervals; early stopping; tables and
// plots; and documents that sweep in the wrong way.
#include <atomic>
#include <cmath>
#include <gtest/gtest.h>
#include <sstream>
#include <sys/resource.h>

#include "cli/report/plot.hpp"
#include "experiment/machine.hpp"
#include "support/error.hpp"
#include "support/sanitized.hpp"
#include "tests/cli/documents.hpp"
#include "tests/cli/program.hpp"
#include "tests/cli/temp_folder.hpp"
#include "tests/source_dir.hpp"
#include "verbs/simulate/summary.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

json swept_document() {
  json document = small_document();
  document["n"] = {{"sweep", {4, 7, 10}}};
  document["network"]["loss"] = {{"sweep", {0, 0.2}}};
  document["runs"] = 20;
  return document;
}

VerbResult simulate(const json& document, unsigned threads) {
  std::vector<SweepPoint> points = verbs::parse_sweep(document, "experiment.json");
  verbs::check_points(points);
  VerbOptions options;
  options.threads = threads;
  return verbs::simulate_sweep(points, 5, options);
}

TEST(Sweep, PointsAreTheProductInOrder) {
  std::vector<SweepPoint> points = verbs::parse_sweep(swept_document(), "experiment.json");
  ASSERT_EQ(points.size(), 6U);
  EXPECT_EQ(points[0].label(), "n = 4, network/loss = 0");
  EXPECT_EQ(points[1].label(), "n = 4, network/loss = 0.2");
  EXPECT_EQ(points[5].label(), "n = 10, network/loss = 0.2");
  EXPECT_EQ(points[5].experiment.n, 10U);
  EXPECT_DOUBLE_EQ(points[5].experiment.network.loss, 0.2);
  EXPECT_EQ(verbs::parse_sweep(small_document(), "experiment.json").size(), 1U);
  EXPECT_TRUE(verbs::parse_sweep(small_document(), "experiment.json")[0].at.empty());
}

TEST(Sweep, WholeSectionsAndElementsOfListsAreSwept) {
  json document = small_document();
  document["network"]["latency"] = {
      {"sweep", {{{"type", "constant"}, {"ticks", 3}}, {{"type", "poisson"}, {"mean", 3}}}}};
  document["faults"]["byzantine"][0]["process"] = {{"sweep", {0, 1, 2}}};
  std::vector<SweepPoint> points = verbs::parse_sweep(document, "experiment.json");
  ASSERT_EQ(points.size(), 6U);
  EXPECT_EQ(points[1].at[0].first, "faults/byzantine/0/process");
  EXPECT_EQ(points[5].experiment.faults.byzantine[0].process, ProcessId{2});
}

TEST(Sweep, ValuesHaveNamesAndGoTogether) {
  json document = small_document();
  document["n"] = {{"sweep", {4, 7}}, {"with", "size"}};
  document["t"] = {{"sweep", {1, 2}}, {"with", "size"}};
  document["parameters"]["value"] = {{"sweep", {nullptr, 9}}, {"with", "size"}};
  document["network"] = {{"sweep", {json::object(), {{"loss", 0.5}}}}, {"as", {"good", "bad"}}};
  std::vector<SweepPoint> points = verbs::parse_sweep(document, "experiment.json");
  ASSERT_EQ(points.size(), 4U);
  EXPECT_EQ(points[0].label(), "n = 4, network = \"good\"");
  EXPECT_FALSE(points[0].experiment.document.at("parameters").contains("value"));
  EXPECT_EQ(points[3].label(), "n = 7, network = \"bad\"");
  EXPECT_EQ(points[3].experiment.t, 2U);
  EXPECT_EQ(points[3].experiment.document.at("parameters").at("value"), 9);
  EXPECT_DOUBLE_EQ(points[3].experiment.network.loss, 0.5);
}

// A point is its experiment with --set, whatever the number of threads.
TEST(Sweep, EveryPointIsItsExperimentAlone) {
  const VerbResult all = simulate(swept_document(), 1);
  std::vector<SweepPoint> points = verbs::parse_sweep(swept_document(), "experiment.json");
  for (std::size_t index = 0; index < points.size(); ++index) {
    VerbOptions options;
    options.seed = 5;
    const VerbResult alone = verbs::find_protocol(points[index].experiment).simulate(points[index].experiment, options);
    EXPECT_EQ(all.points[index].at("trace_hash"), alone.facts.at("trace_hash")) << points[index].label();
    EXPECT_EQ(all.points[index].at("intervals"), experiment::findings_to_json(alone).at("intervals"));
  }
}

TEST(Sweep, ThreadsChangeNothing) {
  for (const int runs : {1, 20}) {  // points in parallel, runs in parallel
    json document = swept_document();
    document["runs"] = runs;
    const VerbResult one = simulate(document, 1);
    for (const unsigned threads : {2U, 8U}) {
      const VerbResult more = simulate(document, threads);
      EXPECT_EQ(one.facts, more.facts);
      for (std::size_t index = 0; index < one.points.size(); ++index) {
        EXPECT_EQ(one.points[index].at("trace_hash"), more.points[index].at("trace_hash"));
        EXPECT_EQ(one.points[index].at("intervals"), more.points[index].at("intervals"));
      }
    }
  }
}

TEST(Sweep, TheGravestVerdictCounts) {
  const VerbResult result = simulate(swept_document(), 2);
  for (const PropertyVerdict& verdict : result.verdicts) {
    if (verdict.property == "agreement") {
      EXPECT_EQ(verdict.verdict, Verdict::kHolds);
    }
    if (verdict.property != "totality") continue;
    EXPECT_EQ(verdict.verdict, Verdict::kUnknown);
    EXPECT_NE(verdict.note.find("where n = 4, network/loss = 0.2"), std::string::npos) << verdict.note;
  }
  EXPECT_EQ(result.metrics.at("runs"), 120);
  EXPECT_EQ(result.metrics.at("points"), 6);
}

// What docs/protocols/amortized.md has for Bracha's broadcast with hashes.
TEST(Sweep, PointsTellWhatAPayloadCosts) {
  const json document{{"protocol", "hashed_bracha"},
                      {"n", 4},
                      {"t", 1},
                      {"parameters", {{"senders", 1}, {"payloads", 20}, {"payload_bytes", {{"sweep", {256, 4096}}}}}},
                      {"network", {{"scheduler", "rounds"}, {"count_bytes", true}}},
                      {"runs", 1}};
  const VerbResult result = simulate(document, 1);
  EXPECT_NEAR(result.points[0].at("intervals").at("payload_cost").at("mean").get<double>(), 1.61, 0.01);
  EXPECT_NEAR(result.points[1].at("intervals").at("payload_cost").at("mean").get<double>(), 0.80, 0.01);
  EXPECT_NE(result.lines.at(0).find(", payload_cost 1.6"), std::string::npos) << result.lines.at(0);
}

TEST(Sweep, TableHasARowAPoint) {
  std::istringstream table(verbs::to_csv(simulate(swept_document(), 2)));
  std::vector<std::string> lines;
  for (std::string line; std::getline(table, line);) lines.push_back(line);
  ASSERT_EQ(lines.size(), 7U);
  EXPECT_TRUE(lines[0].starts_with("n,network/loss,seed,runs,agreement,")) << lines[0];
  EXPECT_NE(lines[0].find(",rounds,rounds_low,rounds_high,"), std::string::npos);
  EXPECT_TRUE(lines[2].starts_with("4,0.2,5,20,holds,")) << lines[2];
  const auto commas = [](const std::string& line) { return std::count(line.begin(), line.end(), ','); };
  for (const std::string& line : lines) EXPECT_EQ(commas(line), commas(lines[0]));
}

TEST(Sweep, TableHasEveryNumberThatChangesOnce) {
  json document = small_document();
  document["n"] = {{"sweep", {4, 7}}, {"with", "size"}};
  document["t"] = {{"sweep", {1, 2}}, {"with", "size"}};
  document["runs"] = {{"sweep", {2, 3}}};
  std::istringstream table(verbs::to_csv(simulate(document, 1)));
  std::string line;
  std::getline(table, line);
  EXPECT_TRUE(line.starts_with("n,runs,t,seed,agreement,")) << line;
  std::getline(table, line);
  EXPECT_TRUE(line.starts_with("4,2,1,5,")) << line;
}

TEST(Sweep, PointsThatNeverRanHaveNoFigures) {
  std::vector<SweepPoint> points = verbs::parse_sweep(swept_document(), "experiment.json");
  verbs::check_points(points);
  const std::atomic<bool> stop{true};
  VerbOptions options;
  options.stop = &stop;
  const VerbResult result = verbs::simulate_sweep(points, 5, options);
  for (const json& point : result.points) EXPECT_FALSE(point.contains("intervals")) << point;
  for (const PropertyVerdict& verdict : result.verdicts) EXPECT_EQ(verdict.verdict, Verdict::kUnknown);
}

// What a run does on average is of whole runs: one that was stopped early did less.
TEST(Intervals, LeaveOutRunsThatWereCutShort) {
  const Experiment experiment = experiment::parse_experiment(small_document(), "experiment.json");
  verbs::RunTally tally(experiment, {});
  sim::RunResult run;
  run.ending = sim::Ending::kQuiet;
  run.counters.ticks = 40;
  tally.add(run);
  run.ending = sim::Ending::kStopped;
  run.counters.ticks = 2;
  tally.add(run);
  const VerbResult result = tally.result(2, 1);
  EXPECT_EQ(result.metrics.at("rounds"), 40);
  EXPECT_EQ(result.metrics.at("runs"), 2);
}

TEST(Sweep, PlotsEveryMetricAgainstWhatWasSwept) {
  const json result = experiment::to_json(simulate(swept_document(), 2));
  const std::string html = sweep_section(result);
  for (const char* piece :
       {"<title>rounds against n</title>", "<title>messages against n</title>", "network/loss = 0.2"})
    EXPECT_NE(html.find(piece), std::string::npos) << piece;
  EXPECT_EQ(html.find("nan"), std::string::npos);
  EXPECT_EQ(sweep_section(json{{"verdicts", json::array()}}), "");
  EXPECT_NE(sweep_section(json{{"points", {1, 2}}}).find("none of a sweep"), std::string::npos);
}

// Tables of Student's t: 97.5 % quantiles for 1, 4, 9 and 99 degrees of freedom.
TEST(Intervals, AreStudents) {
  const std::pair<int, double> quantiles[] = {{2, 12.706}, {5, 2.776}, {10, 2.262}, {100, 1.984}};
  for (const auto& [count, quantile] : quantiles) {
    verbs::Moments moments;
    double squares = 0;
    for (int index = 0; index < count; ++index) moments.add(index);
    for (int index = 0; index < count; ++index) squares += std::pow(index - (count - 1) / 2.0, 2);
    const experiment::Interval interval = moments.interval();
    EXPECT_DOUBLE_EQ(interval.mean, (count - 1) / 2.0);
    EXPECT_NEAR(interval.deviation, std::sqrt(squares / (count - 1)), 1e-9);
    EXPECT_NEAR(interval.half_width, quantile * interval.deviation / std::sqrt(count), 1e-3 * interval.half_width);
  }
  verbs::Moments one;
  one.add(3);
  EXPECT_EQ(one.interval().half_width, 0);
}

// 95 % intervals of the mean of uniform numbers cover it in about 95 of 100 cases: 2,000 cases, standard deviation 0.5
// %.
TEST(Intervals, CoverTheMeanAsOftenAsTheySay) {
  Rng rng(17);
  int covered = 0;
  for (int sample = 0; sample < 2000; ++sample) {
    verbs::Moments moments;
    for (int draw = 0; draw < 20; ++draw) moments.add(rng.unit());
    const experiment::Interval interval = moments.interval();
    covered += std::abs(interval.mean - 0.5) <= interval.half_width ? 1 : 0;
  }
  EXPECT_NEAR(covered / 2000.0, 0.95, 0.02);
}

TEST(Precision, StopsWhenTheMeanIsKnown) {
  json document = small_document();
  document["runs"] = 100'000;
  document["precision"] = {{"metric", "rounds"}, {"relative", 0.05}, {"least_runs", 12}};
  const Experiment experiment = experiment::parse_experiment(document, "experiment.json");
  VerbOptions options;
  const VerbResult one = verbs::find_protocol(experiment).simulate(experiment, options);
  const experiment::Interval& rounds = one.intervals.at("rounds");
  EXPECT_GE(rounds.runs, 12U);
  EXPECT_LT(rounds.runs, 10'000U);
  EXPECT_LE(rounds.half_width, 0.05 * rounds.mean);
  EXPECT_EQ(experiment::exit_status(one),
            experiment::kExitHolds);  // fewer runs than asked for, but all that were needed
  options.threads = 8;
  EXPECT_EQ(verbs::find_protocol(experiment).simulate(experiment, options).facts, one.facts);
}

// What is refused, where, and why.
TEST(Sweep, UnusableOnesAreRefused) {
  const auto refused = [](json document, const std::string& place, const std::string& expectation) {
    try {
      std::vector<SweepPoint> points = verbs::parse_sweep(document, "experiment.json");
      verbs::check_points(points);
      ADD_FAILURE() << "accepted: " << document.dump();
    } catch (const InputError& error) {
      EXPECT_EQ(error.file(), "experiment.json");
      EXPECT_EQ(error.place(), place);
      EXPECT_NE(error.expectation().find(expectation), std::string::npos) << error.what();
    }
  };
  const auto with = [](const char* at, const json& value) {
    json document = small_document();
    document[json::json_pointer(at)] = value;
    return document;
  };
  refused(with("/n", {{"sweep", json::array()}}), "/n/sweep", "at least one value");
  refused(with("/n", {{"sweep", 4}}), "/n/sweep", "expected a list");
  refused(with("/n", {{"sweep", {4, 7}}, {"as", {"four"}}}), "/n/as", "a name for each of 2 values, found 1");
  refused(with("/n", {{"sweep", {4}}, {"as", {json::array()}}}), "/n/as/0", "a number or a string");
  refused(with("/n", {{"sweep", {4, 7}}, {"as", {"few", "few"}}}), "/n/as/1", "a name that no value before it has");
  refused(with("/n", {{"sweep", {4}}, {"with", ""}}), "/n/with", "a word");
  json uneven = with("/n", {{"sweep", {4, 7}}, {"with", "size"}});
  uneven["t"] = {{"sweep", {1}}, {"with", "size"}};
  refused(uneven, "/t/sweep", "expected 2 values, as at n");
  refused(with("/n", {{"sweep", {4}}, {"by", 2}}), "/n/by", "unknown member");
  refused(with("/n", {{"sweep", {4, {{"sweep", {5}}}}}}), "/n/sweep/1", "no sweep inside");
  refused(with("/n", {{"sweep", {4, "many"}}}), "/n", "found \"many\" (where n = \"many\")");
  refused(with("/t", {{"sweep", {1, 2}}}), "/n", "or set /beyond_resilience to true (where t = 2)");
  refused(with("/runs", {{"sweep", std::vector<int>(100'001, 1)}}), "/runs/sweep", "at most 100000 points");
  refused(with("/precision", {{"metric", "speed"}, {"relative", 0.1}}), "/precision/metric", "expected one of rounds");
  refused(with("/precision", {{"metric", "hops"}, {"relative", 0.1}}), "/precision/metric", "found \"hops\"");
  refused(with("/precision", {{"metric", "rounds"}, {"relative", 0}}), "/precision/relative", "from 1e-06 to 1");
}

TEST(Sweep, OtherVerbsTakeNone) {
  const TempFolder folder;
  const std::string file = folder.write("sweep.json", swept_document().dump()).string();
  for (const std::string verb : {"explore", "tour"}) {
    const Finished finished = Program(folder.path(), {verb, file}).wait();
    EXPECT_EQ(finished.status, 2) << verb;
    EXPECT_NE(finished.err.find("/n: expected one value"), std::string::npos) << finished.err;
  }
}

TEST(Sweep, LeavesItsFiles) {
  const TempFolder folder;
  const std::string file = folder.write("sweep.json", small_document().dump()).string();
  const std::string out = (folder.path() / "out").string();
  const Finished finished =
      Program(folder.path(), {"simulate", file, "--set", R"(n={"sweep": [4, 7]})", "--out", out, "--runs", "5"}).wait();
  EXPECT_EQ(finished.status, 0) << finished.err;
  for (const char* name : {"sweep.csv", "sweep.json", "sweep.html"})
    EXPECT_FALSE(read_text(std::filesystem::path(out) / name).empty()) << name;
  const json result = json::parse(read_text(std::filesystem::path(out) / "sweep.json"));
  EXPECT_EQ(result.at("verb"), "simulate");
  EXPECT_EQ(result.at("points").size(), 2U);
  EXPECT_EQ(Program(folder.path(), {"report", out}).wait().status, 0);
  EXPECT_NE(read_text(std::filesystem::path(out) / "index.html").find("rounds against n"), std::string::npos);
}

// One folder tells of one simulation: a page of it would mix experiments that have nothing to do with each other.
TEST(Sweep, ASimulationTakesThePlaceOfEarlierOnes) {
  const TempFolder folder;
  const std::string out = (folder.path() / "out").string();
  const auto exists = [&](const char* name) { return std::filesystem::exists(folder.path() / "out" / name); };
  const auto simulate = [&](const char* experiment, const std::string& setting) {
    const std::string file = source_dir() + "/examples/" + experiment;
    return Program(folder.path(), {"simulate", file, "--set", setting, "--out", out, "--runs", "3"}).wait().status;
  };
  std::filesystem::create_directory(folder.path() / "out");
  const std::filesystem::path other =  // of another verb
      folder.write("out/attack-counterexample.trace.jsonl",
                   R"({"parley_trace": 1, "protocol": "bracha", "engine": "attack"})");
  EXPECT_EQ(simulate("nakamoto.json", "parameters/confirmations=0"), 1);
  EXPECT_TRUE(exists("simulate-violation.trace.jsonl"));
  EXPECT_EQ(simulate("bracha.json", R"(parameters/value={"sweep": [0, 1]})"), 0);
  EXPECT_FALSE(exists("simulate-violation.trace.jsonl"));
  EXPECT_TRUE(exists("sweep.json"));
  EXPECT_EQ(simulate("bracha.json", "n=4"), 0);
  for (const char* name : {"sweep.csv", "sweep.json", "sweep.html"}) EXPECT_FALSE(exists(name)) << name;
  EXPECT_TRUE(exists("simulate.trace.jsonl"));
  EXPECT_TRUE(std::filesystem::exists(other));
}

// Refused with an estimate, before anything is begun.
TEST(Memory, TooLargeAnExperimentIsRefused) {
  if (experiment::memory_bytes() == 0 || experiment::memory_bytes() > std::uint64_t{200} << 30)
    GTEST_SKIP() << "this machine has room for it";
  json document = small_document();
  document["faults"] = json::object();
  document["n"] = 1'000'000;
  document["t"] = 333'333;
  std::vector<SweepPoint> points = verbs::parse_sweep(document, "experiment.json");
  verbs::check_points(points);
  try {
    verbs::threads_within_memory(points, 2);
    ADD_FAILURE() << "accepted";
  } catch (const InputError& error) {
    EXPECT_EQ(error.place(), "/n");
    EXPECT_NE(error.expectation().find("GiB"), std::string::npos) << error.what();
  }
  document["n"] = 1000;
  document["t"] = 333;
  EXPECT_EQ(verbs::threads_within_memory(verbs::parse_sweep(document, "experiment.json"), 2), 2U);
}

// Nobody can foresee what is in flight.
TEST(Memory, ARunThatFillsItEndsTheProgramWithALine) {
  if (kIsSanitized) GTEST_SKIP() << "a sanitizer cannot run within the limit";
  if (experiment::memory_bytes() == 0) GTEST_SKIP() << "this machine does not say what it has";
  json document = small_document();
  document["faults"] = json::object();
  document["n"] = 5000;
  document["t"] = 1666;
  document["network"] = {{"scheduler", "events"}, {"latency", {{"type", "uniform"}, {"min", 1}, {"max", 20}}}};
  const auto run = [&] {
    const rlimit little{rlim_t{128} << 20, RLIM_INFINITY};
    setrlimit(RLIMIT_DATA, &little);
    experiment::end_when_memory_is_full();
    verbs::simulate_sweep(verbs::parse_sweep(document, "experiment.json"), 1, {});
  };
  EXPECT_EXIT(run(), ::testing::ExitedWithCode(experiment::kExitUndecided), "parley: out of memory");
}

}  // namespace
}  // namespace parley::cli
