// The problem of stable computation (D. Angluin, J. Aspnes, Z. Diamadi, M. Fischer, R. Peralta, "Computation in
// networks of passively mobile finite-state sensors", Distributed Computing 18, 2006): agents meet in pairs, and in the
// end their outputs are right and stay so, which no agent ever knows.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/ids.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

// What no meeting changes, of the sum over all agents of their states' weights.
enum class Conserved : std::uint8_t {
  kSum,
  kParity,      // whether it is odd
  kIsPositive,  // whether there is any
};
struct ConservedSum {
  Conserved what = Conserved::kSum;
  std::vector<std::int32_t> weights = {};  // by state
};

struct MeetingStates {
  std::uint16_t initiator = 0;
  std::uint16_t responder = 0;
};
// Told by the responder.
struct AgentsMet {
  ProcessId initiator;
  MeetingStates before;
  MeetingStates after;
};

struct StableComputation {
  static constexpr std::size_t kAtomicity = 0;
  static constexpr std::size_t kConservation = 1;
  static constexpr std::size_t kMeeting = 2;
  static constexpr std::size_t kStabilisation = 3;
  static constexpr std::array kProperties{
      PropertyInfo{"atomicity", PropertyKind::kAlways,
                   "meetings are atomic: an agent enters each in the state that its previous one left"},
      PropertyInfo{"conservation", PropertyKind::kAlways,
                   "the quantity that meetings conserve keeps its initial value"},
      PropertyInfo{"meeting", PropertyKind::kSometimes, "agents meet"},
      PropertyInfo{"stabilisation", PropertyKind::kEventuallyAlways,
                   "the outputs of all correct agents are right, and have been for `steady` meetings"},
  };

  ProcessSet correct;
  std::vector<std::uint8_t> outputs;  // by state: 0 or 1
  ConservedSum conserved;
  std::uint32_t wanted = 0;  // correct agents whose output is to be 1
  std::uint32_t steady = 0;  // 0: nothing is counted
  PerProcess<std::uint16_t> agents;
  std::int64_t sum = 0;
  std::int64_t kept = 0;  // of the sum at the start
  std::uint32_t ones = 0;
  std::uint64_t meetings = 0;
  std::uint64_t right_since = 0;  // meetings, when outputs became what they are to be
  bool has_met = false;
  PropertySet violations;

  // REQUIRES: `outputs`, `conserved` and `correct` are set; they cover the states of `inputs`.
  void begin(PerProcess<std::uint16_t> inputs) {
    agents = std::move(inputs);
    for (std::uint32_t id = 0; id < agents.size(); ++id) count(ProcessId{id}, 1);
    kept = kept_of(sum);
  }

  void observe(ProcessId responder, const AgentsMet& met) {
    if (agents[met.initiator] != met.before.initiator || agents[responder] != met.before.responder)
      violations.insert(kAtomicity);
    has_met = true;
    const bool was_right = ones == wanted;
    move(met.initiator, met.after.initiator);
    move(responder, met.after.responder);
    if (kept_of(sum) != kept) violations.insert(kConservation);
    if (steady == 0) return;
    ++meetings;
    if (!was_right || ones != wanted) right_since = meetings;
  }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return has_met ? PropertySet::of(kMeeting) : PropertySet{}; }
  PropertySet unfulfilled() const {
    const bool is_stable = ones == wanted && meetings - right_since >= steady;
    return is_stable ? PropertySet{} : PropertySet::of(kStabilisation);
  }

  // `meetings_to_right`: after so many the outputs were right, and remained so.
  std::array<std::pair<std::string_view, double>, 1> measures() const {
    return {{{"meetings_to_right", static_cast<double>(right_since)}}};
  }

 private:
  std::int64_t kept_of(std::int64_t weights) const {
    switch (conserved.what) {
      case Conserved::kSum:
        return weights;
      case Conserved::kParity:
        return weights & 1;
      case Conserved::kIsPositive:
        return weights > 0 ? 1 : 0;
    }
    return 0;
  }
  void count(ProcessId who, std::int32_t sign) {
    const std::uint16_t state = agents[who];
    sum += sign * conserved.weights[state];
    if (correct.contains(who)) ones += static_cast<std::uint32_t>(sign * outputs[state]);
  }
  void move(ProcessId who, std::uint16_t state) {
    if (agents[who] == state) return;
    count(who, -1);
    agents[who] = state;
    count(who, 1);
  }
};

}  // namespace parley::problems
