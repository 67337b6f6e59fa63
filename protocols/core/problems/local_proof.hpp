// The problem of verifying a property of a graph locally (A. Korman, S. Kutten, D. Peleg, "Proof labeling schemes",
// Distributed Computing 22, 2010): every process sees a part of the graph and its labels, and accepts or rejects. If
// the graph has the property, all accept what a prover has labelled; if not, some process rejects, whatever the labels.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

#include "protocols/core/ids.hpp"
#include "protocols/core/problems/judged.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

struct ProofJudged {
  bool accepts = false;
};

struct LocalProof {
  static constexpr std::size_t kCompleteness = 0;
  static constexpr std::size_t kVerdict = 1;
  static constexpr std::size_t kSoundness = 2;
  static constexpr std::size_t kTermination = 3;
  static constexpr std::array kProperties{
      PropertyInfo{"completeness", PropertyKind::kAlways,
                   "nobody rejects labels that prove the property, with at most as many errors as promised",
                   "a verdict on labels that prove the property"},
      PropertyInfo{"verdict", PropertyKind::kSometimes, "some correct process accepts or rejects"},
      PropertyInfo{"soundness", PropertyKind::kEventually, "some process rejects where the graph lacks the property",
                   "a verdict on a graph that lacks the property"},
      PropertyInfo{"termination", PropertyKind::kEventually, "every correct process accepts or rejects"},
  };

  ProcessSet correct;
  bool has_property = false;
  bool is_proof = false;  // the labels, but for errors within the promise
  ProcessSet judged;
  ProcessSet rejecting;
  PropertySet violations;

  void observe(ProcessId who, const ProofJudged& output) {
    if (!is_judged(correct, who)) return;
    judged.insert(who);
    if (output.accepts) return;
    rejecting.insert(who);
    if (is_proof) violations.insert(kCompleteness);
  }

  PropertySet tested_by(ProcessId, const ProofJudged&) const { return {~untestable().bits}; }
  PropertySet untestable() const {
    return PropertySet::of_if(!is_proof, kCompleteness) | PropertySet::of_if(has_property, kSoundness);
  }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return judged.empty() ? PropertySet{} : PropertySet::of(kVerdict); }
  PropertySet unfulfilled() const {
    PropertySet open;
    if (!has_property && rejecting.empty()) open.insert(kSoundness);
    correct.for_each([&](ProcessId id) {
      if (!judged.contains(id)) open.insert(kTermination);
    });
    return open;
  }

  // `rejecting`: how many reject.
  std::array<std::pair<std::string_view, double>, 1> measures() const {
    return {{{"rejecting", static_cast<double>(rejecting.size())}}};
  }
};

}  // namespace parley::problems
