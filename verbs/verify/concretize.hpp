// A counterexample of `verify`, carried out by the protocol that the model belongs to.
#pragma once

#include <cstdint>

#include "checker/concretize/steered_world.hpp"
#include "modules/instance.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/project.hpp"
#include "verbs/verify/concretize_attempts.hpp"

namespace parley::verbs {

// Throws InputError when the experiment is no instance, NotApplicable when the adversary has too many messages.
template <Process P>
concretize::Schedule concretize_run(const Experiment& experiment, std::uint32_t faulty, const concretize::ModelRun& run,
                                    const concretize::Limits& limits) {
  const typename P::Config config = modules::honest_config<P>(experiment);
  const auto attempt = [&](const ProcessSet& liars, const concretize::Limits& within) {
    ProcessSet correct = ProcessSet::first(process_count(config));
    liars.for_each([&](ProcessId id) { correct.erase(id); });
    concretize::SteeredWorld<P> world(config, correct, experiment.explore.values, &ModelMap<P>::projections);
    concretize::Schedule schedule{concretize::concretize(run, world, within), {}};
    if (schedule.outcome.found) schedule.trace.steps = world.steps();
    return schedule;
  };
  return concretize_by_attempts(experiment, config.n, faulty, limits, attempt);
}

}  // namespace parley::verbs
