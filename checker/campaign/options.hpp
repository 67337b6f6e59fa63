// What a campaign may do. The rest, the seed of each run draws: who is faulty, how, and in which schedule.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/campaign/search/watcher.hpp"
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
class Cutoff;
struct CampaignInstance;
struct Case;
namespace campaign {
class Execution;
struct Odds;
struct RecordedRun;
}  // namespace campaign

// Another configuration of the same protocol.
struct Variant {
  std::shared_ptr<const ErasedConfig> config;
  std::uint64_t faulty = 0;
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

// Parts of the fault model that only campaigns and scenarios have (docs/fault-model.md).
struct ModelExtensions {
  std::uint64_t pause = 0;           // ticks for which each process of a timed run may be paused, in all
  bool gossip = false;               // correct servers pass on what Byzantine ones tell them
  bool adaptive_corruption = false;  // a server may follow the protocol first, and become Byzantine later
  std::string corrupt_after = {};    // with that: no server is faulty before this `sometimes` property has held
};

using BoundsByProperty = std::map<std::string, ProgressBounds, std::less<>>;

struct CampaignOptions {
  std::uint64_t seed = 1;
  std::uint64_t runs = 10'000;
  std::uint32_t threads = 1;

  std::uint64_t faulty = 0;                 // at most so many faulty processes in a run
  std::vector<ProcessId> faulty_processes;  // who can be faulty; empty: any of 0 .. n-1
  std::optional<FaultPlan> plan;            // given: runs draw schedules only
  std::vector<std::string> strategies;      // names of Byzantine strategies to draw from; empty: all
  std::uint32_t restarts = 0;               // crashes with restart a run, of correct processes
  NetworkFaults network;

  // Conditions that a part of the runs have, each for itself.
  bool scenes = true;        // who hears whom changes whenever nothing is left to deliver
  bool narrow_links = true;  // that carry one message at a time
  bool clock_drift = false;  // clocks that run at different speeds, see `drift`

  // Not 0: all scenarios of so many scenes with one pair of twins, in place of drawn runs (twins_scenarios.hpp).
  std::uint32_t twins_scenes = 0;

  bool guided = true;  // worlds with rare abstract states are continued (archive/archive.hpp)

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
  // Byzantine processes may mirror and edit at any depth, and some runs are longer.
  bool adaptive = true;
  std::uint64_t shrink_steps = 600'000;  // of all candidates together; 0: ShrinkerCore::kMostSteps
  // In some runs, up to this many of the processes from n on are faulty too. They do not count towards `faulty`.
  std::uint32_t faulty_clients = 0;

  // For nodes that are other programs.
  bool spares_clients = false;  // processes from n on never crash, and their links have no faults
  bool has_lulls = false;       // many stable periods (moves/stable_period.cpp)
  bool finishes_runs = false;   // `planned_seconds` cuts no run short
  // Kinds of message that the message type does not tell apart, and a message's index among them.
  std::vector<std::string> kinds = {};
  std::function<std::size_t(const void* message)> kind_of = {};
  // Given: it chooses the events of a finding. They keep their times, but timers and messages may be overdue.
  std::function<Case(const CampaignInstance&, const campaign::RecordedRun&, Cutoff&)> prune = {};

  // Timers keep their durations, and a message sent at tick s arrives by max(s, gst) + delta, if `delta` is given.
  bool timed = false;
  std::optional<std::uint64_t> delta = {};
  std::uint64_t gst = 0;
  double drift = 1;           // with `clock_drift`: clocks run up to 1 + drift times too fast or too slow
  bool reboots = true;        // every other restart sets the clock of its process to 0
  bool copies_worlds = true;  // else a saved world is restored by executing its steps again
  std::size_t world_bytes = std::size_t{128} << 20;  // about the most that copies of worlds take

  // Given: it resets the world of each new run and makes the first steps. Thread-safe; it draws only from the run.
  std::function<void(campaign::Execution&)> opening = {};
  std::uint64_t max_bytes = 0;  // of the whole program; a campaign that needs more is cut short. 0: no limit
  std::shared_ptr<const campaign::Odds> odds = {};  // null: the default ones
  bool runs_programs = false;  // the nodes are other programs: their steps all look alike, and ties have one order

  SearchWatcher watcher = {};
  std::function<double()> clock = {};  // given: it measures `planned_seconds`. Thread-safe
  BoundsByProperty bounds = {};                    // in place of the protocol's own
  std::optional<std::uint64_t> clock_offset = {};  // the most by which clocks differ at the start; none: by the drift
  ModelExtensions extensions = {};
  double overtime_seconds = 0;  // beyond `planned_seconds`, for a run that may have stalled
};

}  // namespace parley::faults
