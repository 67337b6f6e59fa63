#include "deploy/simulated/loaded_simulation.hpp"

#include <deque>
#include <limits>
#include <map>
#include <memory>

#include "deploy/simulated/load_driver.hpp"
#include "deploy/simulated/offer_report.hpp"
#include "modules/instance.hpp"
#include "net/store/ask_due.hpp"
#include "net/store/load/load_signs.hpp"
#include "protocols/core/problems/log_output.hpp"
#include "support/contain.hpp"
#include "verbs/replay/before_crashes.hpp"
#include "verbs/simulate/runs.hpp"

namespace parley::deploy::hosts {
namespace {

constexpr double kNever = std::numeric_limits<double>::infinity();
// As on real nodes, a process that returns has its first exchanges before the run may end.
constexpr double kSecondsAfterRestart = 0.3;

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

// As the nodes of a real run take an offer (deploy/node/request_taker.hpp).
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

  // After a pause a real node may take the waiting requests first. That is the harder order: it then serves them
  // before any timer or message has told it that its lease is over.
  void wake(std::uint64_t now) override { submit_waiting(nanos_of(now)); }

 private:
  struct Taker {
    OpenRequests open;
    std::deque<std::uint64_t> waiting = {};  // the requests that became due while it was paused
  };

  // An end is known when its step is taken, and a busy process reaches it later.
  void observe(ProcessId self, const LoadedStore::Output& output, double time) override {
    const auto taker = takers_.find(self);
    if (taker == takers_.end() || is_measured_) return;
    for (const EndedRequest& ended : taker->second.open.observe(output))
      ends_[self].push_back({ended.number, static_cast<std::uint64_t>(time / 1e3), ended.has_failed});
  }

  void forget(ProcessId crashed, double now) override {
    takers_.erase(crashed);
    std::erase_if(ends_[crashed], [&](const TimedRequest& end) { return nanos(end) > now; });
  }

  static double nanos(const TimedRequest& end) { return 1e3 * static_cast<double>(end.micros); }

  // Returns when the next is due or a paused taker wakes.
  double offer_due_requests(double now) {
    double next = kNever;
    for (; arrivals_.next(); arrivals_.advance()) {
      const DueRequest& request = *arrivals_.next();
      if (const double due = 1e3 * static_cast<double>(request.micros); due > now) {
        next = due;
        break;
      }
      if (!simulation_.local(request.process).up) continue;
      takers_.try_emplace(request.process, OpenRequests(completion_, offer_.payload_bytes))
          .first->second.waiting.push_back(request.number);
    }
    return std::min(next, submit_waiting(now));
  }

  // Returns when the next paused taker wakes.
  double submit_waiting(double now) {
    double next = kNever;
    for (auto& [process, taker] : takers_) {
      if (taker.waiting.empty()) continue;
      if (const double awake = nanos_of(simulation_.awake_at(process)); awake > now) {
        next = std::min(next, awake);
        continue;
      }
      for (; !taker.waiting.empty(); taker.waiting.pop_front()) {
        taker.open.take(taker.waiting.front());
        // It may still be queued at a planned crash, behind timers and messages that are lost for the same reason.
        if (simulation_.processors().crashes_first(process, simulation_.awake_at(process))) continue;
        simulation_.submit(process, make_request(table_, taker.waiting.front(), offer_.payload_bytes));
      }
    }
    return next;
  }

  // When the last request ends or is given up, as far as that is known.
  double end_of_load() const {
    const double latest = 1e9 * (offer_.seconds + kOfferPatience);
    for (const auto& [process, taker] : takers_)
      if (!taker.open.empty() || !taker.waiting.empty()) return latest;
    double end = 1e9 * offer_.seconds;
    for (const auto& [process, ends] : ends_)
      if (!ends.empty()) end = std::max(end, nanos(ends.back()));
    return std::min(end, latest);
  }

