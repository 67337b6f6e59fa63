// A point of a `load` sweep with load/simulated: the model of a cluster, at the costs that the experiment states.
#include "cli/hosts/bottleneck.hpp"
#include "cli/hosts/job.hpp"
#include "experiment/engines/evidence.hpp"
#include "experiment/engines/instance.hpp"
#include "experiment/predict/cluster_model.hpp"

namespace parley::cli::hosts {
namespace {

Costs stated_costs(const Experiment& store) {
  const double unit = 1000 * static_cast<double>(store.deploy.tick_ms) / sim::CryptoCosts::kTick;
  const auto micros = [&](std::uint64_t cost) { return unit * static_cast<double>(cost); };
  const sim::CryptoCosts crypto = store.crypto.value_or(sim::CryptoCosts{});
  const sim::ProcessingCosts processing = store.processing.value_or(sim::ProcessingCosts{});
  const BatchCost verify{micros(crypto.verify), micros(crypto.verify)};
  return {.sign = micros(crypto.sign),
          .verify_server = verify,
          .verify_client = verify,
          .packet = micros(processing.receive + processing.send) / 2,
          .sync = {micros(processing.sync), 0}};
}

Utilisation utilisation_of(const Experiment& store, const SimulatedLoad& run) {
  Utilisation used{
      {}, {run.cpu_share, "a server"}, {}, {run.disk_share, "a log"}, run.bytes_per_second, run.has_spare_capacity};
  if (const auto& limit = store.network.bandwidth; limit && limit->in_bytes && !limit->each_link) {
    const double seconds = static_cast<double>(limit->ticks * store.deploy.tick_ms) / 1000;
    // Bytes count when they are queued, so they can exceed what the link carries.
    used.link = {std::min(1.0, run.bytes_per_second * seconds / static_cast<double>(limit->messages)),
                 "the link of a server"};
  }
  return used;
}

}  // namespace

void check_simulated(const Experiment& store) {
  const auto refuse = [&](bool is_given, const char* place) {
    if (is_given) throw InputError(store.file.string(), place, "expected none with /load/simulated; use simulate");
  };
  const faults::FaultPlan& plan = store.faults;
  refuse(!plan.byzantine.empty() || !plan.crashes.empty() || !plan.pauses.empty(), "/faults");
  refuse(store.churn.has_value(), "/churn");
  refuse(!store.joins.empty(), "/joins");
  refuse(!store.deploy.kills.empty(), "/deploy/kills");
  refuse(store.network.duplication > 0, "/network/duplication");
  refuse(store.network.reordering > 0, "/network/reordering");
  refuse(store.network.receive_cap.has_value(), "/network/receive_cap");
  refuse(store.crypto && store.crypto->byte > 0, "/crypto/byte");
}

VerbResult simulate_job(const Job& job, const std::atomic<bool>& stop) {
  const Experiment& store = job.experiment();
  const Clock::time_point begin = Clock::now();
  const SimulatedLoad run = simulate_cluster(store, stated_costs(store), job.load->rate, job.seed, stop);
  VerbResult result;
  result.verb = "load";
  result.file = store.file.string();
  result.seed = job.seed;
  const auto properties = find_protocol(store).properties;
  for (std::size_t at = 0; at < properties.size(); ++at)
    if (run.judged.contains(at) && is_wanted(store, properties[at].name)) {
      result.verdicts.push_back({std::string(properties[at].name),
                                 run.broken.contains(at) ? Verdict::kViolated : Verdict::kHolds, 0, "simulated"});
      require_evidence(properties[at], run.tested.contains(at), result.verdicts.back());
    }
  if (run.performance.per_second > 0) {
    result.metrics = {{"operations_per_second", run.performance.per_second},
                      {"latency_ms_p50", run.performance.p50_ms},
                      {"latency_ms_p99", run.performance.p99_ms}};
  } else {
    result.verdicts.push_back({"answers", Verdict::kUnknown, 0, "the simulated store stalled; check its timeouts"});
  }
  result.seconds = std::chrono::duration<double>(Clock::now() - begin).count();
  const nlohmann::json none = nlohmann::json::array();
  result.details["run"] = {{"seconds", run.seconds}, {"faults", none}, {"nodes", none}, {"timeline", none}};
  const bool is_overloaded = job.load->rate > 0 && (run.is_overloaded || run.performance.per_second <= 0);
  result.metrics["overloaded"] = is_overloaded ? 1 : 0;
  if (run.performance.per_second > 0 && (is_overloaded || job.load->rate <= 0))
    result.details["run"]["bottleneck"] = name_bottleneck(utilisation_of(store, run));
  return result;
}

}  // namespace parley::cli::hosts
