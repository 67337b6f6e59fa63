// The faults of a run in real time that begin and end: a function of the seed alone, so that a rerun has the same.
#pragma once

#include "targets/foreign/workloads/settings.hpp"

namespace parley::foreign {

using Microseconds = std::uint64_t;

inline Microseconds microseconds_of(double seconds) {
  return static_cast<Microseconds>(seconds * 1e6);
}

enum class FaultKind : std::uint8_t { kPartition, kPause, kKill, kDelay, kTwins };

struct FaultEvent {
  Microseconds at = 0;  // since the first request
  FaultKind kind = FaultKind::kPartition;
  bool begins = false;
  ProcessId node = {};                   // kPause, kKill, kDelay
  ProcessSet side = {};                  // kPartition: one side; kTwins: the peers of the second copy
  std::vector<std::uint32_t> ring = {};  // kPartition, in place of `side`: all nodes; each hears only the nearest

  // Whether this partition cuts the link between two nodes.
  bool separates(ProcessId a, ProcessId b) const;
};

// In order of time. Faults of one kind do not overlap, and all end by the time limit.
std::vector<FaultEvent> plan_faults(const Instance& instance, Rng rng);

std::string describe(const FaultEvent& event, const Roster& roster = {});

}  // namespace parley::foreign
