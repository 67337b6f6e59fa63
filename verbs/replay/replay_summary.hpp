// What the verb `replay` says of a trace that was carried out again.
#pragma once

#include <chrono>
#include <optional>
#include <span>

#include "checker/history/registers.hpp"
#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "net/world/replay.hpp"
#include "net/world/trace.hpp"

namespace parley::verbs {

struct Replayed {
  world::ReplayResult found;
  std::optional<history::RegisterHistory> history;  // of the clients, judged apart from what servers say of their logs
};

VerbResult summarise(const Experiment& experiment, std::span<const PropertyInfo> properties, const world::Trace& trace,
                     const Replayed& replayed, std::chrono::steady_clock::time_point begin);

// Keeps the trace of a real run, which then records the safety property that the result has found violated.
void keep_real_run(std::string name, world::Trace trace, std::span<const PropertyInfo> properties, VerbResult& result);

}  // namespace parley::verbs
