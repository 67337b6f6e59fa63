// The problem of a common subset: all processes output the same set of inputs, from at least n - t of them.
#pragma once

#include <map>

#include "protocols/core/process.hpp"

namespace parley::common_subset {

struct Subset {
  std::map<ProcessId, std::uint64_t> inputs;
};

struct CommonSubset {
  enum Property : std::uint8_t { kAgreement, kValidity, kIntegrity, kOutput, kTotality };
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "all correct processes output the same set"},
      PropertyInfo{"validity", PropertyKind::kAlways,
                   "the set has at least n - t inputs, and those of correct processes are unchanged"},
      PropertyInfo{"integrity", PropertyKind::kAlways, "a process outputs once"},
      PropertyInfo{"output", PropertyKind::kSometimes, "some process outputs a set"},
      PropertyInfo{"totality", PropertyKind::kEventually, "every correct process outputs a set"}};

  ProcessSet waiting;
  std::uint64_t least = 0;
  Subset proposed = {};  // by correct processes
  std::optional<Subset> first = {};
  PropertySet violations = {};
  std::vector<std::uint64_t> weights = {};  // by process; empty if each weighs 1

  void observe(ProcessId who, const Subset& subset) {
    if (!waiting.contains(who)) violations.insert(kIntegrity);
    waiting.erase(who);
    if (!first) first = subset;
    if (first->inputs != subset.inputs) violations.insert(kAgreement);
    std::uint64_t weight = 0;
    for (const auto& [proposer, value] : subset.inputs)
      weight += proposer.value < weights.size() ? weights[proposer.value] : 1;
    if (weight < least) violations.insert(kValidity);
    for (const auto& [proposer, value] : subset.inputs)
      if (proposed.inputs.contains(proposer) && proposed.inputs.at(proposer) != value) violations.insert(kValidity);
  }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return PropertySet::of_if(first.has_value(), kOutput); }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), kTotality); }
};

}  // namespace parley::common_subset
