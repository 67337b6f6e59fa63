#include "experiment/engines/evidence.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace parley::cli {
namespace {

constexpr const char* kSetAsideMember = "not_checked";
constexpr const char* kMissedFaultsMember = "missed_faults";

std::string set_aside_line(const std::string& property, const std::string& reason) {
  return fmt::format("no verdict on {} ({})", property, reason);
}

void add_missed_fault_lines(const std::vector<std::string>& sentences, std::vector<std::string>& lines) {
  constexpr std::size_t kMostShown = 4;
  for (std::size_t at = 0; at < std::min(sentences.size(), kMostShown); ++at) lines.push_back(sentences[at]);
  if (sentences.size() > kMostShown)
    lines.push_back(fmt::format("and {} more; see {} with --json", sentences.size() - kMostShown, kMissedFaultsMember));
}

}  // namespace

void require_evidence(const PropertyInfo& property, bool is_tested, PropertyVerdict& verdict) {
  const bool needs_evidence = property.kind != PropertyKind::kSometimes && property.needs != kNeedsNoOutput;
  if (is_tested || !needs_evidence || verdict.verdict != Verdict::kHolds) return;
  verdict.verdict = Verdict::kUnknown;
  verdict.note = fmt::format("never tested: it needs {}", property.needs);
  verdict.reason = VerdictReason::kNeverTested;
}

bool is_untested(const PropertyVerdict& verdict) {
  return verdict.verdict == Verdict::kUnknown && verdict.reason == VerdictReason::kNeverTested;
}

void set_aside(const std::string& property, VerbResult& result) {
  const auto verdict = std::ranges::find(result.verdicts, property, &PropertyVerdict::property);
  result.details[kSetAsideMember][property] = verdict->note;
  result.lines.push_back(set_aside_line(property, verdict->note));
  result.verdicts.erase(verdict);
}

bool is_set_aside(const VerbResult& result, const std::string& property) {
  return result.details.contains(kSetAsideMember) && result.details[kSetAsideMember].contains(property);
}

void forget_gaps_with_verdicts(VerbResult& result) {
  for (const PropertyVerdict& verdict : result.verdicts)
    if (is_set_aside(result, verdict.property)) result.details[kSetAsideMember].erase(verdict.property);
}

void add_missed_faults(const std::vector<std::string>& sentences, VerbResult& result) {
  for (const std::string& sentence : sentences) result.details[kMissedFaultsMember].push_back(sentence);
  add_missed_fault_lines(sentences, result.lines);
}

std::vector<std::string> gap_lines(const VerbResult& result) {
  std::vector<std::string> lines;
  if (result.details.contains(kSetAsideMember))
    for (const auto& [property, reason] : result.details[kSetAsideMember].items())
      lines.push_back(set_aside_line(property, reason.get<std::string>()));
  if (result.details.contains(kMissedFaultsMember))
    add_missed_fault_lines(result.details[kMissedFaultsMember].get<std::vector<std::string>>(), lines);
  return lines;
}

}  // namespace parley::cli
