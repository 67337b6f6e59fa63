// `attack` and `replay` for nodes that own their clocks. Such a run cannot be repeated exactly, so both rerun its seed
// and report how often the finding recurs. run.hpp makes one run, in which router.hpp carries the messages and
// nemesis.hpp draws the faults.
#pragma once

#include "support/error.hpp"
#include "targets/foreign/figures/record.hpp"
#include "targets/foreign/protocol.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/driver/route.hpp"

namespace parley::foreign {

// The program has asked for virtual time.
class WantsExtension : public EnvironmentError {
 public:
  WantsExtension()
      : EnvironmentError("the trace was recorded in real time, but the program uses the deterministic extension") {}
};

// Runs are made one at a time, because they go by the clock. The arguments must outlive it, and it its routes.
class RealTimeRoute {
 public:
  RealTimeRoute(const Experiment& experiment, const Program& program, std::uint32_t reruns,
                const std::atomic<bool>& stop);

  // Their runs throw WantsExtension.
  driver::Route beginning_with(std::uint64_t seed);
  driver::Route repeating(std::uint64_t seed);
  // Adds the scope, and what else follows from the sums of a campaign.
  void conclude(VerbResult& result) const;

  RunRecord last;

 private:
  driver::Batch run(const Experiment& experiment, std::uint64_t seed);
  driver::Example example_of(driver::Cause cause, VerbResult found) const;

  const Experiment& experiment_;
  Instance instance_;
  const Program& program_;
  std::uint32_t reruns_;
  const std::atomic<bool>& stop_;
};

VerbResult rerun_trace(const Experiment& experiment, const world::Trace& trace, const Program& program,
                       std::uint32_t reruns, const std::atomic<bool>& stop);

}  // namespace parley::foreign
