#include "verbs/conform/first_order/campaign_conformance.hpp"

#include <fmt/format.h>
#include <mutex>
#include <numeric>
#include <set>

#include "checker/campaign/run_campaign.hpp"
#include "checker/campaign/search/search.hpp"
#include "checker/campaign/shrink/record_trace.hpp"
#include "checker/campaign/shrink/unshrunk.hpp"
#include "modules/hot_loops.hpp"
#include "modules/instance.hpp"
#include "verbs/attack/attack_summary.hpp"
#include "verbs/conform/first_order/mapped_run.hpp"
#include "verbs/conform/first_order/shrink_rejection.hpp"
#include "verbs/conform/first_order/trace_conformance.hpp"
#include "verbs/core/partial_enums.hpp"
#include "verbs/core/untestable.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::verbs {
namespace {

using Faulty = faults::Mixed<Erased>;
using faults::campaign::Route;
using RunKind = conform::RunVerdict::Kind;

constexpr std::string_view kConformance = "conformance";

// Counters that follow those of the properties in Coverage::witnessed, so that threads and peers add them up in order.
enum ConformanceCounter : std::uint8_t { kConformingRuns, kRunsOutOfScope, kFirstTransition };

// Makes a run of the campaign again, recorded, and checks it.
struct RunAudit {
  RunAudit(const faults::CampaignInstance& instance, const MappedModel& model, const Route& route)
      : recorded(faults::campaign::record_route(instance, instance.config, route)) {
    if (recorded.failure && !recorded.is_abandoned) {
      verdict = {RunKind::kUndecided, 0, "a handler " + recorded.failure->text};
      return;
    }
    // If a Byzantine process's own handler has failed, the steps before are a run like any other.
    if (recorded.failure) recorded.log.recording.events.pop_back();
    const faults::MixedConfig<Erased> config(instance.config, recorded.setup.plan);
    MappedRun<Faulty> mapped(model, config, Faulty::correct(config));
    for (const world::Event<Faulty>& event : recorded.log.recording.events) mapped.apply(event);
    verdict = mapped.check(instance.space.options.stop);
  }

  faults::campaign::RecordedRun recorded;
  conform::RunVerdict verdict;
};

// What the threads of one campaign share.
struct AuditedCampaign {
  faults::CampaignOptions options;
  std::vector<faults::CampaignInstance> instances;
  const MappedModel* mapped = nullptr;
  std::mutex mutex = {};
  std::string unchecked = {};  // why one of the runs was neither accepted nor rejected
  bool is_harmful = false;     // the rejected run also violates a property

