// Checks a protocol's run against a first-order model: executes the transitions that a refinement mapping recorded
// (recorded_run.hpp), and finds the first that the model does not allow. Transitions are compiled to guards and updates
// (executable_model.hpp), whose formulas run as nested loops (query.hpp) over sparse relations (structure.hpp).
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/conform/first_order/recorded_run.hpp"

namespace parley::conform {

struct RunVerdict {
  enum class Kind : std::uint8_t { kConforms, kRejected, kOutOfScope, kUndecided };

  Kind kind = Kind::kConforms;
  std::size_t step = 0;  // of the trace, unless the run conforms
  std::string reason = {};
  std::vector<std::uint64_t> taken = {};  // by transition
};

// A run that breaks an axiom is out of scope. `stop` may be null. Throws InputError if the mapping leaves an immutable
// function undefined.
RunVerdict check_run(const ExecutableModel& model, const RecordedRun& run, const std::atomic<bool>* stop);

}  // namespace parley::conform
