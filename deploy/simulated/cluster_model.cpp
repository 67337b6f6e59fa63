#include "deploy/simulated/cluster_model.hpp"

#include <cmath>

#include "deploy/simulated/loaded_simulation.hpp"

namespace parley::deploy::hosts {
namespace {

// A closed loop keeps nodes busy, so they verify in batches and never sleep. CPU time takes `slowdown` times as long.
Experiment with_costs(Experiment store, const Costs& costs, bool is_busy, double slowdown) {
  const double tick = 1000 * static_cast<double>(store.deploy.tick_ms);
  const auto parts = [&](double micros) { return static_cast<std::uint64_t>(micros / tick * sim::CryptoCosts::kTick); };
  const auto each = is_busy ? &BatchCost::further : &BatchCost::first;
  const std::uint64_t message = parts(slowdown * (costs.packet + costs.step + (is_busy ? 0 : costs.wake)));
  store.crypto = {parts(slowdown * costs.sign),
                  parts(slowdown * (costs.verify_server.*each + costs.verify_client.*each) / 2)};
  store.processing = {message, message, parts(costs.sync_cpu + costs.sync.of(costs.cores > 0 ? store.n : 1)), true};
  if (store.deploy.shape) return store;
  store.network = {};
  store.network.scheduler = sim::Scheduler::kEvents;
  store.network.latency.a = (costs.flight + (is_busy ? 0 : costs.cold)) / tick;
  return store;
}

}  // namespace

// Shared cores are processor sharing: all work slows down until it needs no more cores than there are.
SimulatedLoad simulate_cluster(const Experiment& store, const Costs& costs, double rate, std::uint64_t seed,
                               const std::atomic<bool>& stop) {
  constexpr int kMostRounds = 4;
  experiment::LoadSection load = experiment::read_load(store.place());
  load.rate = rate;
  load.warm_up = load.seconds = 0;  // a fit takes dozens of runs, so each is only as long as its slowest requests need
  LoadedRun run;
  double slowdown = 1;
  for (int round = 0; round < kMostRounds; ++round) {
    run = run_under_load(with_costs(store, costs, rate == 0, slowdown), load, seed, stop, HUGE_VAL);
    if (costs.cores == 0 || rate > 0 || run.busy_cores <= 1.02 * slowdown * costs.cores) break;
    slowdown = run.busy_cores / costs.cores;
  }
  const LoadFigures& found = run.figures;
  const Performance reached{found.per_second, found.latency_ms.p50, found.latency_ms.p99};
  return {stop || found.unanswered > 0 ? Performance() : reached, found.to, run.judged, run.run.tested, run.run.broken};
}

}  // namespace parley::deploy::hosts
