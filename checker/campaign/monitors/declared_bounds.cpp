#include "checker/campaign/monitors/declared_bounds.hpp"

namespace parley::faults::campaign {
namespace {

// Each part is cut to a length that no run reaches.
std::optional<Time> length_of_bound(const std::optional<TimeBound>& bound, Time delay) {
  constexpr Time kMost = 4 * kLastTime;
  if (!bound) return std::nullopt;
  return std::min(bound->ticks.count, kMost / kTick) * kTick + std::min(bound->delays.count, kMost / delay) * delay;
}

}  // namespace

ProgressBounds bounds_of(const PropertyInfo& property, const CampaignOptions& options) {
  if (!is_liveness(property.kind)) return {};
  const auto found = options.bounds.find(property.name);
  if (found == options.bounds.end()) return property.bounds;
  const auto& [within, again_within] = found->second;
  return {within ? within : property.bounds.within, again_within ? again_within : property.bounds.again_within};
}

DeclaredBounds::DeclaredBounds(const Execution& run, PropertySet judged, Time delay) : healed_at_(run.world.now) {
  const std::span<const PropertyInfo> properties = run.config().table().facts.properties;
  for (std::size_t index = 0; index < properties.size(); ++index) {
    const auto [within, again_within] = bounds_of(properties[index], run.space().options);
    if (!judged.contains(index) || (!within && !again_within)) continue;
    watches_.push_back(
        {index, length_of_bound(within, delay), length_of_bound(again_within, delay), healed_at_, healed_at_});
    if (within) bounded_.insert(index);
    if (again_within) recurring_.insert(index);
  }
}

PropertySet DeclaredBounds::shorter_than(Time wait) const {
  PropertySet shorter;
  for (const Watch& watch : watches_)
    if (watch.within.value_or(kNever) < wait) shorter.insert(watch.property);
  return shorter;
}

MissedBound DeclaredBounds::within(std::size_t property) const {
  const Watch& watch = *std::ranges::find(watches_, property, &Watch::property);
  return {MissedBound::Kind::kWithin, watch.within.value_or(0) / kTick, property};
}

void DeclaredBounds::note(Time now, PropertySet opened, PropertySet tested) {
  for (Watch& watch : watches_) {
    if (opened.contains(watch.property)) watch.opened_at = now;
    if (tested.contains(watch.property)) watch.tested_at = now;
  }
}

std::optional<MissedBound> DeclaredBounds::missed_before(Time next, PropertySet open, Execution& run) const {
  for (const Watch& watch : watches_) {
    if (watch.within && open.contains(watch.property) && watch.opened_at + *watch.within < next) {
      // Overlapping operations keep a property unfulfilled however fast each is, so each gets the bound for itself.
      const bool has_late_operation = run.world.clients.waiting_since() + *watch.within / kTick < next / kTick;
      if (!run.world.clients.has_answers() || has_late_operation ||
          baseline_of(run).beside_operations.contains(watch.property))
        return within(watch.property);
    }
    // Recovery from the faults may take longer than later steps do.
    const bool has_recovered = healed_at_ + watch.within.value_or(0) < next;
    if (watch.again_within && has_recovered && watch.tested_at + *watch.again_within < next)
      return MissedBound{MissedBound::Kind::kAgainWithin, *watch.again_within / kTick, watch.property};
  }
  return std::nullopt;
}

}  // namespace parley::faults::campaign
