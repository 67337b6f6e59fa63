#include "verbs/conform/first_order/shrink_rejection.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include "checker/campaign/shrink/record_trace.hpp"
#include "checker/campaign/shrink/run_shrinker.hpp"
#include "verbs/conform/first_order/mapped_run.hpp"

namespace parley::verbs {
namespace {

using Attacked = faults::Mixed<Erased>;
using AttackedEvents = std::span<const world::Event<Attacked>>;

// The shrinker bounds its work in plain steps. One that is also mapped and checked counts as this many.
constexpr std::uint64_t kCheckedStepCost = 50;

// The reason without its elements, which change as a run shrinks: the transition and its guard remain.
std::string rule_of(std::string reason) {
  std::erase_if(reason, [](unsigned char c) { return std::isalpha(c) == 0; });
  return reason;
}

// Names each delivered message by its content, so that it is found again when earlier events are left out.
std::vector<faults::Item> items_by_content(const faults::MixedConfig<Erased>& config, AttackedEvents events) {
  world::World<Attacked> world(config, Attacked::correct(config));
  std::vector<faults::Item> items;
  for (const world::Event<Attacked>& event : events) {
    faults::Item& item = items.emplace_back(faults::item_of(event));
    if (event.kind == world::EventKind::kDeliver) {
      const auto& payload = world.sent(event.key.from)[event.key.sequence];
      item.message.content = hash64(payload.message);
      item.variety = static_cast<std::uint32_t>(payload.message.index());
      item.again = payload.delivered.contains(event.process);
    }
    world.apply(event);
  }
  return items;
}

std::optional<std::size_t> events_until_broken(const faults::MixedConfig<Erased>& config, AttackedEvents events,
                                               PropertySet wanted) {
  world::World<Attacked> world(config, Attacked::correct(config));
  world::InvariantWatch<Attacked> watch(config, wanted);
  for (std::size_t at = 0; at < events.size(); ++at) {
    Choices choices(events[at].choices);
    watch.apply(world, events[at], choices);
    if ((wanted.bits & ~(world.monitor().broken() | watch.broken()).bits) == 0) return at + 1;
  }
  return std::nullopt;
}

std::optional<std::size_t> step_rejected_for(const std::string& reason, const MappedModel& mapped,
                                             const faults::MixedConfig<Erased>& config, AttackedEvents events,
                                             const std::atomic<bool>* stop) try {
  MappedRun<Attacked> run(mapped, config, Attacked::correct(config));
  for (const world::Event<Attacked>& event : events) run.apply(event);
  const conform::RunVerdict verdict = run.check(stop);
  if (verdict.kind != conform::RunVerdict::Kind::kRejected || rule_of(verdict.reason) != rule_of(reason))
    return std::nullopt;
  return verdict.step;
} catch (const InputError&) {
  return std::nullopt;  // a mapping may set a symbol in a step that the candidate lacks
}

}  // namespace

faults::Case shrink_rejection(const RejectedRun& run, const MappedModel& mapped,
                              const faults::CampaignInstance& instance, const faults::CampaignOptions& options,
                              faults::Cutoff& cutoff) {
  faults::campaign::RecordedRun recorded;
  if (run.recorded != nullptr) {
    recorded = *run.recorded;
    recorded.log.items.resize(run.events.size());
  } else {
    recorded.setup.plan = run.plan;
    recorded.log.items = items_by_content(faults::MixedConfig<Erased>(instance.config, run.plan), run.events);
  }
  // Only the whole run shows that a liveness property stays unfulfilled.
  if (run.outcome.broken.empty() && !run.outcome.unfulfilled.empty())
    return {run.plan, recorded.log.items, {}, run.events.size()};
  const faults::Goal goal;
  faults::campaign::RunShrinker shrinker(instance.config, instance.space, recorded, goal, options.shrink_budget,
                                         &cutoff);
  shrinker.limit_steps(faults::ShrinkerCore::kMostSteps / kCheckedStepCost);
  shrinker.judge = [&](const faults::FaultPlan& plan,
                       const faults::campaign::RunLog& log) -> std::optional<std::size_t> {
    const faults::MixedConfig<Erased> config(instance.config, plan);
    const AttackedEvents events = log.recording.events;
    const std::optional<std::size_t> broken = events_until_broken(config, events, run.outcome.broken);
    if (!broken) return std::nullopt;
    const std::optional<std::size_t> step = step_rejected_for(run.reason, mapped, config, events, options.stop);
    if (!step) return std::nullopt;
    // The model's sorts consist of what the whole run mentions, so the prefix is checked again.
    const std::size_t needed = std::max(*step + 1, *broken);
    const bool suffices =
        needed < events.size() && step_rejected_for(run.reason, mapped, config, events.first(needed), options.stop);
    return suffices ? needed : events.size();
  };
  return shrinker.least();
}

}  // namespace parley::verbs