  double ask(double now) override {
    if (!is_measured_) {
      const double next = offer_due_requests(now);
      if (arrivals_.next()) return next;
      if (const double end = end_of_load(); now + 1 < end) return std::min(next, end);  // a wake is rounded
      is_measured_ = true;
      if (limit_ > 0) limit_ = std::max(limit_, now + 1e9 * kSecondsToDecide);
    }
    has_time_left_ = now + 1 < limit_;
    may_relapse_ = may_relapse_ || has_settling(table_.facts.properties, simulation_.monitor().unfulfilled());
    const double recovered = last_fault() + 1e9 * kSecondsAfterRestart;
    awaits_faults_ = now + 1 < recovered && last_fault() > 0;
    return awaits_faults_ ? std::min(limit_, recovered) : limit_;
  }

  bool has_begun() const override { return true; }
  bool is_measured() const override { return is_measured_; }
  // As a real run does, so that a channel settles, and the properties about that are tested.
  bool awaits_properties() const override {
    return has_time_left_ && (may_relapse_ || awaits_faults_ || !simulation_.monitor().unfulfilled().empty());
  }

  LoadFigures figures() const override {
    std::vector<TimedRequest> all_ends;
    for (const auto& [process, ends] : ends_) all_ends.insert(all_ends.end(), ends.begin(), ends.end());
    const OfferReport offered = report_offer(offer_, warm_up_, all_ends);
    const store::LoadReport& report = offered.report;
    const store::Histogram& latency = report.latency;
    const auto in_ms = [&](double share) { return static_cast<double>(latency.quantile(share)) / 1e6; };
    LoadFigures found{.from = warm_up_, .to = offer_.seconds};
    found.unanswered = report.unanswered;
    found.repeated = offered.repeated;
    found.failed = offered.failed;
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
  std::map<ProcessId, Taker> takers_;
  std::map<ProcessId, std::vector<TimedRequest>> ends_;
  bool may_relapse_ = false;  // so the first moment at which all properties are fulfilled shows nothing
  bool awaits_faults_ = false;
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
                               ? !plan.repeats_real_run && (plan.offer || !verbs::samples_invariants(experiment))
                               : kind == PropertyKind::kAlways || (plan.offer && kind != PropertyKind::kSometimes);
    if (is_judged && modules::is_wanted(experiment, facts.properties[at].name)) judged.insert(at);
  }
  return judged;
}

// The plan as the monitor is told it: the crashes that were `seen`, and the others only if it `expects_all`.
faults::FaultPlan expected_faults(const Experiment& store, std::span<const faults::CrashFault> seen, bool expects_all) {
  faults::FaultPlan plan = store.faults;
  const bool awaits_restarts = verbs::hears_until_restart(modules::loaded_module(store.protocol).table->facts);
  std::erase_if(plan.crashes, [&](const faults::CrashFault& crash) {
    return std::ranges::contains(seen, crash.process, &faults::CrashFault::process) ? awaits_restarts : !expects_all;
  });
  if (!expects_all && !has_durable_churn(store)) plan.churned = {};
  for (const faults::CrashFault& crash : seen) {
    const auto is_alike = [&](const faults::CrashFault& known) {
      return known.process == crash.process && known.restart_at_tick.has_value() == crash.restart_at_tick.has_value();
    };
    if (std::ranges::none_of(plan.crashes, is_alike)) plan.crashes.push_back(crash);
    plan.churned.erase(crash.process);
  }
  return plan;
}

LoadedRun run_expecting(faults::FaultPlan expected, const Experiment& store, const LoadPlan& plan, std::uint64_t seed,
                        const std::atomic<bool>& stop) {
  faults::ActsByStrategy acts;
  faults::MixedConfig<Erased> config = modules::mixed_config<Erased>(store);
  config.acts = &acts;
  config.set_plan(std::move(expected));
  const ProtocolFacts& facts = config.honest.table().facts;
  sim::Options options = verbs::environment_of(store);
  options.seed = seed;
  options.stop = &stop;
  options.max_ticks = sim::kNoLimit;
  options.correct = LoadedStore::correct(config);
  options.judged = judged_under_load(store, plan, facts);
  options.inspections = verbs::inspections_of(store, process_count(config), true);
  if (!options.processing) options.processing.emplace();
  if (!store.document.contains(nlohmann::json::json_pointer("/processing/verify_once")))
    options.processing->verify_once = true;
  LoadedRun result = plan.offer ? run_offer(std::make_unique<OfferDriver>(store, config, options, plan))
                                : StoreDriver(store, config, options, plan).run();
  result.run.acts = std::move(acts);
  result.judged.bits = (result.judged | result.run.broken).bits & options.judged.bits;
  if (verbs::samples_invariants(store)) result.sampled = facts.invariants();
  return result;
}

}  // namespace

