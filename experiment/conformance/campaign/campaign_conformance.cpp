#include "experiment/conformance/campaign/campaign_conformance.hpp"

#include <fmt/format.h>
#include <mutex>
#include <numeric>

#include "checker/campaign/instances.hpp"
#include "experiment/conformance/mapped_run.hpp"
#include "experiment/conformance/trace_conformance.hpp"
#include "experiment/engines/attack_summary.hpp"
#include "experiment/engines/instance.hpp"
#include "experiment/engines/read_traces.hpp"
#include "experiment/modules/hot_loops.hpp"

namespace parley::cli {
namespace {

using Faulty = faults::Mixed<Erased>;
using RunKind = conform::RunVerdict::Kind;

constexpr std::string_view kConformance = "conformance";

// Counters that follow those of the properties in Coverage::witnessed, so that threads and peers add them up in order.
enum ConformanceCounter : std::uint8_t { kConformingRuns, kRunsOutOfScope, kFirstTransition };

// Makes a run of the campaign again, recorded, and checks it.
class RunAudit {
 public:
  RunAudit(const faults::CampaignInstance& instance, const MappedModel& mapped)
      : mapped_(mapped),
        run_(instance.space, instance.config, instance.judged),
        config_(instance.config),
        coverage_(faults::empty_coverage(instance.space, instance.config.table().facts.properties)) {}

  conform::RunVerdict check(const faults::CampaignOptions& options, const faults::Lineage& lineage) {
    recording_ = {};
    is_violated_ = !run_.execute(options.seed, lineage, coverage_, &recording_).violated().empty();
    config_.set_plan(run_.mix().plan);
    MappedRun<Faulty> mapped(mapped_, config_, run_.correct());
    for (const world::Event<Faulty>& event : recording_.events) mapped.apply(event);
    return mapped.check(options.stop);
  }

  // Of the run checked last. It ends at the rejected step, unless it goes on to violate a property.
  faults::Finding finding(std::size_t rejected_step) const {
    faults::Finding found;
    found.property = kConformance;
    found.plan = config_.plan;
    found.recorded_events = recording_.events.size();
    found.events = is_violated_ ? found.recorded_events : std::min(found.recorded_events, rejected_step + 1);
    found.trace.protocol = config_.table().facts.name;
    found.trace.engine = "attack";
    world::World<Faulty> world(config_, run_.correct());
    for (std::uint32_t id = 0; id < world.size(); ++id)
      if (!world.correct().contains(ProcessId{id})) found.trace.faulty.push_back(id);
    for (world::Event<Faulty> event : std::span(recording_.events).first(found.events)) {
      if (event.kind == world::EventKind::kDeliver)
        event.message = world.sent(event.key.from)[event.key.sequence].message;
      const auto sent = static_cast<std::uint32_t>(world.sent(event.process).size());
      const Effects<Faulty>& effects = world.apply(event);
      found.trace.steps.push_back(
          world::describe_step<Faulty>(found.trace.steps.size(), event, world.local(event.process), effects, sent));
    }
    return found;
  }

 private:
  const MappedModel& mapped_;
  faults::CampaignRun<Erased> run_;
  faults::MixedConfig<Erased> config_;
  faults::Coverage coverage_;
  faults::Recording<Faulty> recording_;
  bool is_violated_ = false;
};

// What the threads of one campaign share.
struct AuditedCampaign {
  faults::CampaignOptions options;
  std::vector<faults::CampaignInstance> instances;
  const MappedModel* mapped = nullptr;
  std::mutex mutex = {};
  std::string unchecked = {};  // why one of the runs was neither accepted nor rejected

  std::size_t first_counter() const { return instances.front().config.table().facts.properties.size(); }
};

class AuditingRunner final : public faults::Runner {
 public:
  AuditingRunner(AuditedCampaign& campaign, faults::MakeRunner make_runner)
      : campaign_(campaign),
        inner_(faults::runner_of(campaign.options, campaign.instances, make_runner)),
        audits_(campaign.instances.size()) {}

  bool violates(std::uint64_t seed, const faults::Lineage& lineage, faults::Coverage& coverage) override {
    inner_->look_for_news(guide_);
    inner_->give_up_at(cutoff_);
    const auto completed = [&] { return coverage.runs - coverage.failed_runs - coverage.abandoned_runs; };
    const std::uint64_t before = completed();
    const bool is_violated = inner_->violates(seed, lineage, coverage);
    step_ = inner_->steps();
    faulty_steps_ = inner_->faulty_steps();
    news_ = inner_->news();
    features_ = inner_->features();
    return (completed() > before && is_rejected(lineage, coverage)) || is_violated;
  }

