#include "deploy/simulated/loaded_simulation.hpp"

#include <cmath>
#include <map>

#include "experiment/engines/instance.hpp"
#include "experiment/engines/runs.hpp"
#include "net/sim/simulation.hpp"
#include "net/store/ask_due.hpp"
#include "protocols/core/problems/log_output.hpp"

namespace parley::cli::hosts {
namespace {

using LoadedStore = faults::Mixed<Erased>;

class LoadDriver final : public sim::Driver<LoadedStore> {
 public:
  LoadDriver(const Experiment& store, const LoadedStore::Config& config, const sim::Options& options,
             const LoadPlan& plan)
      : nanos_per_part_(static_cast<double>(store.deploy.tick_ms)),
        ask_due_(LoadedStore::timer_of(store::ask_due<Erased>(config))),
        simulation_(config, options),
        clients_(store, process_count(config) - store.n, plan, options.seed),
        armed_kills_(store.deploy.kills),
        servers_(store.n),
        processes_(process_count(config)) {}

  LoadedRun run() {
    LoadedRun result{.run = simulation_.run(*this)};
    if (clients_.is_done()) result.figures = clients_.figures();
    result.judged.bits = ~(simulation_.monitor().unpromised() | simulation_.monitor().untestable()).bits;
    for (const Kill& kill : armed_kills_) result.missed_kills.push_back(kill.on_output);
    for (const auto& [time, plan] : planned_)
      if (plan.first.kind == sim::Agenda::Kind::kCrash) result.missed_kills.push_back(plan.second);
    // Work counts when it is queued, so it can exceed the time.
    const auto rate = [&](std::uint64_t amount) {
      return static_cast<double>(amount) / static_cast<double>(now_ - begin_ + 1);
    };
    for (ProcessId id{0}; const Spent& before : spent_before_) {
      const Spent after = spent_by(id);
      result.busy_cores += rate(after.cpu - before.cpu);
      if (++id.value > servers_) continue;
      result.cpu_share = std::clamp(rate(after.cpu - before.cpu), result.cpu_share, 1.0);
      result.disk_share = std::clamp(rate(after.disk - before.disk), result.disk_share, 1.0);
      result.bytes_per_second =
          std::max(result.bytes_per_second, 1e9 / nanos_per_part_ * rate(after.bytes - before.bytes));
    }
    return result;
  }

  bool holds(ProcessId self, const LoadedStore::Timer& timer) override {
    if (self.value < servers_ || !equal(timer, ask_due_)) return false;
    clients_.rest(self);
    return true;
  }

  void hear(ProcessId self, const LoadedStore::Output& output, std::uint64_t time) override {
    if (self.value < servers_) return plan_kills(self, output, nanos_of(time));
    if (const auto* responded = problems::log_output_if<problems::Responded>(output))
      clients_.answer(self, nanos_of(time), responded->result);
  }

  std::uint64_t act(std::uint64_t now) override {
    now_ = now;
    while (!planned_.empty() && planned_.begin()->first <= nanos_of(now))
      simulation_.inject(planned_.extract(planned_.begin()).mapped().first);
    if (clients_.has_begun() && spent_before_.empty()) {
      begin_ = now;
      for (ProcessId id{0}; id.value < processes_; ++id.value) spent_before_.push_back(spent_by(id));
    }
    while (auto ask = clients_.next(nanos_of(now)))
      simulation_.fire_held(ask->client, ask_due_, std::move(ask->choices));
    double wake = clients_.review(nanos_of(now), simulation_.steps());
    if (!planned_.empty()) wake = std::min(wake, planned_.begin()->first);
    return static_cast<std::uint64_t>(std::ceil(wake / nanos_per_part_));
  }

  bool is_done() const override { return clients_.is_done(); }

 private:
  struct Spent {
    std::uint64_t cpu = 0;
    std::uint64_t disk = 0;
    std::uint64_t bytes = 0;
  };

  double nanos_of(std::uint64_t time) const { return static_cast<double>(time) * nanos_per_part_; }

  Spent spent_by(ProcessId server) const {
    const sim::Processors& processors = simulation_.processors();
    return {processors.time_working(server), processors.time_syncing(server), simulation_.bytes_sent(server)};
  }

  void plan_kills(ProcessId server, const LoadedStore::Output& output, double time) {
    std::erase_if(armed_kills_, [&](const Kill& kill) {
      if (!to_text(output).starts_with(kill.on_output)) return false;
      const auto plan = [&](std::uint64_t after_ms, sim::Agenda::Kind kind) {
        planned_.insert({time + 1e6 * static_cast<double>(after_ms), {{0, server, kind}, kill.on_output}});
      };
      plan(kill.after_ms, sim::Agenda::Kind::kCrash);
      if (kill.restart_after_ms) plan(kill.after_ms + *kill.restart_after_ms, sim::Agenda::Kind::kRestart);
      return true;
    });
  }

  double nanos_per_part_;  // a tick has as many parts as a millisecond has nanoseconds
  LoadedStore::Timer ask_due_;
  sim::Simulation<LoadedStore> simulation_;
  SimulatedClients clients_;
  std::vector<Kill> armed_kills_;
  std::multimap<double, std::pair<sim::Agenda::Plan, std::string>> planned_;  // with the output that caused it
  std::uint32_t servers_;
  std::uint32_t processes_;
  std::uint64_t now_ = 0;
  std::uint64_t begin_ = 0;  // of the load
  std::vector<Spent> spent_before_;
};

}  // namespace

LoadedRun run_under_load(const Experiment& store, const LoadSection& load, std::uint64_t seed,
                         const std::atomic<bool>& stop, double tolerance) {
  const faults::MixedConfig<Erased> config = mixed_config<Erased>(store);
  const ProtocolFacts& facts = config.honest.table().facts;
  sim::Options options = environment_of(store);
  options.seed = seed;
  options.stop = &stop;
  options.max_ticks = sim::kNoLimit;
  options.correct = LoadedStore::correct(config);
  options.judged = {};
  for (std::size_t at = 0; at < facts.first_invariant; ++at)
    if (facts.properties[at].kind == PropertyKind::kAlways && is_wanted(store, facts.properties[at].name))
      options.judged.insert(at);
  if (!options.processing) options.processing.emplace();
  if (!store.document.contains(nlohmann::json::json_pointer("/processing/verify_once")))
    options.processing->verify_once = true;
  LoadedRun result = LoadDriver(store, config, options, {load, has_timed_faults(store), tolerance}).run();
  result.judged.bits = (result.judged | result.run.broken).bits & options.judged.bits;
  return result;
}

}  // namespace parley::cli::hosts