  std::size_t first_counter() const { return instances.front().config.table().facts.properties.size(); }
};

bool rejects_run(AuditedCampaign& campaign, const Route& route, faults::Coverage& coverage) {
  const conform::RunVerdict verdict = RunAudit(campaign.instances[route.instance], *campaign.mapped, route).verdict;
  const std::span counters = std::span(coverage.witnessed).subspan(campaign.first_counter());
  counters[kConformingRuns] += verdict.kind == RunKind::kConforms ? 1 : 0;
  counters[kRunsOutOfScope] += verdict.kind == RunKind::kOutOfScope ? 1 : 0;
  for (std::size_t index = 0; index < verdict.taken.size(); ++index)
    counters[kFirstTransition + index] += verdict.taken[index];
  if (verdict.kind == RunKind::kOutOfScope || verdict.kind == RunKind::kUndecided) {
    const std::lock_guard lock(campaign.mutex);
    campaign.unchecked = std::max(campaign.unchecked, verdict.reason);
  }
  return verdict.kind == RunKind::kRejected;
}

// The finding has no property if the run violates one but conforms, or if a handler fails in it.
faults::Finding explain_rejection(AuditedCampaign& campaign, const Route& route, faults::Cutoff& cutoff) {
  const std::size_t instance = route.instance;
  if (route.has_failed) return {};
  const RunAudit audit(campaign.instances[instance], *campaign.mapped, route);
  if (audit.verdict.kind != RunKind::kRejected) return {};
  const RejectedRun run{audit.recorded.setup.plan, audit.recorded.log.recording.events, audit.recorded.ending.outcome,
                        audit.verdict.reason, &audit.recorded};
  const auto finding_of = [&](const faults::Case& shown) {
    faults::Finding finding;
    finding.property = kConformance;
    finding.plan = shown.plan;
    finding.recorded_events = run.events.size();
    finding.events = shown.items.size();
    finding.trace = faults::record_trace<Erased>(campaign.instances[instance].config, shown);
    finding.run = route.run;
    finding.instance = instance;
    finding.trace.seed = campaign.options.seed;
    return finding;
  };
  if (campaign.options.watcher.found && run.events.size() <= faults::campaign::kMostUnshrunkSteps) {
    faults::Case whole{audit.recorded.setup.plan, audit.recorded.log.items, {}, run.events.size()};
    whole.items.resize(run.events.size());
    faults::Finding unshrunk = finding_of(whole);
    campaign.options.watcher.found(unshrunk);
  }
  campaign.is_harmful = !run.outcome.violated().empty();
  return finding_of(shrink_rejection(run, *campaign.mapped, campaign.instances[instance], campaign.options, cutoff));
}

// The models keep what is durable, so folders are lost only if nothing else is asked for.
faults::CampaignOptions without_lost_folders(faults::CampaignOptions options, const ErasedConfig& config) {
  if (config.table().lose_folder == nullptr) return options;
  const faults::SwarmSpace space = faults::swarm_space<Erased>(options, config);
  if (!space.strategies.empty()) options.strategies.clear();
  for (const std::size_t index : space.strategies) options.strategies.emplace_back(faults::strategy_names()[index]);
  return options;
}

class ConformingAttack {
 public:
  explicit ConformingAttack(const MappedModel& mapped) : mapped_(mapped) {}

  // The first call is the campaign; later ones look for its finding among fewer processes.
  faults::CampaignResult run(const ErasedConfig& config, const faults::CampaignOptions& options) {
    // Those judge no property, so their trace would not show the violation that is reported.
    if (is_harmful_) return {};
    Audit audit = search(config, options);
    if (audit.result.finding && !audit.is_rejected()) seek_rejection(config, options, audit);
    faults::CampaignResult& result = audit.result;
    if (counters_.empty()) {
      const std::span counters = std::span(result.coverage.witnessed).subspan(config.table().facts.properties.size());
      counters_.assign(counters.begin(), counters.end());
      runs_ = result.runs;
      is_complete_ = !result.finding && !result.out_of_time;
      is_rejected_ = audit.is_rejected();
      is_harmful_ = audit.is_harmful;
      unchecked_ = audit.unchecked;
    }
    // The plain campaign makes the same runs, and shrinks a violation.
    if (result.finding && result.finding->property.empty()) return faults::run_campaign(options, config);
    return std::move(result);
  }

  void report(VerbResult& result) const {
    result.metrics["conforming_runs"] = static_cast<double>(counters_[kConformingRuns]);
    result.metrics["out_of_scope_runs"] = static_cast<double>(counters_[kRunsOutOfScope]);
    for (std::size_t index = 0; index < mapped_.model.transitions.size(); ++index)
      result.metrics["taken_" + mapped_.model.model.transitions[index].name] =
          static_cast<double>(counters_[kFirstTransition + index]);
    result.verdicts.push_back(is_rejected_ ? rejection_in(result) : summary(result.seconds));
  }

 private:
  struct Audit {
    faults::CampaignResult result;
    bool is_harmful = false;
    std::string unchecked;

    bool is_rejected() const { return result.finding && result.finding->property == kConformance; }
  };

  Audit search(const ErasedConfig& config, const faults::CampaignOptions& options) const {
    AuditedCampaign campaign{options, faults::instances_of(options, config), &mapped_};
    const faults::campaign::SearchTarget target{
        campaign.instances,
        [&](const Route& route, faults::Cutoff& cutoff) { return explain_rejection(campaign, route, cutoff); },
        [&](const Route& route, faults::Coverage& coverage) { return rejects_run(campaign, route, coverage); },
        kFirstTransition + mapped_.model.transitions.size()};
    faults::CampaignResult result = faults::campaign::search(options, target);
    return {std::move(result), campaign.is_harmful, campaign.unchecked};
  }

