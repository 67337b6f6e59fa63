// The probabilities and sizes of the search. An experiment sets them as attack/odds/GROUP/NAME (docs/adversary.md).
// Other choices are even. docs/search-benchmark.md has the ablation.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

#include "checker/campaign/options.hpp"

namespace parley::faults::campaign {

struct Odds {
  using Levels = std::array<double, 4>;

  // A fault profile takes one value from each list (swarm testing; Groce et al., ISSTA 2012): a chance per move.
  struct OfLevels {
    Levels bad_round{0, 0.1, 0.25, 0.5};
    Levels new_partition{0, 0.05, 0.1, 0.25};
    Levels early_timer{0, 0, 0.05, 0.25};   // although messages are in flight
    Levels untimely_timer{0, 0.3, 0.7, 1};  // any timer fires, not the next one
    Levels release{0, 0, 0.08, 0.3};
    Levels duplicate{0, 0, 0.05, 0.3};  // per delivery
    Levels crash{0, 0, 0.04, 0.2};
    Levels stop{0.01, 0.1, 0.4, 0.8};  // per step of a server that is to stop for good
    Levels lie{0, 0.25, 1, 1};
    Levels rewind{0, 0.05, 0.15, 0.3};
    Levels replace{0, 0, 0.6, 0.6};
    Levels add{0, 0, 0, 0.2};
    Levels invent{0, 0, 0, 0.05};
  } levels;

  // Of a fault profile.
  struct OfProfile {
    double renew = 0.05;                 // per move
    double whole_rounds = 0.8;           // else messages are delivered a few at a time
    double isolate_most_advanced = 0.2;  // nobody hears the server whose output has gone furthest
    double bare_quorums = 0.4;           // each broadcast reaches only a majority
    double crash_after_send = 0.35;      // it restarts whoever sends one kind of message
    double calm = 0.6;                   // in a continuation, its faults end after a few moves
    std::uint32_t most_rough_moves = 4;
    double extreme_draw = 0.05;  // one step of the run draws the ends of its ranges
    double lag = 0.1;            // some messages arrive one timeout late
    double desert = 0.15;        // Byzantine processes split the receivers of one message, and then fall silent
    double chase = 0.15;         // in a campaign of short runs: one leader after another is cut off
  } profile;

  // Of aimed lies.
  struct OfLies {
    double if_timed = 0.15;   // per fault profile, where delays have a bound: messages are added and echoed
    double echo_votes = 0.7;  // per fault profile, and per lie: the faults stop, and the liars vote for it
    double replace_vote = 0.2;
    std::uint32_t replacements = 12;  // that get a dry run in one move; half as many for other lies
    double invent_first = 0.1;        // before any other message arrives
    double edit_again = 0.35;
    double story = 0.6;                  // per fault profile: later messages repeat what a lie has changed
    double fit_digests = 0.9;            // per altered message
    double flood = 0.01;                 // per move and bound on memory
    std::uint32_t longest_flood = 2048;  // in messages
    double rush = 0.4;       // per fault profile, where delays have a bound: Byzantine messages wait for their moment
    double rush_now = 0.15;  // per correct message, one of those arrives just before it
    double await_timers = 0.1;  // per lie that is only stored: its receiver may verify it when a running timer fires
    double resize = 0.25;       // per altered message: a string gets another length
    double compare = 0.25;      // per altered or rejected message: edits follow what its receiver compares
    // Per receiver of lies, where a protocol seals them itself: they keep their broken seals, which is an attack too.
    double leave_unsealed = 0.1;
  } lies;

  // Of the network.
  struct OfNetwork {
    double mend = 0.1;            // a change of partitions removes them; as often, an old one stays
    double aimed = 0.75;          // a fault hits a process that is sending
    double give_up = 0.05;        // per move, the faulty phase ends where only held messages are left
    std::uint32_t most_held = 8;  // messages per process, where they may be lost
  } network;

  // Of time.
  struct OfTime {
    double stop_short = 0.1;                              // time passes, but not until the next event
    double leap = 0.05;                                   // per untimed move, the clocks leap ahead
    std::uint64_t longest_leap = std::uint64_t{1} << 40;  // in ticks, if nothing is due before
    double wait = 0.001;                                  // per timed move, the present faults last for many steps
    double untimed_wait = 0.0002;
    double double_wait = 0.4;  // again and again
    std::uint32_t most_waited_steps = 1U << 18;
    double aimed_length = 8;   // in usual faulty phases; a longer one is as much rarer
    double straggler = 0.004;  // per move with a held duplicate: it arrives again after every round of a wait
  } time;

  // Of stable periods.
  struct OfStable {
    double begin = 0.08;  // per move
    double late_in_backlog = 0.3;
  } stable;

  // Of crashes.
  struct OfCrashes {
    double cut_a_start = 0.15;
    double stop_between_steps = 0.1;  // times `stop`
    double fault_at_rest = 0.8;       // per move, the faulty phase goes on although nothing is pending
    double come_back = 0.25;          // per move
    double outages = 0.4;             // per timed fault profile: every crashed process stays down
    double end_outage = 0.02;         // per move
    double crash_loop = 0.02;         // the victim crashes again and again
    double restart_all = 0.15;        // per crash: as many servers as may follow it
    double late_write = 0.25;         // per fault profile: a server that speaks before it writes restarts in between
  } crashes;

