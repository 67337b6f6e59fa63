// The verb `replay`: a trace carried out again in the world of the engine it came from.
#pragma once

#include <chrono>
#include <optional>

#include "checker/history/clients.hpp"
#include "modules/instance.hpp"
#include "modules/probes.hpp"
#include "net/world/complete.hpp"
#include "net/world/replay.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/replay_summary.hpp"

namespace parley::verbs {

// Fills in what terse steps leave out, at most so many bytes of it.
template <Process P>
void complete(const Experiment& experiment, world::Trace& trace, std::size_t most_bytes) {
  if (world::is_of_protocol_alone(trace))
    return world::complete<P>(trace, modules::honest_config<P>(experiment), most_bytes);
  world::complete<faults::Mixed<P>>(trace, modules::mixed_config<P>(experiment), most_bytes);
}

// With what the clients saw; nothing where there are no such clients, or one of them is faulty.
template <Process P>
Replayed replay_in(const world::Trace& trace, const typename P::Config& config) {
  Replayed replayed{world::replay<P>(trace, config), std::nullopt};
  if (replayed.found.failure) return replayed;
  if constexpr (history::HasRegisterClients<P>) replayed.history = history::client_history<P>(trace, config);
  if constexpr (ErasedProcess<P>) {
    if (problems::is_log_output(*config.table().values[value_slot::kOutput].type))
      replayed.history = history::client_history<P>(trace, config);
  }
  return replayed;
}

template <Process P>
VerbResult replay(const Experiment& experiment, const world::Trace& trace) {
  const auto begin = std::chrono::steady_clock::now();
  faults::MixedConfig<P> mixed = modules::mixed_config<P>(experiment);
  if constexpr (ErasedProcess<P>) {
    // Campaigns find failures in the build that checks bounds.
    if (faults::Probe* probe = trace.failure ? modules::probe_of(experiment.protocol).probe : nullptr)
      mixed.honest.protocol = &probe->lease()->table();
  }
  const Replayed replayed = world::is_of_protocol_alone(trace) ? replay_in<P>(trace, mixed.honest)
                                                               : replay_in<faults::Mixed<P>>(trace, mixed);
  return summarise(experiment, facts_of<P>(mixed.honest).properties, trace, replayed, begin);
}

}  // namespace parley::verbs
