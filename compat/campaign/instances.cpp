#include "compat/campaign/instances.hpp"

#include "checker/campaign/probe/probe.hpp"
#include "support/contain.hpp"

namespace parley::faults {
namespace {

// A probed run is slower. The first ones all are, so that shallow memory errors meet a bounds check.
bool is_probed(const Lineage& lineage) {
  constexpr std::uint64_t kFirstRuns = 512;
  return lineage.back().stream < kFirstRuns || lineage.back().stream % 3 == 0;
}

// The parts of a value with one element in each list. The depth is bounded because types may contain themselves.
std::uint64_t parts_of(const reflect::Type& type, std::uint32_t depth = 16) {
  std::uint64_t parts = 1;
  if (depth == 0) return parts;
  for (const reflect::Type* part : type.parts) parts += parts_of(*part, parts > 1000 ? 0 : depth - 1);
  return parts;
}

// Strategies are not instrumented. They walk and copy messages, so their work is estimated from the message type.
std::uint64_t branches_per_byzantine_step(const ErasedConfig& config) {
  constexpr std::uint64_t kBranchesPerPart = 4;
  return kBranchesPerPart * std::min<std::uint64_t>(1000, parts_of(*config.table().values[value_slot::kMessage].type));
}

class InstanceRunner final : public Runner {
 public:
  InstanceRunner(const CampaignOptions& options, const std::vector<CampaignInstance>& instances, MakeRunner make_runner)
      : options_(options),
        instances_(instances),
        make_runner_(make_runner),
        probe_(options.probe == nullptr ? nullptr : options.probe->lease()),
        runners_(2 * instances.size()),
        strategy_branches_(branches_per_byzantine_step(instances.front().config)) {}

  bool violates(std::uint64_t seed, const Lineage& lineage, Coverage& coverage) override {
    const bool probes = probe_ != nullptr && is_probed(lineage);
    if (probes && !std::exchange(is_warm_, true)) warm_up(seed, coverage);
    std::unique_ptr<Runner>& runner = runner_for(instance_of(options_, lineage), probes);
    runner->look_for_news(probe_ == nullptr || lineage.back().stream % 8 == 0 ? guide_ : nullptr);
    runner->give_up_at(cutoff_);
    delivered_ = coverage.delivered_kinds;
    const std::uint64_t steps = coverage.steps;
    const std::uint64_t byzantine_steps = coverage.byzantine_steps;
    bool violated = false;
    const std::optional<Failure> failure =
        contain([&] { violated = runner->violates(seed, lineage, coverage); }, runner->steps());
    step_ = runner->steps();
    faulty_steps_ = runner->faulty_steps();
    news_ = runner->news();
    sightings_ = runner->sightings();
    collect_features(coverage, coverage.steps - steps, probes);
    if (probes) coverage.branches_taken += strategy_branches_ * (coverage.byzantine_steps - byzantine_steps);
    if (!failure) return violated;
    // A Byzantine process may stop at any time, also because its own lies confused its handlers.
    violated = !runner->is_in_a_liars_step();
    runner->count_run(coverage);
    ++(violated ? coverage.failed_runs : coverage.abandoned_runs);
    discard(runner, *failure);
    return violated;
  }

 private:
  // Local statics are initialised once in each copy of the probe. No run that counts may be credited with that.
  void warm_up(std::uint64_t seed, Coverage ignored) { violates(seed, {{0, 0}}, ignored); }

  std::unique_ptr<Runner>& runner_for(std::size_t index, bool probes) {
    std::unique_ptr<Runner>& runner = runners_[2 * index + (probes ? 1 : 0)];
    if (runner != nullptr) return runner;
    const CampaignInstance& instance = instances_[index];
    ErasedConfig config = instance.config;
    if (probes) config.protocol = &probe_->table();
    if (!probes && make_runner_ != nullptr) return runner = make_runner_(instance.space, config, instance.judged);
    return runner = std::make_unique<CampaignRun<Erased>>(instance.space, config, instance.judged);
  }

  // Counters 0 .. kinds-1 are deliveries; the probe's branches follow.
  void collect_features(Coverage& coverage, std::uint64_t steps, bool probed) {
    features_.clear();
    // A long run must not look new by its length alone, or the guide would spend its effort on the slowest runs.
    const std::uint64_t length = options_.adaptive ? 1 + steps / instances_.front().space.max_steps() : 1;
    const auto add = [&](std::size_t counter, std::uint64_t times) {
      const std::uint32_t feature = Guide::feature_of(counter, std::max<std::uint64_t>(1, times / length));
      if (guide_ != nullptr && guide_->is_rare(feature)) features_.push_back(feature);
    };
    for (std::size_t kind = 0; kind < delivered_.size(); ++kind)
      if (const std::uint64_t times = coverage.delivered_kinds[kind] - delivered_[kind]; times > 0) add(kind, times);
    if (!probed) return;
    coverage.probed_steps += steps;
    probe_->drain([&](std::uint32_t branch, std::uint64_t times) {
      coverage.branches_taken += times;
      add(delivered_.size() + branch, times);
    });
  }

  const CampaignOptions& options_;
  const std::vector<CampaignInstance>& instances_;
  MakeRunner make_runner_;
  std::shared_ptr<ProbeCopy> probe_;
  std::vector<std::unique_ptr<Runner>> runners_;
  std::uint64_t strategy_branches_;
  bool is_warm_ = false;
  std::vector<std::uint64_t> delivered_;  // before this run
};

}  // namespace

std::size_t instance_of(const CampaignOptions& options, const Lineage& lineage) {
  constexpr std::uint64_t kInstanceSalt = 0x636f6e666967;
  Rng rng = Rng::stream(options.seed ^ kInstanceSalt, lineage.front().stream);
  return draw_instance(options, rng);
}

std::unique_ptr<Runner> runner_of(const CampaignOptions& options, const std::vector<CampaignInstance>& instances,
                                  MakeRunner make_runner) {
  return std::make_unique<InstanceRunner>(options, instances, make_runner);
}

}  // namespace parley::faults