  // Of a setup.
  struct OfSetup {
    double unconstrained_plan = 0.5;  // its plan leaves every fault to the moves
    double twins = 0.3;               // in such a plan, if the protocol has a second face
    std::uint32_t variants = 4;       // of its `craft`
    std::uint32_t most_heard = 32;    // messages that a rewind can read again
  } setup;

  // Of the other plans.
  struct OfPlans {
    double fewer_faulty = 0.25;
    double own_attack_alone = 0.25;
    double backed_lie = 0.2;
    double craft = 1.0 / 3;  // per strategy, beside its even share
    double faulty_clients = 0.125;
  } plans;

  // Of the configuration of a fresh run.
  struct OfInstances {
    double hostile = 0.125;
    double drawn = 0.75;
  } instances;

  // Of a run.
  struct OfRun {
    double fresh_run = 0.125;
    double long_run = 0.125;      // of the fresh ones
    double end_when_done = 0.75;  // a fresh run heals once all is fulfilled
    double probed = 0.25;
    std::uint32_t continuations = 12;    // at most
    std::uint32_t per_healthy_step = 2;  // steps of continuations, while a liveness property is open
    std::uint32_t most_moves = 44;
    double only_quorum_heals = 0.25;
    double linger = 0.03;                        // timers go on after all is fulfilled
    std::uint32_t confirming_steps = 1'000'000;  // for which a stall must last further
    double heal_early = 0.3;                     // where liveness is checked: the faulty phase has any magnitude
  } run;

  // Of a projection.
  struct OfProjection {
    std::uint32_t most_fields = 4;  // at least half of them, and one more for pairs
    double monotone_weight = 15;
    double any_plan = 0.15;  // it also takes worlds whose plan is not unconstrained
  } projection;

  // Of the archive.
  struct OfArchive {
    std::uint32_t projections = 16;
    std::uint32_t most_cells = 4096;  // of a projection
    std::uint32_t lifetime = 1000;    // of a projection, in runs
    double by_branch = 0.05;
    std::uint32_t shelves = 4;        // that one choice compares
    std::uint32_t tournament = 24;    // cells that it draws from each
    std::uint32_t common = 512;       // visits, after which no more are counted
    std::uint32_t restart_cost = 10;  // in steps
    double cost_offset = 30;          // also of the number of cells
    double visit_offset = 6;
  } archive;

  // Of the search for livelocks.
  struct OfLivelock {
    double share = 0.15;           // of the campaign's effort, beyond which it goes on only while it gains epochs
    double lie = 0.2;              // per epoch; else Byzantine processes only omit and delay
    double step_back = 0.6;        // by one more epoch
    std::uint32_t width = 8;       // worlds per epoch
    std::uint32_t patience = 400;  // segments without a new epoch, for each one gained so far
  } livelock;

  // Of drills (moves/drill.hpp).
  struct OfDrills {
    double share = 0.1;                // of the campaign's effort
    double beside = 0;                 // per fresh run outside that share
    double bare_quorum = 0.15;         // where liveness is checked
    double blackout = 0.3;             // where processes restart; else a decision is lost
    double more_if_slow = 2.5;         // times that share, in a campaign of short runs
    double equivocate = 0.35;          // before that decision
    double propose_twice = 0.3;        // in such an equivocation, all servers get both proposals
    std::uint32_t most_attempts = 2;   // that are abandoned before the decision, if nobody equivocates
    std::uint32_t most_rounds = 10;    // of such an attempt
    double decider_stays = 0.3;        // it is not cut off, and only the messages of its deciding step are held
    double overturn = 0.6;             // after the decision, a Byzantine leader alters its proposal
    std::uint32_t most_overturns = 2;  // broadcasts with which it tries that
    double take = 0.75;                // per decision or proposal: it is the one that a fault hits
    std::uint32_t most_failed_leaders = 2;
    double laggard = 0.4;             // per fresh run of a kit's nodes, if they restart (moves/laggard.hpp)
    std::uint32_t most_timeouts = 4;  // before its restart, and one less after it
    double close_call = 0.3;          // per other fresh run of a kit's nodes
    double slow_decider = 0.75;       // per correct server in such a run
  } drills;
};

inline constexpr Odds kDefaultOdds;

// For nodes that are other programs. They get few runs, so moves that mostly stall a run are left out.
inline constexpr Odds kProgramOdds = [] {
  Odds odds;
  odds.crashes.outages = odds.profile.bare_quorums = 0;
  return odds;
}();

inline const Odds& odds_of(const CampaignOptions& options) {
  return options.odds != nullptr ? *options.odds : options.runs_programs ? kProgramOdds : kDefaultOdds;
}

// A part of the search that attack/without can turn off.
struct MoveKind {
  std::string_view name;
  void (*turn_off)(Odds&);
};

std::span<const MoveKind> move_kinds();

}  // namespace parley::faults::campaign
