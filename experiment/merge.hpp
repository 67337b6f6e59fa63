// Several results as one.
#pragma once

#include "experiment/result.hpp"

namespace parley::experiment {

enum class MergedParts : std::uint8_t {
  kClaims,  // such as the points of a sweep: each must hold by itself
  kSamples  // of one instance: a part that did not test a property takes nothing away, and one witness is enough
};

// Of two verdicts on a property, the graver prevails.
enum class Gravity : std::uint8_t { kCutShort, kUntested, kHolds, kKnown, kUndecided, kWitnessed, kViolated };
Gravity gravity_of(const PropertyVerdict& verdict, MergedParts parts);

// Keeps the graver verdict on the property, or the first of two that are as grave. If both hold, the result has the
// weaker strength. Returns the merged verdict.
PropertyVerdict& merge_verdict(PropertyVerdict next, MergedParts parts, VerbResult& all);

// Merges the verdicts of a claim, its scope, its missed faults and its ignored settings. A verdict that does not hold
// gets the label.
void merge_verdicts(const VerbResult& one, const std::string& label, VerbResult& all);

// Where several checks of one run judged a property, keeps the gravest verdict, with the notes of all that agree.
void merge_repeated_verdicts(VerbResult& result);

}  // namespace parley::experiment
