// What a prediction reports, given the measurements of its calibration.
#include "deploy/hosts/prediction.hpp"

#include <gtest/gtest.h>

#include "deploy/cluster/run_figures.hpp"
#include "deploy/store/store_cluster.hpp"
#include "deploy/store/store_command.hpp"

namespace parley::cli::hosts {
namespace {

VerbResult run_with(double per_second) {
  VerbResult run;
  run.metrics = {{"operations_per_second", per_second}, {"latency_ms_p50", 1}};
  return run;
}

std::vector<SweepPoint> one_closed_loop() {
  deploy::StoreCommand command;
  command.sessions = 1;
  std::vector<SweepPoint> points(1);
  points[0].experiment = deploy::as_store(
      experiment::parse_experiment_text(R"({"protocol": "raft", "n": 3, "t": 1})", "test", {}), command, {});
  return points;
}

// Calibrated on a peak of 1,000 per second, extended to n = 5, and stopped after so many lines.
nlohmann::json prediction_of(double light_ms, double measured_peak, int lines = 100) {
  const std::vector<SweepPoint> points = one_closed_loop();
  const deploy::hosts::Calibration calibration{
      .point = points.data(), .timed = {.packet = 5, .cores = 2}, .peak = {1000}, .light = {100, light_ms}};
  std::atomic<bool> stop{false};
  const deploy::hosts::TellLine count = [&](const std::string&) { stop = --lines <= 0; };
  return deploy::hosts::predict({calibration}, points, {run_with(measured_peak)}, {5}, count, stop);
}

TEST(Prediction, NamesTheInstanceOfEachPoint) {
  const nlohmann::json found = prediction_of(1.2, 1000);
  EXPECT_EQ(found.at("notes"), nlohmann::json::array());
  EXPECT_EQ(found.at("points").size(), 5U);
  EXPECT_EQ(found["points"].back().at("t"), 2);
  EXPECT_EQ(found["points"].back().at("sessions"), 1);
}

TEST(Prediction, WarnsOfMeasurementsThatNoCostsExplain) {
  const std::string note = prediction_of(0.1, 1000).at("notes").at(0);
  EXPECT_TRUE(note.starts_with("do not rely on the prediction for raft")) << note;
}

TEST(Prediction, WarnsOfAnErrorAtTheCalibratedSize) {
  const std::string note = prediction_of(1.2, 600).at("notes").at(0);
  EXPECT_TRUE(note.starts_with("the prediction for raft is off by")) << note;
}

TEST(Prediction, KeepsWhatWasFinishedBeforeAStop) {
  EXPECT_EQ(prediction_of(1.2, 1000, 2).at("points").size(), 2U);
}

TEST(Calibration, TakesItsLightLoadFromTheRatesBelowThePeak) {
  const std::vector<SweepPoint> points = one_closed_loop();
  std::vector<deploy::hosts::Calibration> all{{points.data(), {}, {0, 50, 200, 5000}}, {points.data(), {}, {0, 5000}}};
  deploy::hosts::calibrate(all, [](const SweepPoint&, const std::string&) { return run_with(2000); });
  EXPECT_NEAR(all[0].light_rate, 100, 1e-6);
  EXPECT_NEAR(all[1].light_rate, 400, 1e-6);
}

TEST(Prediction, OnlyADelayBetweenHostsAsksForASimulation) {
  Experiment store = one_closed_loop()[0].experiment;
  store.deploy.tick_ms = 1;
  EXPECT_FALSE(deploy::as_it_ran(store, {}, {{0, 0, 1}, {{2, 0.1}, {0.1, 2}}}).has_value());
  EXPECT_TRUE(deploy::as_it_ran(store, {}, {{0, 0, 1}, {{0.1, 2}, {2, 0.1}}}).has_value());
}

}  // namespace
}  // namespace parley::cli::hosts
