// What to explore, and what came of it. Nothing here depends on a protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/explore/accepted.hpp"
#include "checker/explore/liveness.hpp"
#include "checker/explore/search.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/ids.hpp"
#include "protocols/core/verdict.hpp"

namespace parley::explore {

// Of the random walks that race beside an exhaustive search of a protocol (deep/race.hpp).
struct RaceOptions {
  std::uint64_t max_walks = 0;  // 0: no race
  // Work (Machine::work) that the exhaustive search does alone, so that small instances keep shortest counterexamples.
  std::uint64_t head_start = 250'000'000;
};

struct ExploreOptions {
  ProcessSet byzantine;                     // may send any message of the alphabet to anybody at any time
  std::vector<std::uint64_t> values{0, 1};  // in play: the integers of the adversary's messages
  std::uint32_t max_sequence = 1;           // elements of a sequence in the adversary's messages

  // Budgets of a whole run, at most 255 each; timer_firings is one a process.
  std::uint32_t crashes = 0;
  std::uint32_t restarts = 0;
  std::uint32_t losses = 0;
  std::uint32_t duplications = 0;
  static constexpr std::uint32_t kUnlimited = 0xffffffff;  // timer_firings: and not counted, so that runs can return
  std::uint32_t timer_firings = 0;
  std::uint32_t faults = 0xffffffff;  // crashes, restarts, losses and duplications together

  // First steps as events of their own, in any order among deliveries; otherwise all processes have started before the
  // search begins.
  bool explore_starts = false;

  // Explore states that differ by a renaming of alike processes once. Handlers that treat the processes differently are
  // noticed, and the search then starts again without.
  bool symmetry = false;

  // Take local values that nothing can tell apart for one, and drop messages that will never change anything. Without
  // effect on protocols whose processes have too many local values, and where the adversary collects signatures.
  bool reduction = false;
  std::size_t reduction_budget = std::size_t{1} << 19;  // handler runs; a protocol that needs more is not reduced

  // Where a delivery commutes with all that may come before it, take it at once and leave out the other orders
  // (partial_order.hpp). Runs to a finding are no longer the shortest. Without effect while crashes or duplicates are
  // left, and with losses.
  bool partial_order = false;

  // After a search that exhausts at most so many states, look for runs that go on for ever and violate an `eventually`
  // property (liveness.hpp); 0: not at all. After one of more states such a property holds only if all runs end.
  std::uint64_t liveness_states = 0;
  Synchrony synchrony = Synchrony::kNever;  // of those runs

  Engine engine = Engine::kBreadthFirst;
  Walks walks;  // of the random engine; the race takes its seed
  RaceOptions race;
  unsigned threads = 1;
  PropertySet stop_at = kAnyProperty;  // end at the first violation of one of these
  Limits limits;
  PropertySet invariants = kAnyProperty;  // of the protocol's invariants, those that are checked
  bool cuts_steps = true;  // a server may also crash inside a step; not in a checkpoint of the first format
  // In a checkpoint of the first two formats, steps are cut only before writes, and no crash is tolerated.
  bool has_old_crashes = false;
  // A message may arrive while its receiver is down, and is then lost. Unless links are ordered or delays bounded,
  // only `eventually` properties can tell that from a delay.
  bool loses_at_crashed = true;
  CoinSource* coins = nullptr;  // set by the search (coins/coin_search.hpp)
};

struct PropertyReport {
  PropertyInfo property;
  Verdict verdict = Verdict::kUnknown;
  // How an `always` or `eventually` is violated, or a `sometimes` witnessed: replays in a World.
  std::optional<world::Trace> trace;
};

// Of the search for runs that go on for ever.
struct LivenessReport {
  bool complete = false;   // all were looked at
  std::string incomplete;  // else why not; empty when there was nothing to look for
  std::uint64_t states = 0;
  std::uint64_t transitions = 0;
  std::uint64_t cycles = 0;  // strong components with a cycle in which a property is unfulfilled
  bool cut = false;          // some go on for ever only because of a budget, or with a process down: not judged
  double seconds = 0;
};

// An invariant that a search could not decide although it was exhausted, or was not asked to.
struct UncheckedInvariant {
  PropertyInfo property;
  std::string reason;  // empty: it is not among ExploreOptions::invariants
};

struct RaceReport {
  std::uint64_t walks = 0;
  std::uint64_t steps = 0;
  std::size_t found_steps = 0;  // of the walk that violated a property, before it was shortened; 0: none did
};

struct CoinReport {
  std::uint32_t values = 0;    // that each common coin was given; 0: none was tossed
  std::uint64_t searches = 0;  // one for each combination of them
  bool complete = true;
};

struct ExploreResult {
  Outcome outcome = Outcome::kExhausted;
  // The problem's by their numbers, the invariants that are not in `unchecked`, and handlers_return if it is violated.
  std::vector<PropertyReport> properties;
  std::vector<UncheckedInvariant> unchecked;
  std::vector<std::string_view> untested;  // the properties that no output put to the test

