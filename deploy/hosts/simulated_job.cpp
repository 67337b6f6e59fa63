// A point of a `load` sweep with load/simulated, and what its figures can be trusted for.
#include <fmt/format.h>

#include "deploy/cluster/judge.hpp"
#include "deploy/hosts/bottleneck.hpp"
#include "deploy/hosts/job.hpp"
#include "deploy/simulated/loaded_simulation.hpp"
#include "deploy/simulated/offer_report.hpp"
#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "modules/instance.hpp"
#include "modules/parameters_in_effect.hpp"
#include "verbs/core/missed_faults.hpp"
#include "verbs/replay/before_crashes.hpp"

namespace parley::deploy::hosts {
namespace {

Utilisation utilisation_of(const Experiment& store, const LoadedRun& run) {
  Utilisation used{{},
                   {run.cpu_share, "a server"},
                   {},
                   {run.disk_share, "a log"},
                   run.bytes_per_second,
                   run.figures.has_spare_capacity};
  used.has_sessions = is_store(store);
  used.has_unlimited_links = !store.network.bandwidth;
  used.batch = binding_batch_limit(store);
  used.answers_per_round = run.figures.per_second * run.figures.quickest_ms / 1000;
  if (const auto& limit = store.network.bandwidth; limit && limit->in_bytes && !limit->each_link) {
    const double seconds = static_cast<double>(limit->ticks * store.deploy.tick_ms) / 1000;
    // Bytes count when they are queued, so they can exceed what the link carries.
    used.link = {std::min(1.0, run.bytes_per_second * seconds / static_cast<double>(limit->messages)),
                 "the link of a server"};
  }
  return used;
}

// A batch limit can look binding and not be, as where all servers propose at once. A simulation can try a higher one.
nlohmann::json tested_bottleneck(const Job& job, Utilisation used, const LoadFigures& found,
                                 const std::atomic<bool>& stop) {
  constexpr double kLeastGain = 0.1;
  nlohmann::json named = name_bottleneck(used);
  if (named.at("kind") != "batch") return named;
  Experiment roomier = job.experiment();
  roomier.document["parameters"][used.batch->parameter] = 2 * used.batch->requests;
  experiment::LoadSection load = *job.load;
  load.rate *= 2;
  load.max_steps /= 4;
  const double gain = run_under_load(roomier, load, job.seed, stop).figures.per_second / found.per_second - 1;
  named["evidence"] = fmt::format("{}; twice that serves {:.0f}% more", named.value("evidence", ""), 100 * gain);
  used.batch.reset();
  return gain >= kLeastGain ? named : name_bottleneck(used);
}

void add_simulated_figures(const LoadFigures& found, VerbResult& result) {
  result.metrics = {{"operations", static_cast<double>(found.requests - found.unanswered)},
                    {"unanswered", static_cast<double>(found.unanswered)},
                    {"turned_away", static_cast<double>(found.turned_away)},
                    {"steady", found.is_steady ? 1 : 0}};
  if (found.completed_percent) result.metrics["completed_percent"] = *found.completed_percent;
  if (!found.has_answers()) return;
  result.metrics.insert({{"latency_ms_mean", found.latency_ms.mean},
                         {"latency_ms_p50", found.latency_ms.p50},
                         {"latency_ms_p99", found.latency_ms.p99},
                         {"uncertainty_percent", 100 * found.uncertainty},
                         {"measured_seconds", found.to - found.from}});
}

std::string why_not_steady(const Experiment& store, const LoadFigures& found) {
  if (found.unanswered > 0)
    return fmt::format("{} requests have no answer, and count with the time that they had waited", found.unanswered);
  if (found.is_overloaded)
    return fmt::format(
        "overloaded, so the latencies depend on the run's length, and leave out {} requests that were never sent",
        found.turned_away);
  if (has_timed_faults(store))
    return fmt::format("faults are planned, so the figures are those of {:.3f} to {:.3f} s; --runs shows how they vary",
                       found.from, found.to);
  return fmt::format(
      "after {:.3g} simulated seconds the figures are uncertain by {:.0f}% or more; raise load/max_steps", found.to,
      100 * found.uncertainty);
}

PropertyVerdict judged_verdict(const Experiment& store, const LoadedRun& loaded, std::size_t at) {
  const PropertyInfo& property = verbs::find_protocol(store).properties[at];
  PropertyVerdict found{std::string(property.name), Verdict::kHolds, 0, "simulated"};
  if (loaded.sampled.contains(at)) found.note += ", at sampled steps";
  if (loaded.run.broken.contains(at)) {
    found.verdict = Verdict::kViolated;
  } else if (property.kind != PropertyKind::kAlways && loaded.run.unfulfilled.contains(at)) {
    found.verdict = Verdict::kUnknown;
    found.note = "simulated: not within the time";
  }
  experiment::require_evidence(property, loaded.run.tested.contains(at), found);
  return found;
}

void add_property_verdicts(const Experiment& store, const LoadedRun& loaded, VerbResult& result) {
  const auto properties = verbs::find_protocol(store).properties;
  for (std::size_t at = 0; at < properties.size(); ++at)
    if (loaded.judged.contains(at)) {
      result.verdicts.push_back(judged_verdict(store, loaded, at));
    } else if (store.document.contains("properties") && modules::is_wanted(store, properties[at].name)) {
      result.verdicts.push_back(
          {std::string(properties[at].name), Verdict::kUnknown, 0, "a simulated load cannot test it"});
    }
}

void add_limits(const Experiment& store, const LoadedRun& loaded, VerbResult& result) {
  world::Scope scope;
  scope.limit("invariants", (loaded.judged.bits & loaded.sampled.bits) != 0,
              "invariants at only some steps, unless `properties` names them");
  scope.limit("churn", has_durable_churn(store), verbs::kChurnedAreNotCorrect);
  scope.limit("queued", (store.processing || store.crypto) && !is_store(store), verbs::kOutputsSkipQueue);
  scope.limit("joins", !store.joins.empty(), "what is sent to a process before it joins is lost; real links keep it");
  scope.limit("settling", has_settling(verbs::find_protocol(store).properties, loaded.judged),
              "\"eventually always\" is checked only at the end of a run");
  if (!scope.limits.empty()) experiment::add_scope(scope, result);
  verbs::name_unjudged(loaded.crashed, result);
  verbs::name_never_correct(store, true, result);
}

// A store's clients open their sessions first, so a fault may be over before anything is measured.
void note_early_faults(const Experiment& store, const LoadedRun& loaded, VerbResult& result) {
  const LoadFigures& found = loaded.figures;
  FinishedRun planned{.files = {}, .seconds = found.to, .faults = loaded.kills, .has_generators = is_store(store)};
  const auto add = [&](const char* kind, ProcessId process, Ticks tick) {
    const double seconds = seconds_at(store, tick.count);
    if (seconds <= found.to) planned.faults.push_back({kind, process.value, seconds});
  };
  for (const faults::CrashFault& crash : store.faults.crashes) add("crash", crash.process, crash.at_tick);
  for (const faults::PauseFault& pause : store.faults.pauses) add("pause", pause.process, pause.from_tick);
  Experiment shaped = store;  // a simulation always has the faults of links
  shaped.deploy.shape = true;
  note_unmeasured_faults(shaped, planned, found.from, found.to - found.from, result);
}

void add_simulated_verdicts(const Experiment& store, const LoadedRun& loaded, VerbResult& result) {
  add_property_verdicts(store, loaded, result);
  if (!loaded.run.failure.empty())
    result.verdicts.push_back(
        {std::string(kHandlersReturn.name), Verdict::kViolated, 0, "simulated: the handler " + loaded.run.failure});
  verbs::MissedFaultTally missed(store);
  missed.add(loaded.run, !loaded.kills.empty());
  missed.report(result);
  if (loaded.run.ending == sim::Ending::kViolation) return;
  if (!loaded.figures.has_answers() || loaded.figures.unanswered > 0)
    result.verdicts.push_back({"answers", Verdict::kUnknown, 0,
                               is_store(store) ? "the simulated store stalled; check its timeouts"
                                               : "some requests, or all, were never done"});
  for (const std::string& output : loaded.missed_kills)
    experiment::add_missed_faults(
        {fmt::format("the kill planned after {} did not happen before the run ended", output)}, result);
  if (loaded.has_idle_kill) experiment::add_missed_faults({"a kill did not happen, as its process was down"}, result);
  if (loaded.has_missed_restart)
    experiment::add_missed_faults({"the restart after a kill did not happen before the run ended"}, result);
  if ((!loaded.missed_kills.empty() || loaded.has_missed_restart) && !is_store(store))  // as on real nodes
    result.verdicts.push_back(
        {"cluster", Verdict::kUnknown, 0, "simulated: a planned kill or restart was still to come"});
}

void add_caveats(const Experiment& store, const LoadedRun& run, const Utilisation& used, VerbResult& result) {
  const LoadFigures& found = run.figures;
  const auto note = [&](bool applies, const std::string& text) {
    if (applies) result.lines.push_back("note: " + text);
  };
  note(!store.processing, "without `processing`, this cannot predict a run that CPUs or disks limit");
  note(used.link.share >= kFullShare,
       "this cannot predict a full link: with TCP, expect less throughput and a higher 99th percentile");
  note((store.churn || !store.deploy.kills.empty()) && run.cpu_share >= kFullShare,
       "this cannot predict kills or churn of a busy server, whose queued requests take effect; plan faults/crashes");
  note(!found.is_overloaded && run.cpu_share < kFullShare && 100 * found.without_session > found.requests,
       fmt::format("{} of {} requests waited for a free session, which counts as latency; raise --sessions",
                   found.without_session, found.requests));
  note(is_store(store) && found.in_store_p99_ms > 1000 * modules::retry_seconds(store) &&
           std::max(run.cpu_share, used.link.share) >= kFullShare,
       "clients repeat requests into a busy server, so it serves less than it could; raise parameters/retry_ticks");
}

}  // namespace

void check_simulated(const Experiment& store) {
  const auto require_server = [&](ProcessId process, const char* place) {
    if (process.value >= store.n)
      throw InputError(store.file.string(), place, "expected servers only: the clients generate the load");
  };
  for (const faults::ByzantineFault& fault : store.faults.byzantine) require_server(fault.process, "/faults/byzantine");
  for (const sim::Join& join : store.joins) require_server(join.process, "/joins");
  if (store.churn) store.churn->processes.for_each([&](ProcessId process) { require_server(process, "/churn"); });
}

VerbResult simulate_job(const Job& job, const std::atomic<bool>& stop) {
  const Experiment& store = job.experiment();
  const Clock::time_point begin = Clock::now();
  const LoadPlan plan{.load = *job.load, .has_fixed_length = has_timed_faults(store), .offer = job.offer};
  const LoadedRun run = run_load_plan(store, plan, job.seed, stop);
  const LoadFigures& found = run.figures;
  VerbResult result = verbs::empty_result("load", store.file, job.seed);
  add_simulated_figures(found, result);
  add_simulated_verdicts(store, run, result);
  add_limits(store, run, result);
  result.seconds = std::chrono::duration<double>(Clock::now() - begin).count();
  const nlohmann::json none = nlohmann::json::array();
  result.details["run"] = {{"seconds", found.to}, {"faults", none}, {"nodes", none}, {"timeline", none}};
  if (run.run.ending == sim::Ending::kViolation && !found.has_answers()) return result;  // it has measured nothing
  result.metrics["operations_per_second"] = found.per_second;
  result.metrics["overloaded"] = job.load->rate > 0 && (found.is_overloaded || !found.has_answers()) ? 1 : 0;
  if (job.offer) add_failed(found.failed, result);
  if (!found.has_answers()) return result;
  if (has_timed_faults(store)) note_early_faults(store, run, result);
  if (job.offer) {  // it lasts as long as a real run, and seeks no steady state
    for (const char* name : {"steady", "uncertainty_percent"}) result.metrics.erase(name);
    add_repeated(found.repeated, result);
    note_short_warm_up(*job.offer, job.load->warm_up, result);
    if (found.is_overloaded) result.lines.emplace_back("overloaded, so the latencies depend on the run's length");
  }
  if (!found.is_steady && !job.offer) result.lines.push_back("no steady state: " + why_not_steady(store, found));
  const Utilisation used = utilisation_of(store, run);
  add_caveats(store, run, used, result);
  if (found.is_overloaded || job.load->rate <= 0)
    result.details["run"]["bottleneck"] = tested_bottleneck(job, used, found, stop);
  return result;
}

void add_simulated_load(const Job& job, const FinishedRun& run, const HostDistances& distances,
                        const std::atomic<bool>& stop, VerbResult& result) try {
  const std::optional<Experiment> same = as_it_ran(job.experiment(), run, distances);
  if (!same || stop || !result.metrics.contains("latency_ms_p50")) return;
  if (!job.offer) check_simulated(*same);
  const LoadPlan plan{.load = *job.load, .has_fixed_length = true, .repeats_real_run = true, .offer = job.offer};
  const LoadedRun simulated = run_load_plan(*same, plan, job.seed, stop);
  const LoadFigures& found = simulated.figures;
  if (found.has_answers()) {
    result.metrics["simulated_operations_per_second"] = found.per_second;
    result.metrics["simulated_latency_ms_p50"] = found.latency_ms.p50;
    result.metrics["simulated_latency_ms_p99"] = found.latency_ms.p99;
    if (found.completed_percent) result.metrics["simulated_completed_percent"] = *found.completed_percent;
    VerbResult notes;
    note_early_faults(*same, simulated, notes);
    if (!notes.lines.empty())
      result.lines.push_back(fmt::format(
          "note: the simulation beside this run measured from {:.3f} to {:.3f} s, and so leaves out a fault",
          found.from, found.to));
  } else if (simulated.is_given_up) {
    result.lines.emplace_back("note: no simulation beside this run, as it needs more steps than load/max_steps");
  } else if (simulated.run.ending == sim::Ending::kViolation) {
    result.lines.emplace_back("warning: the simulation of this run violates a property; see load/simulated");
  } else if (!stop) {
    result.lines.emplace_back("note: the simulation of this run answered no request");
  }
} catch (const InputError& error) {  // a real run may have faults that the simulator refuses, and its figures stand
  result.lines.push_back(fmt::format("note: no simulation beside this run: {}", error.what()));
}

}  // namespace parley::deploy::hosts
