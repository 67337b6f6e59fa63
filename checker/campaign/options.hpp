// What a campaign may do. The rest, the seed of each run draws: who is faulty, how, and in which schedule.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "faults/plan.hpp"
#include "protocols/core/property.hpp"

namespace parley {
struct ErasedConfig;
}
namespace parley::explore {
class Peers;
}

namespace parley::faults {

class Probe;

// Another configuration of the same protocol.
struct Variant {
  std::shared_ptr<const ErasedConfig> config;
  std::uint32_t faulty = 0;
  bool is_drawn = false;
  // Given: the faulty processes craft messages, whatever the fault model, and only these properties must survive.
  std::optional<PropertySet> hostile = {};
};

// Faults of the network during the first phase. Without `loss` what does not get through is only held back until the
// network heals, as reliable channels do; with it, it is gone.
struct NetworkFaults {
  bool withholding = true;  // single messages and partitions
  bool loss = false;
  bool duplication = false;
  bool reordering = true;  // within a link
};

struct CampaignOptions {
  std::uint64_t seed = 1;
  std::uint64_t runs = 10'000;
  std::uint32_t threads = 1;

  std::uint32_t faulty = 0;                 // at most so many faulty processes in a run
  std::vector<ProcessId> faulty_processes;  // who can be faulty; empty: any of 0 .. n-1
  std::optional<FaultPlan> plan;            // given: runs draw schedules only
  std::vector<std::string> strategies;      // names of Byzantine strategies to draw from; empty: all
  std::uint32_t restarts = 0;               // crashes with restart a run, of correct processes with durable state
  NetworkFaults network;

  // Conditions that a part of the runs have, each for itself (scenes.hpp). They change what a seed draws.
  bool scenes = false;        // who hears whom changes whenever nothing is left to deliver
  bool narrow_links = false;  // that carry one message at a time
  bool clock_drift = false;   // clocks that run at half to twice their speed

  // Not 0: all scenarios of so many scenes with one pair of twins, in place of drawn runs (twins_scenarios.hpp).
  std::uint32_t twins_scenes = 0;

  bool guided = true;  // runs that reach rare code or new abstract states are built upon (guide.hpp)

  std::vector<std::string> properties;  // judged ones, by name; empty: all
  std::uint32_t max_steps = 0;          // of the first phase; 0: by the number of processes
  std::uint32_t healthy_steps = 0;      // of the second; 0: by the number of processes
  bool stop_at_first = true;            // otherwise all runs are made, and the first violation is reported
  std::uint32_t shrink_budget = 4000;   // candidates tried; 0: no shrinking
  // A campaign cut short is no longer a function of its seed alone.
  const std::atomic<bool>* stop = nullptr;  // polled before and within runs and while shrinking; must outlive it
  double max_seconds = 0;                   // 0: none

  // Budgets beside `runs`; 0: none. A campaign that uses one up is complete.
  double effort = 0;  // see effort.hpp
  double planned_seconds = 0;
  std::vector<Variant> variants = {};  // they share the runs; drawn ones come late, hostile ones last
  bool ends_when_served = false;       // a long workload is left unfinished once every client makes progress
  Probe* probe = nullptr;              // measures the handlers' coverage
  explore::Peers* peers = nullptr;     // share the runs, and all get the same result
  // Some runs have ambushes (ambush.hpp), some are longer, and most end their first phase once all work is done.
  bool adaptive = false;
  std::uint64_t shrink_steps = 0;  // of all candidates together; 0: ShrinkerCore::kMostSteps
  // In some runs, up to this many of the processes from n on are faulty too. They do not count towards `faulty`.
  std::uint32_t faulty_clients = 0;
};

}  // namespace parley::faults
