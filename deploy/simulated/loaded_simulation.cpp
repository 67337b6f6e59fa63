#include "deploy/simulated/loaded_simulation.hpp"

#include <cmath>
#include <map>
#include <memory>

#include "deploy/simulated/offer_report.hpp"
#include "experiment/engines/instance.hpp"
#include "experiment/engines/runs.hpp"
#include "net/sim/simulation.hpp"
#include "net/store/ask_due.hpp"
#include "net/store/load_signs.hpp"
#include "protocols/core/problems/log_output.hpp"
#include "support/contain.hpp"

namespace parley::cli::hosts {
namespace {

using LoadedStore = faults::Mixed<Erased>;

// What every simulated load has: the kills that outputs trigger, and how busy the servers were. Times are nanoseconds.
class LoadDriver : public sim::Driver<LoadedStore> {
 public:
  LoadDriver(const Experiment& store, const LoadedStore::Config& config, const sim::Options& options,
             const LoadPlan& plan)
      : simulation_(config, options),
        servers_(store.n),
        processes_(process_count(config)),
        most_steps_(plan.repeats_real_run ? plan.load.max_steps : UINT64_MAX),
        nanos_per_part_(static_cast<double>(store.deploy.tick_ms)),
        armed_kills_(store.deploy.kills) {}

  LoadedRun run() {
    LoadedRun result{.run = simulation_.run(*this)};
    if (is_measured()) result.figures = figures();
    result.is_given_up = !is_measured() && simulation_.steps() > most_steps_;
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

  void hear(ProcessId self, const LoadedStore::Output& output, std::uint64_t time) final {
    if (self.value < servers_) plan_kills(self, output, nanos_of(time));
    observe(self, output, nanos_of(time));
  }

  std::uint64_t act(std::uint64_t now) final {
    if (!is_measured()) now_ = now;
    while (!planned_.empty() && planned_.begin()->first <= nanos_of(now))
      simulation_.inject(planned_.extract(planned_.begin()).mapped().first);
    if (has_begun() && spent_before_.empty()) {
      begin_ = now;
      for (ProcessId id{0}; id.value < processes_; ++id.value) spent_before_.push_back(spent_by(id));
    }
    double wake = ask(nanos_of(now));
    if (!planned_.empty()) wake = std::min(wake, planned_.begin()->first);
    return static_cast<std::uint64_t>(std::ceil(wake / nanos_per_part_));
  }

  bool is_done() const final { return (is_measured() && !awaits_properties()) || simulation_.steps() > most_steps_; }
  const std::uint32_t& progress() const { return simulation_.progress(); }

 protected:
  virtual void observe(ProcessId self, const LoadedStore::Output& output, double time) = 0;
  // Makes the requests that are due, and returns when it must be called again at the latest.
  virtual double ask(double now) = 0;
  virtual bool has_begun() const = 0;
  virtual bool is_measured() const = 0;
  virtual bool awaits_properties() const { return false; }
  virtual LoadFigures figures() const = 0;

  sim::Simulation<LoadedStore> simulation_;
  std::uint32_t servers_;
  std::uint32_t processes_;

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

  std::uint64_t most_steps_;
  double nanos_per_part_;  // a tick has as many parts as a millisecond has nanoseconds
  std::vector<Kill> armed_kills_;
  std::multimap<double, std::pair<sim::Agenda::Plan, std::string>> planned_;  // with the output that caused it
  std::uint64_t now_ = 0;
  std::uint64_t begin_ = 0;  // of the load
  std::vector<Spent> spent_before_;
};

class StoreDriver final : public LoadDriver {
 public:
  StoreDriver(const Experiment& store, const LoadedStore::Config& config, const sim::Options& options,
              const LoadPlan& plan)
      : LoadDriver(store, config, options, plan),
        ask_due_(LoadedStore::timer_of(store::ask_due<Erased>(config))),
        clients_(store, processes_ - servers_, plan, options.seed) {}

  bool holds(ProcessId self, const LoadedStore::Timer& timer) override {
    if (self.value < servers_ || !equal(timer, ask_due_)) return false;
    clients_.rest(self);
    return true;
  }

 private:
  void observe(ProcessId self, const LoadedStore::Output& output, double time) override {
    if (self.value < servers_) return;
    if (const auto* responded = problems::log_output_if<problems::Responded>(output))
      clients_.answer(self, time, responded->result);
  }

  double ask(double now) override {
    while (auto next = clients_.next(now)) simulation_.fire_held(next->client, ask_due_, std::move(next->choices));
    return clients_.review(now, simulation_.steps());
  }

  bool has_begun() const override { return clients_.has_begun(); }
  bool is_measured() const override { return clients_.is_done(); }
  LoadFigures figures() const override { return clients_.figures(); }

  LoadedStore::Timer ask_due_;
  SimulatedClients clients_;
};

// As the nodes of a real run take an offer (experiment/node/request_taker.hpp).
class OfferDriver final : public LoadDriver {
 public:
  OfferDriver(const Experiment& experiment, const LoadedStore::Config& config, const sim::Options& options,
              const LoadPlan& plan)
      : LoadDriver(experiment, config, options, plan),
        table_(config.table()),
        offer_(*plan.offer),
        warm_up_(plan.load.warm_up),
        limit_(plan.repeats_real_run ? 0 : 1e9 * static_cast<double>(experiment.deploy.seconds)),
        completion_(completion_of(config.honest)),
        arrivals_(offer_) {}

  bool holds(ProcessId, const LoadedStore::Timer&) override { return false; }

 private:
  void observe(ProcessId self, const LoadedStore::Output& output, double time) override {
    const auto open = open_.find(self);
    if (open == open_.end() || is_measured_) return;
    for (const EndedRequest& ended : open->second.observe(output))
      ends_.push_back({ended.number, static_cast<std::uint64_t>(time / 1e3), ended.has_failed});
  }