  std::uint64_t states = 0;
  std::uint64_t transitions = 0;
  std::uint32_t depth = 0;
  std::uint64_t ends = 0;    // states in which a run may stop and `eventually` is judged
  std::uint64_t cuts = 0;    // states in which a run stops for want of budget, or with a process down: not judged
  std::uint32_t faults = 0;  // deepening only: allowed in the last search
  bool cyclic = false;       // depth-first only: some run returns to a state it was in

  std::uint64_t renamings = 1;  // of the symmetry group; 1: no symmetry
  std::string asymmetry;        // why symmetry was asked for and given up
  bool minimized = false;       // whether the reduction took place
  std::uint32_t searches = 1;   // made until no delivery that was taken alone was refuted
  std::uint64_t alphabet = 0;   // messages of the adversary, before it has seen any
  std::uint64_t locals = 0;     // distinct local values, all processes together
  double states_per_second = 0;
  double seen_bytes_per_state = 0;  // of the seen-set alone
  double bytes_per_state = 0;       // of everything at the peak
  std::size_t peak_bytes = 0;
  double collision_probability = 0;  // that two states were taken for one
  double seconds = 0;                // without the search for runs that go on for ever
  LivenessReport liveness;
  std::uint64_t resumed_at = 0;    // states when the search was taken up from a checkpoint; 0: it was not
  std::string checkpoint_failure;  // why the last checkpoint, or a file of a search on the disk, could not be written
  bool on_disk = false;            // memory ended, and the search went on in files
  std::uint64_t out_of_bounds = 0;  // local values at which the protocol's within_bounds stopped a process
  RaceReport race;
  bool timers_blocked = false;  // timer_firings kept some timer from firing
  CoinReport coins;
  AcceptedMessages accepted;
};

// What a search says of each property, given that it `exhausted` the states or not.
std::vector<PropertyReport> verdicts(std::span<const PropertyInfo> properties, const SearchResult& found);
ExploreResult summarize(std::span<const PropertyInfo> properties, const SearchResult& found);

// Whether a run violates one of these properties. A `sometimes` that no run reaches has no such run.
bool has_counterexample(const ExploreResult& result, PropertySet any_of);
// Of a search that left a part of what was asked for untried: only what a run shows is decided.
void keep_shown_verdicts(ExploreResult& result);

// The `eventually` properties that runs that go on for ever may violate: none unless `result` is exhausted.
PropertySet wants_liveness(const ExploreResult& result, const ExploreOptions& options);
// In place of the search for them, of more states than the options allow: what was found stands only if it is known
// that all runs end.
void skip_liveness(ExploreResult& result, PropertySet wanted, const ExploreOptions& options, bool all_end = false);
// The limits of that search.
Limits liveness_limits(const ExploreOptions& options);
// Adds to `result` what that search found. Traces are left to the caller.
void add_liveness(ExploreResult& result, PropertySet wanted, const LivenessResult& found);

}  // namespace parley::explore
