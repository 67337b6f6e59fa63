// The model of a cluster against latencies that follow from the protocols' message patterns.
#include "deploy/simulated/cluster_model.hpp"

#include <gtest/gtest.h>

#include "deploy/simulated/cost_fit.hpp"
#include "deploy/store/store_cluster.hpp"
#include "deploy/store/store_command.hpp"

namespace parley::cli::hosts {
namespace {

const std::atomic<bool> kNeverStopped{false};

Experiment store_of(const std::string& protocol, std::uint32_t sessions, const char* patch = "{}") {
  nlohmann::json document{{"protocol", protocol}, {"n", 4}, {"t", 1}, {"deploy", {{"tick_ms", 1}}}};
  document.merge_patch(nlohmann::json::parse(patch));
  deploy::StoreCommand command;
  command.sessions = sessions;
  return deploy::as_store(experiment::parse_experiment_text(document.dump(), "test", {}), command, {});
}

deploy::hosts::Performance simulated(const Experiment& store, const deploy::hosts::Costs& costs, double rate = 0) {
  return deploy::hosts::simulate_load(store, costs, rate, kNeverStopped);
}

TEST(ClusterModel, CountsMessageDelays) {
  const deploy::hosts::Performance raft = simulated(store_of("raft", 1), {.flight = 1000});
  EXPECT_NEAR(raft.p50_ms, 4, 1e-6);
  EXPECT_NEAR(raft.per_second, 250, 1);
  EXPECT_NEAR(simulated(store_of("pbft", 1), {.flight = 1000}).p50_ms, 5, 1e-6);
}

TEST(ClusterModel, TakesDelaysAndLossesFromShapedLinks) {
  const char* const slow = R"({"deploy": {"shape": true}, "network": {"scheduler": "events",
                               "latency": {"type": "uniform", "min": 7, "max": 7}}})";
  EXPECT_NEAR(simulated(store_of("raft", 1, slow), {}).p50_ms, 28, 1e-6);
  EXPECT_EQ(simulated(store_of("raft", 1, R"({"deploy": {"shape": true}, "network": {"loss": 1}})"), {}).per_second, 0);
}

TEST(ClusterModel, LetsRaftsLeaderSyncBesideItsFollowers) {
  for (const double sync : {300, 3000})
    EXPECT_NEAR(simulated(store_of("raft", 1), {.sync = {sync}, .flight = 1000}).p50_ms, 4 + sync / 1000, 1e-6);
}

TEST(ClusterModel, CommitsInGroups) {
  EXPECT_GT(simulated(store_of("raft", 32), {.sync = {1000}, .flight = 10}).per_second, 10'000);
}

TEST(ClusterModel, SharesCores) {
  const Experiment raft = store_of("raft", 1);
  // A request takes eight messages, and each is sent and received.
  EXPECT_NEAR(simulated(raft, {.step = 62.5, .cores = 1}).per_second, 1000, 50);
  EXPECT_GT(simulated(raft, {.step = 62.5}).per_second, 1200);
}

TEST(ClusterModel, ChargesTheWaitForASession) {
  const deploy::hosts::Performance busy = simulated(store_of("raft", 1), {.flight = 1000}, 200);
  EXPECT_NEAR(busy.per_second, 200, 15);
  EXPECT_GT(busy.p50_ms, 6);
}

TEST(ClusterModel, ChargesSleepToALightLoad) {
  const Experiment raft = store_of("raft", 8);
  const deploy::hosts::Costs warm{.sync = {100}, .step = 5};
  deploy::hosts::Costs cooling = warm;
  cooling.cold = 100;
  EXPECT_GT(simulated(raft, cooling, 20).p50_ms, simulated(raft, warm, 20).p50_ms + 0.3);
  EXPECT_GT(simulated(raft, cooling).per_second, 0.85 * simulated(raft, warm).per_second);
}

// Measured on a virtual machine, where one request after a pause took longer than eight in a closed loop.
TEST(CostFit, ReachesThePeakThoughALightLoadIsSlower) {
  const Experiment raft = store_of("raft", 8, R"({"n": 3})");
  for (const std::uint32_t cores : {0U, 2U}) {
    const deploy::hosts::Costs timed{.packet = 5.4, .sync_cpu = 25, .sync = {57, 32}, .cores = cores};
    const deploy::hosts::CostFit fit = deploy::hosts::fit_costs(raft, timed, {5637, 1.29}, {95, 1.48}, kNeverStopped);
    EXPECT_FALSE(fit.is_poor()) << cores;
    EXPECT_NEAR(simulated(raft, fit.costs).per_second / 5637, 1, 0.1) << cores;
    EXPECT_NEAR(simulated(raft, fit.costs, 95).p50_ms / 1.48, 1, 0.1) << cores;
  }
}

TEST(CostFit, ReproducesBothMeasurements) {
  const Experiment raft = store_of("raft", 16);
  for (const std::uint32_t cores : {0U, 2U}) {
    const deploy::hosts::Costs timed{.packet = 5, .sync_cpu = 30, .sync = {150, 20}, .cores = cores};
    deploy::hosts::Costs real = timed;
    real.step = 12;
    real.wake = 40;
    real.flight = cores == 0 ? 2000 : 0;
    const deploy::hosts::Performance peak = simulated(raft, real);
    const deploy::hosts::Performance light = simulated(raft, real, peak.per_second / 5);
    const deploy::hosts::Costs fitted = deploy::hosts::fit_costs(raft, timed, peak, light, kNeverStopped).costs;
    EXPECT_NEAR(simulated(raft, fitted).per_second / peak.per_second, 1, 0.1) << cores;
    EXPECT_NEAR(simulated(raft, fitted, light.per_second).p50_ms / light.p50_ms, 1, 0.1) << cores;
  }
}

}  // namespace
}  // namespace parley::cli::hosts
