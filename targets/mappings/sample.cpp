#include "targets/mappings/sample.hpp"

#include <mutex>

#include "checker/campaign/search/search.hpp"
#include "checker/campaign/shrink/finding.hpp"
#include "checker/campaign/shrink/record_trace.hpp"
#include "modules/instance.hpp"
#include "verbs/attack/attack_summary.hpp"

namespace parley::mappings {

CampaignSample::CampaignSample(Experiment experiment, const VerbOptions& verb, const verbs::AdaptCampaign& adapt)
    : experiment_(std::move(experiment)) {
  using faults::campaign::Route;
  faults::CampaignOptions options = verbs::attack_options(experiment_, verb);
  if (adapt) adapt(options);
  options.stop_at_first = false;
  options.planned_seconds = 0;  // the number of runs counts, not a workload's time limit
  instances_ = faults::instances_of(options, modules::honest_config<Erased>(experiment_));
  std::mutex mutex;
  const auto keep = [&](const Route& route, faults::Coverage&) {
    const std::lock_guard lock(mutex);
    routes_.push_back(route);
    return false;
  };
  const auto leave_unexplained = [](const Route&, faults::Cutoff&) { return faults::Finding{}; };
  campaign_ = faults::campaign::search(options, {instances_, leave_unexplained, keep});
  std::ranges::sort(routes_, {}, &Route::run);
}

faults::campaign::RecordedRun CampaignSample::record(std::size_t run) const {
  faults::campaign::RecordedRun recorded = record_route(instances_.front(), instances_.front().config, routes_[run]);
  if (!recorded.failure) return recorded;
  if (!recorded.is_abandoned) throw EnvironmentError("a handler fails only when its run is repeated");
  // A Byzantine process's own handler has failed. The steps before are a run like any other.
  recorded.log.recording.events.pop_back();
  recorded.log.items.resize(recorded.log.recording.events.size());
  return recorded;
}

void CampaignSample::for_each_event(std::size_t run, EventSink sink) const {
  mappings::for_each_event(experiment_, instances_.front().config, record(run), sink);
}

world::Trace CampaignSample::trace(std::size_t run) const {
  const faults::campaign::RecordedRun recorded = record(run);
  const ErasedConfig& config = instances_.front().config;
  faults::Finding finding;
  finding.plan = recorded.setup.plan;
  finding.trace = faults::record_trace<Erased>(config, {finding.plan, recorded.log.items, {}});
  finding.trace.seed = instances_.front().space.options.seed;
  finding.trace.coins = recorded.setup.coins;
  for (std::size_t at = 0; at < finding.trace.steps.size(); ++at)
    finding.trace.steps[at].tick = recorded.log.items[at].time / faults::campaign::kTick;
  return verbs::trace_of_finding(experiment_, config, std::move(finding));
}

std::optional<world::Trace> CampaignSample::counterexample() const {
  const faults::CampaignInstance& instance = instances_.front();
  for (std::size_t run = 0; campaign_.finding && run < size(); ++run) {
    const faults::campaign::RecordedRun recorded = record(run);
    if (recorded.ending.outcome.broken.empty()) continue;
    const faults::Case whole{recorded.setup.plan, recorded.log.items, {}, recorded.log.items.size()};
    std::optional<faults::Finding> finding = describe_case(instance, instance.config, recorded, whole);
    if (!finding) throw EnvironmentError("a run fails but passes when it is repeated: a handler is not deterministic");
    return verbs::trace_of_finding(experiment_, instance.config, *std::move(finding));
  }
  return std::nullopt;
}

}  // namespace parley::mappings
