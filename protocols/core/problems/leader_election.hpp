// The problem of electing a leader (G. Le Lann, "Distributed systems: towards a formal approach", 1977; N. Lynch,
// "Distributed Algorithms", 1996, chapters 3 and 15): one process leads, and all know it. Processes without names know
// their leader by a number that it drew or was given, and that is its name here.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "protocols/core/ids.hpp"
#include "protocols/core/problems/judged.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

struct LeaderLearned {
  std::optional<std::uint64_t> leader;  // its name; none: whoever led is in doubt
  bool leads = false;                   // it is the process itself
};

struct LeaderElection {
  static constexpr std::size_t kOneLeader = 0;
  static constexpr std::size_t kAgreement = 1;
  static constexpr std::size_t kElection = 2;
  static constexpr std::size_t kTermination = 3;
  static constexpr std::array kProperties{
      PropertyInfo{"one_leader", PropertyKind::kAlways, "no two correct processes lead at a time",
                   "a process that learns of a leader"},
      PropertyInfo{"agreement", PropertyKind::kAlways,
                   "unless leaders can be replaced, correct processes learn the same leader, at most once each",
                   "a process that learns of a leader"},
      PropertyInfo{"election", PropertyKind::kSometimes, "some correct process leads"},
      PropertyInfo{"termination", PropertyKind::kEventuallyAlways,
                   "a correct process leads, and all correct ones know it", "a process that learns of a leader"},
  };

  ProcessSet correct;
  bool is_replaced = false;                        // leaders may fail, and others take their place
  PerProcess<std::optional<std::uint64_t>> known;  // by each process, as it said last; it is without what crashed
  ProcessSet leading;
  std::optional<std::uint64_t> leader;  // of whom a process learned last
  bool has_led = false;
  PropertySet violations;

  void observe(ProcessId who, const LeaderLearned& output) {
    if (!is_judged(correct, who)) return;
    const bool differs = leader && output.leader && *leader != *output.leader;
    if (!is_replaced && (known[who] || differs)) violations.insert(kAgreement);
    known[who] = output.leader;
    if (output.leader) leader = output.leader;
    if (output.leads) {
      leading.insert(who);
    } else {
      leading.erase(who);
    }
    has_led = has_led || output.leads;
    if (leading.size() > 1) violations.insert(kOneLeader);
  }

  static PropertySet tested_by(ProcessId, const LeaderLearned& output) {
    return output.leader || output.leads ? PropertySet::all() : PropertySet{};
  }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return has_led ? PropertySet::of(kElection) : PropertySet{}; }
  PropertySet unpromised() const { return is_replaced ? PropertySet::of(kAgreement) : PropertySet{}; }
  PropertySet unfulfilled() const {
    std::optional<std::uint64_t> name;
    leading.for_each([&](ProcessId id) {
      if (correct.contains(id)) name = known[id];
    });
    bool all = name.has_value();
    correct.for_each([&](ProcessId id) { all = all && known[id] == name; });
    return all ? PropertySet{} : PropertySet::of(kTermination);
  }
};

}  // namespace parley::problems
