// Planned faults that a run did not have. Unless a result names them, a fault-free run passes for a fault experiment.
#pragma once

#include <cstdint>
#include <map>

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "net/sim/run_result.hpp"

namespace parley::verbs {

// For simulated runs.
class MissedFaultTally {
 public:
  // `experiment` must outlive the tally.
  explicit MissedFaultTally(const Experiment& experiment);

  // `has_kills`: an entry of /deploy/kills has struck.
  void add(const sim::RunResult& run, bool has_kills = false);
  void report(VerbResult& result) const;

 private:
  const Experiment* experiment_;
  std::uint64_t runs_ = 0;
  std::uint64_t last_tick_ = 0;
  bool has_kills_ = false;
  bool has_departure_ = false;
  std::map<std::uint64_t, std::uint64_t> ended_before_;  // runs, by the first planned tick that they did not reach
  std::map<std::uint64_t, std::uint64_t> dormant_;       // runs, by the bit of a stop
  faults::ActsByStrategy acts_;
};

// For a recorded run: the faults that are planned by time, and those planned as strategies (faults/dormant.hpp).
void report_faults_missing_from(const Experiment& experiment, const world::Trace& trace, VerbResult& result);
void report_dormant_stops(const Experiment& experiment, const world::Trace& trace, std::uint64_t dormant,
                          VerbResult& result);

// For a cluster that carried out the plan for so many seconds, and killed so many processes. Adds the scope too, in
// which the strategies count if one `has_acted`.
void report_faults_missed_by_cluster(const Experiment& experiment, const world::Trace& trace, double seconds,
                                     VerbResult& result, std::uint32_t kills = 0, bool has_acted = false);
// `armed` are the entries of /deploy/kills that nothing triggered.
void report_armed_kills(const Experiment& experiment, const std::vector<std::size_t>& armed, VerbResult& result);

}  // namespace parley::verbs