bool has_settling(std::span<const PropertyInfo> properties, PropertySet some) {
  for (std::size_t at = 0; at < properties.size(); ++at)
    if (some.contains(at) && properties[at].kind == PropertyKind::kEventuallyAlways) return true;
  return false;
}

LoadedRun run_under_load(const Experiment& store, const experiment::LoadSection& load, std::uint64_t seed,
                         const std::atomic<bool>& stop, double tolerance) {
  return run_load_plan(store, {load, has_timed_faults(store), tolerance}, seed, stop);
}

bool has_durable_churn(const Experiment& experiment) {
  return experiment.churn && experiment.churn->downtime && verbs::find_protocol(experiment).has_durable;
}

// A monitor may ignore a process that crashes (verbs/replay/before_crashes.hpp). So the run first trusts
// everybody, and begins again whenever a trusted process crashes, or one restarts that is heard only until then.
// Only its monitor differs each time.
LoadedRun run_load_plan(const Experiment& store, const LoadPlan& plan, std::uint64_t seed,
                        const std::atomic<bool>& stop) {
  const bool judges_until_crashes = !plan.repeats_real_run;
  const std::span<const PropertyInfo> properties = verbs::find_protocol(store).properties;
  PropertySet tested_earlier;  // of safety, by processes that were still correct
  LoadPlan pass = plan;
  for (std::vector<faults::CrashFault> seen;;) {
    ProcessSet crashed;
    for (const faults::CrashFault& crash : seen) crashed.insert(crash.process);
    const bool expects_all = !judges_until_crashes || crashed.size() >= verbs::kJudgedCrashes;
    const faults::FaultPlan expected = expected_faults(store, seen, expects_all);
    LoadedRun result = run_expecting(expected, store, pass, seed, stop);
    pass.lasts_until = result.ended_at;
    const bool is_whole = result.surprises.empty();
    const auto is_broken = [&] { return (result.run.broken.bits & result.judged.bits) != 0; };
    const std::vector<faults::CrashFault> surprises = result.surprises;
    if (result.surprised_at && is_broken()) {  // the monitor has heard that last moment with a wrong idea of it
      LoadPlan shorter = pass;
      shorter.ends_before = *result.surprised_at;
      result = run_expecting(expected, store, shorter, seed, stop);
    }
    if (!is_whole && is_broken()) result.run.ending = sim::Ending::kViolation;
    if (is_whole || result.run.ending == sim::Ending::kViolation || stop) {
      const std::size_t churned = has_durable_churn(store) ? 0 : expected.churned.size();
      for (const faults::CrashFault& crash : expected.crashes) crashed.insert(crash.process);
      if (judges_until_crashes && expects_all) result.crashed = crashed.size() + churned;
      result.run.tested = result.run.tested | tested_earlier;
      return result;
    }
    for (std::size_t at = 0; at < properties.size(); ++at)
      if (properties[at].kind == PropertyKind::kAlways && result.run.tested.contains(at)) tested_earlier.insert(at);
    seen.append_range(surprises);
  }
}

}  // namespace parley::deploy::hosts
