// Tries every cut of a step that the fault model has (net/world/crash.hpp).
#pragma once

#include <cstdint>

#include "checker/explore/options.hpp"
#include "net/world/event.hpp"
#include "net/world/step.hpp"

namespace parley::explore {

// Clients crash only between steps: their outputs are the history that monitors check.
template <Process P>
bool may_cut_step(const typename P::Config& config, const ExploreOptions& options, ProcessId self,
                  world::EventKind kind) {
  return options.crashes > 0 && options.cuts_steps && kind != world::EventKind::kCrash && self.value < config.n &&
         !options.byzantine.contains(self);
}

// For each combination of a handler's choices, calls `step` once without a cut and then with each cut. `step` runs that
// handler once through `stepper`. REQUIRES: the handler returns.
template <Process P, class Step>
void try_cuts(world::Stepper<P>& stepper, const Step& step, bool is_first_step = false, bool only_at_writes = true) {
  Choices choices;
  std::vector<world::CrashPoint> points;
  try {
    do {
      stepper.cut_by([&](std::span<const world::CrashPoint> all) {
        points.assign(all.begin(), all.end());
        return world::Cut{};
      });
      step(world::Cut{}, choices);
      const auto try_cut = [&](const world::Cut& cut) {
        stepper.cut_at(cut);
        step(cut, choices);
      };
      if (!only_at_writes) world::for_each_cut(points, is_first_step, try_cut);
      for (std::uint32_t write = 1; only_at_writes && world::find_point(points, write) != nullptr; ++write)
        try_cut(write);
    } while (choices.next_combination());
  } catch (...) {
    stepper.cut_at({});
    throw;
  }
  stepper.cut_at({});
}

}  // namespace parley::explore
