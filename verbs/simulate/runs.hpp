// The runs of the verb `simulate`: independent and seeded, spread over threads, judged and summed in order of their
// number, so that the result is a function of the seed alone.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "net/sim/options.hpp"
#include "net/sim/run_result.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// An instance of a protocol that can be run.
struct Runnable {
  std::span<const PropertyInfo> properties;
  std::uint32_t processes = 0;
  ProcessSet correct;
  std::function<sim::RunResult(const sim::Options&)> run;  // thread-safe
  PropertySet invariants = {};
  std::vector<std::uint64_t> trusted_until = {};  // as in sim::Options
  std::function<void(world::Trace&, std::uint64_t)> cut_before = {};  // a run's trace, at one of those ticks
};

// The experiment's network, costs and timed faults.
sim::Options environment_of(const Experiment& experiment);

// Invariants that the document names are checked at every step, others at a sample.
bool samples_invariants(const Experiment& experiment);
// For sim::Options.
std::uint64_t inspections_of(const Experiment& experiment, std::uint32_t processes, bool is_first);

VerbResult make_runs(const Experiment& experiment, const VerbOptions& verb, const Runnable& runnable);

}  // namespace parley::verbs