  double ask(double now) override {
    has_time_left_ = now + 1 < limit_;  // a wake is rounded
    if (is_measured_) return limit_;
    std::erase_if(open_, [this](const auto& one) { return !simulation_.local(one.first).up; });
    for (; arrivals_.next(); arrivals_.advance()) {
      const DueRequest& request = *arrivals_.next();
      if (const double due = 1e3 * static_cast<double>(request.micros); due > now) return due;
      if (!simulation_.local(request.process).up) continue;
      open_.try_emplace(request.process, completion_, offer_.payload_bytes).first->second.take(request.number);
      simulation_.submit(request.process, make_request(table_, request.number, offer_.payload_bytes));
    }
    const bool has_open = std::ranges::any_of(open_, [](const auto& one) { return !one.second.empty(); });
    const double end = 1e9 * (offer_.seconds + (has_open ? kOfferPatience : 0));
    is_measured_ = now + 1 >= end;
    if (!is_measured_) return end;
    if (limit_ > 0) limit_ = std::max(limit_, now + 1e9 * kSecondsToDecide);
    has_time_left_ = now + 1 < limit_;
    return limit_;
  }

  bool has_begun() const override { return true; }
  bool is_measured() const override { return is_measured_; }
  // As a real run does, so that a channel settles, and the properties about that are tested.
  bool awaits_properties() const override { return has_time_left_ && !simulation_.monitor().unfulfilled().empty(); }

  LoadFigures figures() const override {
    const OfferReport offered = report_offer(offer_, warm_up_, ends_);
    const store::LoadReport& report = offered.report;
    const store::Histogram& latency = report.latency;
    const auto in_ms = [&](double share) { return static_cast<double>(latency.quantile(share)) / 1e6; };
    LoadFigures found{.from = warm_up_, .to = offer_.seconds};
    found.unanswered = report.unanswered;
    found.repeated = offered.repeated;
    found.requests = latency.count() + report.unanswered;
    if (const std::size_t all = report.history.size() + offered.failed; all > 0)
      found.completed_percent = 100 * static_cast<double>(report.answered) / static_cast<double>(all);
    if (latency.count() == 0) return found;
    found.per_second = static_cast<double>(report.served) / report.seconds;
    found.latency_ms = {latency.mean() / 1e6, in_ms(0.5), in_ms(0.99)};
    found.is_overloaded = store::is_overloaded(report.history, static_cast<std::uint64_t>(warm_up_ * 1e9));
    return found;
  }

  const ProtocolTable& table_;
  Offer offer_;
  double warm_up_;
  double limit_;  // of the wait for properties; 0: there is none
  Completion completion_;
  RequestArrivals arrivals_;
  std::map<ProcessId, OpenRequests> open_;
  std::vector<TimedRequest> ends_;
  bool is_measured_ = false;
  bool has_time_left_ = true;
};

// A store's clients sort their samples between two steps, which would pass for a hang. So only an offer is contained.
LoadedRun run_offer(std::unique_ptr<LoadDriver> driver) {
  LoadedRun result;
  if (const std::optional<Failure> failure = contain([&] { result = driver->run(); }, driver->progress())) {
    result.run.ending = sim::Ending::kViolation;
    result.run.failure = failure->text;
    discard(driver, *failure);
  }
  return result;
}

// A store's load never ends by itself, so liveness means nothing there. Its states grow too large for invariants that
// nobody has asked for.
PropertySet judged_under_load(const Experiment& experiment, const LoadPlan& plan, const ProtocolFacts& facts) {
  PropertySet judged;
  for (std::size_t at = 0; at < facts.properties.size(); ++at) {
    const PropertyKind kind = facts.properties[at].kind;
    const bool is_judged = facts.invariants().contains(at)
                               ? !plan.repeats_real_run && (plan.offer || !samples_invariants(experiment))
                               : kind == PropertyKind::kAlways || (plan.offer && kind != PropertyKind::kSometimes);
    if (is_judged && is_wanted(experiment, facts.properties[at].name)) judged.insert(at);
  }
  return judged;
}

}  // namespace

LoadedRun run_under_load(const Experiment& store, const LoadSection& load, std::uint64_t seed,
                         const std::atomic<bool>& stop, double tolerance) {
  return run_load_plan(store, {load, has_timed_faults(store), tolerance}, seed, stop);
}

LoadedRun run_load_plan(const Experiment& store, const LoadPlan& plan, std::uint64_t seed,
                        const std::atomic<bool>& stop) {
  faults::ActsByStrategy acts;
  faults::MixedConfig<Erased> config = mixed_config<Erased>(store);
  config.acts = &acts;
  const ProtocolFacts& facts = config.honest.table().facts;
  sim::Options options = environment_of(store);
  options.seed = seed;
  options.stop = &stop;
  options.max_ticks = plan.last_tick;
  options.correct = LoadedStore::correct(config);
  options.judged = judged_under_load(store, plan, facts);
  options.inspections = inspections_of(store, process_count(config), true);
  if (!options.processing) options.processing.emplace();
  if (!store.document.contains(nlohmann::json::json_pointer("/processing/verify_once")))
    options.processing->verify_once = true;
  LoadedRun result = plan.offer ? run_offer(std::make_unique<OfferDriver>(store, config, options, plan))
                                : StoreDriver(store, config, options, plan).run();
  result.run.acts = std::move(acts);
  result.judged.bits = (result.judged | result.run.broken).bits & options.judged.bits;
  if (samples_invariants(store)) result.sampled = facts.invariants();
  return result;
}

}  // namespace parley::cli::hosts
