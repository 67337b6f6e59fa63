// Declares the engines of a registry entry; their own headers define them.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "modules/loaded.hpp"
#include "net/store/has_sessions.hpp"
#include "verbs/core/kill_outputs.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/project.hpp"
#include "verbs/simulate/memory.hpp"
#include "verbs/simulate/precision.hpp"

namespace parley::verbs {

template <Process P>
VerbResult simulate(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
VerbResult explore(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
std::unique_ptr<explore::Walk> walk(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
VerbResult attack(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
VerbResult replay(const Experiment& experiment, const world::Trace& trace);
template <Process P>
void complete(const Experiment& experiment, world::Trace& trace, std::size_t most_bytes);
template <Process P>
concretize::Schedule concretize_run(const Experiment& experiment, std::uint32_t faulty, const concretize::ModelRun& run,
                                    const concretize::Limits& limits);

// The verbs of a module, bound to the generic engines.
ProtocolEntry entry_of(const modules::ProtocolModule& described);

}  // namespace parley::verbs
