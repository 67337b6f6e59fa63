// Re-executes a trace for what its file does not hold: outputs as values, the honest counterpart of each faulty step,
// and the states that break an invariant.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "experiment/experiment.hpp"
#include "explain/explanation.hpp"
#include "protocols/core/erased.hpp"

namespace parley::explain {

struct Emitted {
  std::size_t step = 0;
  ProcessId process;
  Erased::Output output;

  std::string text() const;
};

struct BrokenInvariant {
  std::size_t step = 0;
  std::vector<std::uint32_t> peers = {};  // whose states are needed too; none of them can be left out
  std::string durable = {};               // if the invariant reads it
  std::size_t property = 0;
  std::vector<std::pair<std::size_t, std::string>> signatures = {};  // that conflict, with their steps
};

struct Rerun {
  const ProtocolFacts* facts = nullptr;
  std::optional<std::size_t> property;  // its index
  std::uint32_t servers = 0;
  ProcessSet correct;
  std::function<ErasedProblem(const ProcessSet&)> new_monitor;

  bool is_complete = false;  // every step could be executed
  std::vector<Emitted> outputs;
  std::vector<Emitted> faulty_outputs;  // which no monitor sees
  std::vector<Tampering> tamperings;
  std::optional<BrokenInvariant> invariant;      // the property if it is one, else the first that the run breaks
  std::vector<std::vector<std::string>> timers;  // armed at the end, by process
  std::shared_ptr<traces::TypedValues> typed;
};

// Leaves out the failing step of a trace. Throws InputError.
Rerun rerun_trace(const Experiment& experiment, const world::Trace& trace, const std::string& property);

}  // namespace parley::explain
