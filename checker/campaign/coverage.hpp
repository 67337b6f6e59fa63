// What a campaign has tried, so that "nothing found" means something.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "checker/campaign/model/schedule_kind.hpp"
#include "faults/plan.hpp"
#include "protocols/core/property.hpp"
#include "protocols/core/walk.hpp"

namespace parley::faults {

struct Coverage {
  std::uint64_t runs = 0;
  std::uint64_t steps = 0;
  std::uint64_t deliveries = 0;
  std::uint64_t timers = 0;
  std::uint64_t withheld = 0;  // messages kept back in the first phase, lost ones included
  std::uint64_t duplicated = 0;
  std::uint64_t crashes = 0;
  std::uint64_t restarts = 0;
  std::uint64_t partitioned_runs = 0;
  std::uint64_t drifting_runs = 0;    // in which clocks differ
  std::uint64_t guided_runs = 0;      // that go on from an earlier one
  std::uint64_t abstract_states = 0;  // different ones, of the whole system, looked at every few steps
  std::uint64_t longest_run = 0;      // in steps
  std::uint64_t latest_tick = 0;      // of any run: rounds of the healthy phase, or time that timers needed
  std::uint64_t unfinished_runs = 0;  // that were not quiet when their healthy phase ended
  std::array<std::uint64_t, std::variant_size_v<StrategySpec>> strategy_runs{};  // by alternative
  std::array<std::uint64_t, kScheduleKinds> schedule_runs{};
  std::vector<std::uint64_t> delivered_kinds;  // by kind of message
  std::vector<std::uint64_t> witnessed;        // runs, by property: `sometimes` ones
  std::vector<std::uint64_t> violations;       // runs, by property
  std::uint64_t failed_runs = 0;               // in which a handler did not return
  std::uint64_t abandoned_runs = 0;            // in which that was a Byzantine process's own
  std::uint64_t byzantine_steps = 0;
  std::uint64_t probed_steps = 0;
  std::uint64_t branches_taken = 0;  // in those steps
  std::uint64_t ticks = 0;           // of all runs together
  std::uint64_t excursions = 0;      // continuations of saved worlds
  std::uint64_t undecided_runs = 0;  // that ran out of steps with a property unfulfilled, but showed no fair stall
  std::uint64_t quorum_runs = 0;     // in which only a quorum healed
  PropertySet tested = {};           // by the outputs of any run
  PropertySet undecided = {};        // what those undecided runs left unfulfilled
  PropertySet fulfilled = {};        // at the end of any run
  std::uint64_t rehearsals = 0;      // made-up messages that were tried on a copy of their receiver
  std::uint64_t longest_delay = 0;   // these two in hundredths of a tick
  std::uint64_t longest_outage = 0;
  std::uint64_t longest_timer = 0;   // in ticks, that a correct process set
  std::uint64_t skipping_runs = 0;   // that fulfilled their properties only after idle time was skipped
  std::uint64_t omitted = 0;         // messages of Byzantine processes, while the network was full
  std::uint64_t endless_floods = 0;  // whose receiver was still storing messages at their end
  std::uint32_t why_undecided = 0;   // a bit for each value of campaign::Liveness
  // A bit for each kind of message, modulo 64: a valid one was altered, and an altered one had an effect.
  std::uint64_t altered_kinds = 0;
  std::uint64_t accepted_kinds = 0;
  std::uint64_t serving_runs = 0;  // that ended while clients were still being served
  std::uint64_t clock_readings = 0;
  std::uint64_t longest_faulty_phase = 0;         // in steps
  std::vector<std::uint64_t> instance_runs = {};  // by CampaignInstance
  std::uint64_t hosted_calls = 0;                 // these three: search/hosted_calls.hpp
  std::uint64_t new_calls = 0;
  std::uint64_t new_call_parts = 0;
  std::uint64_t transitions = 0;  // of the systematic search

  void resize(std::size_t kinds, std::size_t properties) {
    delivered_kinds.resize(kinds);
    witnessed.resize(properties);
    violations.resize(properties);
  }
  void merge(const Coverage& other);
  // Those in which no handler failed, so that the properties were checked to the end.
  std::uint64_t checked_runs() const { return runs - failed_runs - abandoned_runs; }
};

// One more run for each property of the set.
void count_runs(PropertySet set, std::vector<std::uint64_t>& by_property);

}  // namespace parley::faults
