#include "experiment/merge.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"

namespace parley::experiment {

Gravity gravity_of(const PropertyVerdict& verdict, MergedParts parts) {
  const bool is_sample = parts == MergedParts::kSamples;
  const VerdictReason reason = verdict.reason;
  if (verdict.verdict == Verdict::kHolds)
    return is_sample && reason == VerdictReason::kWitnessed ? Gravity::kWitnessed : Gravity::kHolds;
  if (is_sample && (reason == VerdictReason::kNeverTested || reason == VerdictReason::kNotWitnessed))
    return Gravity::kUntested;
  if (verdict.verdict == Verdict::kViolated)
    return reason == VerdictReason::kKnown ? Gravity::kKnown : Gravity::kViolated;
  return is_sample && reason == VerdictReason::kCutShort ? Gravity::kCutShort : Gravity::kUndecided;
}

PropertyVerdict& merge_verdict(PropertyVerdict next, MergedParts parts, VerbResult& all) {
  const auto kept = std::ranges::find(all.verdicts, next.property, &PropertyVerdict::property);
  if (kept == all.verdicts.end()) return all.verdicts.emplace_back(std::move(next));
  // An invariant that is not checked gets no verdict, which must not hide that another search left it open.
  const bool is_more_open =
      kept->reason == VerdictReason::kNotChecked && gravity_of(next, parts) == Gravity::kUndecided;
  if (gravity_of(next, parts) > gravity_of(*kept, parts) || is_more_open) std::swap(next, *kept);
  kept->seconds += next.seconds;
  if (gravity_of(*kept, parts) == Gravity::kHolds) kept->strength = std::min(kept->strength, next.strength);
  return *kept;
}

void merge_verdicts(const VerbResult& one, const std::string& label, VerbResult& all) {
  for (PropertyVerdict verdict : one.verdicts) {
    verdict.note = verdict.verdict == Verdict::kHolds
                       ? "at every point"
                       : fmt::format("where {}{}{}", label, verdict.note.empty() ? "" : ": ", verdict.note);
    merge_verdict(std::move(verdict), MergedParts::kClaims, all);
  }
  merge_scope(one, all);
  merge_gaps(one, all);
  merge_shallow_pass(one, all);
}

void merge_repeated_verdicts(VerbResult& result) {
  for (const PropertyVerdict& verdict : std::exchange(result.verdicts, {})) {
    PropertyVerdict& kept = merge_verdict(verdict, MergedParts::kClaims, result);
    if (verdict.verdict == kept.verdict && !verdict.note.empty() && verdict.note != kept.note)
      kept.note += (kept.note.empty() ? "" : "; ") + verdict.note;
  }
}

}  // namespace parley::experiment