  // An invariant may break before any step leaves the model. A short search without invariants may find such a step.
  void seek_rejection(const ErasedConfig& config, faults::CampaignOptions options, Audit& audit) const {
    const ProtocolFacts& facts = config.table().facts;
    const std::vector<std::uint64_t>& violations = audit.result.coverage.violations;
    const PropertySet judged = faults::judged_properties(facts.properties, std::exchange(options.properties, {}));
    for (std::size_t index = 0; index < facts.first_invariant; ++index) {
      if (violations[index] > 0) return;
      if (judged.contains(index)) options.properties.emplace_back(facts.properties[index].name);
    }
    if (options.properties.empty() || audit.result.coverage.failed_runs > 0) return;
    if (options.effort > 0 || options.planned_seconds > 0) options.effort = 1;
    Audit further = search(config, options);
    if (!further.is_rejected()) return;
    for (std::size_t index = facts.first_invariant; index < facts.properties.size(); ++index)
      further.result.coverage.violations[index] = violations[index];
    audit = std::move(further);
  }

  PropertyVerdict rejection_in(VerbResult& result) const {
    const experiment::KeptTrace& kept = result.traces.back();
    const VerbResult again = conform_to_first_order(experiment_of(kept.trace, kept.name), kept.trace, mapped_, nullptr);
    check(again.verdicts.front().verdict == Verdict::kViolated, "a rejected run conforms when it is replayed");
    result.metrics["first_rejected_step"] = again.metrics.at("first_rejected_step");
    return again.verdicts.front();
  }

  PropertyVerdict summary(double seconds) const {
    std::string note = fmt::format("{} of {} runs conform", counters_[kConformingRuns], runs_);
    if (counters_[kRunsOutOfScope] > 0) note += fmt::format(", {} are out of scope", counters_[kRunsOutOfScope]);
    if (!unchecked_.empty()) note += ": " + unchecked_;
    const bool has_moved = std::accumulate(counters_.begin() + kFirstTransition, counters_.end(), std::uint64_t{0}) > 0;
    if (!has_moved) note += "; none has a transition of the model";
    const bool conforms = has_moved && counters_[kConformingRuns] == runs_;
    if (conforms && !is_complete_)
      return experiment::unknown_verdict(std::string(kConformance), experiment::VerdictReason::kCutShort, note,
                                         seconds);
    return {std::string(kConformance), conforms ? Verdict::kHolds : Verdict::kUnknown, seconds, note};
  }

  const MappedModel& mapped_;
  std::vector<std::uint64_t> counters_;
  std::uint64_t runs_ = 0;
  bool is_complete_ = false;
  bool is_rejected_ = false;
  bool is_harmful_ = false;
  std::string unchecked_;
};

}  // namespace

VerbResult attack_with_conformance(const Experiment& experiment, const VerbOptions& verb, const MappedModel& mapped) {
  const modules::ProtocolModule& protocol = modules::loaded_module(experiment.protocol);
  ConformingAttack attack(mapped);
  const auto run = [&](const Experiment& instance, const faults::CampaignOptions& options) {
    const ErasedConfig config = modules::honest_config<Erased>(instance);
    return attack.run(config, without_lost_folders(options, config));
  };
  std::set<std::string> exclusions;
  const auto is_in_scope = [&](const ErasedConfig& config) {
    const std::optional<std::string> reason =
        MappedRun<Erased>(mapped, config, ProcessSet::first(process_count(config))).exclusion();
    if (reason) exclusions.insert(*reason);
    return !reason;
  };
  VerbResult result = attack_with(experiment, verb, protocol.table->facts.properties, run, {}, is_in_scope);
  for (const std::string& reason : exclusions)
    result.lines.push_back("not drawn, because the model leaves them out: configurations in which " + reason);
  attack.report(result);
  return without_untestable(experiment.attacked(),
                            require_whole_enums(experiment, AdversaryOf::kAttack, std::move(result)));
}

}  // namespace parley::verbs
