// The crashes and restarts of processes that come and go, drawn one ahead for each process: memory is one entry a
// process, however long the run.
#pragma once

#include <cstdint>
#include <vector>

#include "net/sim/agenda.hpp"
#include "net/sim/options.hpp"

namespace parley::sim {

class ChurnClock {
 public:
  static constexpr std::uint64_t kNever = kNoLimit;

  // A process that joins lives from then on. `churn` must outlive the clock.
  ChurnClock(const Churn& churn, const std::vector<Join>& joins, Rng rng);

  std::uint64_t next_tick() const { return heap_.empty() ? kNever : heap_.front().tick; }

  // Of one tick in order of processes. REQUIRES: next_tick() != kNever.
  Agenda::Plan take();

  // From now on nobody leaves, and those that are down still return.
  void end_departures();
  bool awaits_return() const;

 private:
  void push_crash(ProcessId process, std::uint64_t alive_at);
  void push(const Agenda::Plan& plan);

  const Churn* churn_;
  Rng rng_;
  std::vector<Agenda::Plan> heap_;
  bool has_departures_ = true;
};

}  // namespace parley::sim
