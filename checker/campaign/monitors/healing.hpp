// Judges liveness by ending a run with a healthy phase, in which crashed processes restart and links have fixed delays
// (healthy_network.hpp). Progress must come within a bound that the protocol declares (declared_bounds.hpp) or that is
// derived for it (derived_bound.hpp). liveness_rule.hpp gives the verdict on `eventually` properties, and flapping.hpp
// on `eventually always` ones.
#pragma once

#include <utility>
#include <vector>

#include "checker/campaign/model/execution.hpp"
#include "checker/campaign/monitors/liveness_rule.hpp"
#include "checker/campaign/monitors/missed_bound.hpp"

namespace parley::faults::campaign {

// Pairs of servers, the lower id first, in ascending order.
using CutLinks = std::vector<std::pair<std::uint32_t, std::uint32_t>>;

struct Healing {
  CutLinks cut_links = {};        // that never heal
  std::uint64_t linger = 0;       // steps for which timers go on although all is fulfilled
  bool ends_when_served = false;  // a long workload is left unfinished once every client makes progress
  bool is_hasty = false;          // a short stall counts; the shrinker confirms its result without this
  bool is_baseline = false;       // it measures how long progress takes
  bool silences_liars = false;    // Byzantine processes take no more steps
  Lies lies = Lies::kFresh;
  std::vector<Time> delays = {};              // by sender and receiver, or one for all; none: a tick
  std::uint32_t doubted_stalls = UINT32_MAX;  // so many derived bounds are extended by a much longer run
  bool skips_idle_time = false;               // see idle_loop.hpp
  bool is_short = false;                      // a protocol that never rests gets only a few rounds once nothing is owed
  bool needs_one_answer = false;              // for each client, and the rest of the workload is left
  std::uint64_t calm_steps = 0;               // see settling.hpp; 0: the most
  bool watches_briefly = false;               // what must happen again and again need only happen once more
  std::uint32_t patience = 0;  // not 0: a wait of so many units of steps ends the phase, as a suspected stall
};

struct Ending {
  Outcome outcome;
  PropertySet undecided = {};  // unfulfilled when the steps ran out
  bool is_quiet = true;
  std::uint64_t stalled_epochs = 0;  // not 0: `outcome.unfulfilled` rests on so many
  Liveness liveness = Liveness::kSatisfied;
  std::uint32_t cycle_steps = 0;
  std::uint32_t refuted_stalls = 0;
  bool has_skipped_time = false;
  bool leaves_workload = false;  // clients were still being served
  std::optional<MissedBound> missed = {};
  bool is_flapping = false;      // `outcome.unfulfilled` are fulfilled again and again, but never for good
  std::uint64_t calm_steps = 0;  // with which another run would see the same relapses; 0: none were watched for
  Time busy_delay = 0;           // the longest that the messages of a busy loop took
  bool is_suspected = false;     // the stall of `outcome.unfulfilled` rests only on Healing::patience
};

Ending heal(Execution& run, const Healing& healing);

// The unit of the limits on its steps.
std::uint64_t healthy_unit(const SwarmSpace& space, const FaultModel& model);

// Makes a violation undecided if it may come from a timer that was cut to kLongestWait. A timeout that doubles reaches
// that length in every stall, so a stall stands if the run `had_stalled` long before.
void doubt_shortened_timers(const Execution& run, Ending& ending, bool had_stalled);

// Measured when it is first asked for.
const Baseline& baseline_of(Execution& run);

// Links whose loss leaves a quorum of correct servers connected. None unless the protocol promises progress then.
CutLinks draw_cut_links(Execution& run);

// Adds a run that was not cut off to the coverage of `run`.
void count_ending(Execution& run, const Ending& ending);

}  // namespace parley::faults::campaign
