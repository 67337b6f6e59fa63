#include "checker/campaign/shrink/unshrunk.hpp"

#include "checker/campaign/shrink/finding.hpp"
#include "checker/campaign/shrink/record_trace.hpp"

namespace parley::faults::campaign {

void report_unshrunk(const CampaignOptions& options, const CampaignInstance& instance, const ErasedConfig& config,
                     const RecordedRun& recorded) {
  const RunLog& log = recorded.log;
  const bool is_stall = !recorded.failure && recorded.ending.outcome.broken.empty();
  const std::size_t steps = log.items.size() - (is_stall ? log.recording.surplus : 0);
  if (!options.watcher.found || (steps > kMostUnshrunkSteps && !options.runs_programs)) return;
  Case whole{recorded.setup.plan, log.items, {}, is_stall ? log.recording.healthy_from : steps};
  whole.items.resize(steps);
  whole.is_endless = is_stall && !recorded.ending.is_quiet;
  if (std::optional<Finding> finding = describe_case(instance, config, recorded, whole))
    options.watcher.found(*finding);
}

Finding beginning_of(const CampaignInstance& instance, const Route& route) {
  constexpr std::size_t kHealthySteps = 500;
  std::size_t steps = 0;
  std::size_t waited = 0;  // only in the healthy phase is anything awaited
  Cutoff cutoff([&] {
    waited += waited > 0 || !cutoff.long_awaited.empty() ? Cutoff::kAskEvery : 0;
    return (steps += Cutoff::kAskEvery) > kMostUnshrunkSteps || waited > kHealthySteps + Cutoff::kAskEvery;
  });
  RecordedRun recorded = record_route(instance, instance.config, route, &cutoff);
  std::vector<Item>& items = recorded.log.items;
  if (recorded.failure) items.pop_back();
  items.resize(std::min<std::size_t>(items.size(), recorded.log.recording.healthy_from + kHealthySteps));
  Finding example;
  example.run = route.run;
  example.instance = route.instance;
  example.plan = recorded.setup.plan;
  example.trace = record_trace<Erased>(instance.config, {example.plan, items, {}, items.size()});
  example.trace.seed = instance.space.options.seed;
  if (fault_model_of(instance.space).timed)
    for (std::size_t at = 0; at < items.size(); ++at) example.trace.steps[at].tick = items[at].time / kTick;
  return example;
}

}  // namespace parley::faults::campaign