 private:
  bool is_rejected(const faults::Lineage& lineage, faults::Coverage& coverage) {
    const std::size_t instance = faults::instance_of(campaign_.options, lineage);
    std::unique_ptr<RunAudit>& audit = audits_[instance];
    if (audit == nullptr) audit = std::make_unique<RunAudit>(campaign_.instances[instance], *campaign_.mapped);
    const conform::RunVerdict verdict = audit->check(campaign_.options, lineage);
    const std::span counters = std::span(coverage.witnessed).subspan(campaign_.first_counter());
    counters[kConformingRuns] += verdict.kind == RunKind::kConforms ? 1 : 0;
    counters[kRunsOutOfScope] += verdict.kind == RunKind::kOutOfScope ? 1 : 0;
    for (std::size_t index = 0; index < verdict.taken.size(); ++index)
      counters[kFirstTransition + index] += verdict.taken[index];
    if (verdict.kind == RunKind::kOutOfScope || verdict.kind == RunKind::kUndecided) {
      const std::lock_guard lock(campaign_.mutex);
      campaign_.unchecked = std::max(campaign_.unchecked, verdict.reason);
    }
    return verdict.kind == RunKind::kRejected;
  }

  AuditedCampaign& campaign_;
  std::unique_ptr<faults::Runner> inner_;
  std::vector<std::unique_ptr<RunAudit>> audits_;  // by instance
};

// The finding has no property if the run violates one but conforms, or if a handler fails in it.
faults::Finding explain_rejection(const AuditedCampaign& campaign, const faults::Lineage& lineage) {
  const std::size_t instance = faults::instance_of(campaign.options, lineage);
  faults::Coverage coverage = faults::empty_coverage(campaign.instances[instance].space,
                                                     campaign.instances[instance].config.table().facts.properties);
  faults::runner_of(campaign.options, campaign.instances, nullptr)->violates(campaign.options.seed, lineage, coverage);
  if (coverage.failed_runs > 0) return {};
  RunAudit audit(campaign.instances[instance], *campaign.mapped);
  const conform::RunVerdict verdict = audit.check(campaign.options, lineage);
  if (verdict.kind != RunKind::kRejected) return {};
  faults::Finding finding = audit.finding(verdict.step);
  finding.run = lineage.back().stream;
  finding.instance = instance;
  finding.trace.seed = campaign.options.seed;
  return finding;
}

class ConformingAttack {
 public:
  ConformingAttack(const ProtocolModule& protocol, const MappedModel& mapped)
      : make_runner_(protocol.hot_loops == nullptr ? nullptr : protocol.hot_loops->make_runner), mapped_(mapped) {}

  // The first call is the campaign; later ones look for its finding among fewer processes.
  faults::CampaignResult run(const ErasedConfig& config, const faults::CampaignOptions& options) {
    AuditedCampaign campaign{options, faults::instances_of(options, config), &mapped_};
    const std::span<const PropertyInfo> properties = config.table().facts.properties;
    std::vector<PropertyInfo> counted(properties.begin(), properties.end());
    counted.resize(counted.size() + kFirstTransition + mapped_.model.transitions.size());
    faults::CampaignTarget target{campaign.instances.front().space, counted, {}, {}};
    target.make_runner = [&] { return std::make_unique<AuditingRunner>(campaign, make_runner_); };
    target.explain = [&](std::uint64_t, const faults::Lineage& lineage, faults::Cutoff&) {
      return explain_rejection(campaign, lineage);
    };
    faults::CampaignResult result = faults::run_campaign(options, target);
    if (counters_.empty()) {
      const std::span counters = std::span(result.coverage.witnessed).subspan(campaign.first_counter());
      counters_.assign(counters.begin(), counters.end());
      runs_ = result.runs;
      is_complete_ = !result.finding && !result.out_of_time;
      is_rejected_ = result.finding && result.finding->property == kConformance;
      unchecked_ = campaign.unchecked;
    }
    // The plain campaign makes the same runs, and shrinks a violation.
    if (result.finding && result.finding->property.empty()) return faults::run_campaign(options, config, make_runner_);
    return result;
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
  PropertyVerdict rejection_in(VerbResult& result) const {
    const KeptTrace& kept = result.traces.back();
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
    const bool holds = is_complete_ && has_moved && counters_[kConformingRuns] == runs_;
    return {std::string(kConformance), holds ? Verdict::kHolds : Verdict::kUnknown, seconds, note};
  }

  faults::MakeRunner make_runner_;
  const MappedModel& mapped_;
  std::vector<std::uint64_t> counters_;
  std::uint64_t runs_ = 0;
  bool is_complete_ = false;
  bool is_rejected_ = false;
  std::string unchecked_;
};

}  // namespace

VerbResult attack_with_conformance(const Experiment& experiment, const VerbOptions& verb, const MappedModel& mapped) {
  const ProtocolModule& protocol = loaded_module(experiment.protocol);
  ConformingAttack attack(protocol, mapped);
  VerbResult result = attack_with(experiment, verb, protocol.table->facts.properties,
                                  [&](const Experiment& instance, const faults::CampaignOptions& options) {
                                    return attack.run(honest_config<Erased>(instance), options);
                                  });
  attack.report(result);
  return result;
}

}  // namespace parley::cli
