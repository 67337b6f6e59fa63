// Watches whether the `eventually always` properties stay fulfilled in a healthy phase (docs/progress.md). A property
// relapses when a step makes it unfulfilled again. It has settled once it has been fulfilled for a given number of
// steps, and for much longer than before any relapse.
#pragma once

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

PropertySet eventually_always_among(std::span<const PropertyInfo> properties, PropertySet set);

// That number of steps for run number `number` of a campaign. Half as many runs get twice as many steps.
std::uint64_t calm_steps_of_run(std::uint64_t unit, std::uint64_t number);
// The most that any of the first `runs` runs gets.
std::uint64_t most_calm_steps(std::uint64_t unit, std::uint64_t runs = UINT64_MAX);

class Settling {
 public:
  Settling(const Execution& run, PropertySet judged, std::uint64_t calm_steps);

  bool empty() const { return watches_.empty(); }
  // After each step with an output.
  void observe(const Execution& run);

  PropertySet unsettled(const Snapshot& world) const { return calm_for_less(world, calm_steps_); }
  // Those of them that have relapsed, and not yet outlasted their earlier calm.
  PropertySet flapping(const Snapshot& world) const { return calm_for_less(world, 0); }
  // Those that have relapsed since the last call, and at least `times` times in all.
  PropertySet take_relapsed(std::uint64_t times);
  // The calm steps with which another run would see the same relapses.
  std::uint64_t revealing_steps() const;
  // The length of the log just after one of the first relapses. REQUIRES: the property is watched.
  std::size_t shown_events(std::size_t property) const;

 private:
  struct Watch {
    std::size_t property = 0;
    std::uint32_t changed_at = 0;  // the step
    std::uint64_t needed_calm = 0;
    std::uint64_t relapses = 0;
    std::size_t shown_events = 0;
  };

  PropertySet calm_for_less(const Snapshot& world, std::uint64_t least) const;

  std::vector<Watch> watches_;
  std::uint64_t calm_steps_;
  PropertySet open_;
  PropertySet relapsed_;
};

}  // namespace parley::faults::campaign
