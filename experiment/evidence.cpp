#include "experiment/evidence.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>

#include "experiment/scope.hpp"
#include "support/lenient_json.hpp"

namespace parley::experiment {
namespace {

constexpr const char* kSetAsideMember = "not_checked";
constexpr const char* kMissedFaultsMember = "missed_faults";
constexpr const char* kIgnoredSettingsMember = "ignored_settings";
constexpr const char* kFairEffortMember = "fair_effort";

std::string set_aside_line(const std::string& property, const std::string& reason) {
  return fmt::format("no verdict on {} ({})", property, reason);
}

void add_missed_fault_lines(const std::vector<std::string>& sentences, std::vector<std::string>& lines) {
  constexpr std::size_t kMostShown = 4;
  for (std::size_t at = 0; at < std::min(sentences.size(), kMostShown); ++at) lines.push_back(sentences[at]);
  if (sentences.size() > kMostShown)
    lines.push_back(fmt::format("and {} more; see {} with --json", sentences.size() - kMostShown, kMissedFaultsMember));
}

std::vector<std::string> gap_sentences(const nlohmann::json& result, const char* member) {
  std::vector<std::string> sentences;
  for (const nlohmann::json& one : support::member_or_null(result, member))
    if (one.is_string()) sentences.push_back(one.get<std::string>());
  return sentences;
}

// Returns whether it is new.
bool add_gap_once(const char* member, const std::string& sentence, VerbResult& result) {
  nlohmann::json& list = result.details[member];
  if (std::find(list.begin(), list.end(), sentence) != list.end()) return false;
  list.push_back(sentence);
  return true;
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

void require_enough_runs(VerbResult& result) {
  constexpr double kLeastRuns = 50;
  const world::Scope scope = scope_of(result);
  const bool ran_out = !scope.limits.empty() && (scope.limits[0].name == "effort" || scope.limits[0].name == "cpu");
  if (!ran_out || exit_status(result) == kExitViolated || result.metrics["runs"] >= kLeastRuns) return;
  for (PropertyVerdict& verdict : result.verdicts)
    if (verdict.verdict == Verdict::kHolds && verdict.reason != VerdictReason::kWitnessed)
      verdict = unknown_verdict(
          verdict.property, VerdictReason::kTooFewRuns,
          fmt::format("the default effort allowed only {} of at least {} runs; set --effort or --budget",
                      result.metrics["runs"], kLeastRuns),
          verdict.seconds);
}

void note_shallow_pass(VerbResult& result) {
  constexpr double kFairRuns = 5'000;  // docs/search-benchmark.md
  const auto runs = result.metrics.find("runs");
  const auto effort = result.metrics.find("effort");
  if (runs == result.metrics.end() || effort == result.metrics.end() || runs->second < 1 || runs->second >= kFairRuns ||
      exit_status(result) != kExitHolds || result.metrics.contains("twins_scenarios"))
    return;
  const double needed = std::max(1.0, effort->second * kFairRuns / runs->second);
  const double unit = std::pow(10, std::floor(std::log10(needed)));  // one digit is as exact as the estimate
  result.details[kFairEffortMember] = unit * std::ceil(needed / unit);
}

void merge_shallow_pass(const VerbResult& one, VerbResult& all) {
  const nlohmann::json& effort = support::member_or_null(one.details, kFairEffortMember);
  if (support::member_or_null(all.details, kFairEffortMember) < effort) all.details[kFairEffortMember] = effort;
}

std::string shallow_pass_in(const nlohmann::json& result) {
  const nlohmann::json& effort = support::member_or_null(result, kFairEffortMember);
  return effort.is_number() ? fmt::format("shallow, a fair search takes --effort {}", effort.get<double>()) : "";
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

void add_ignored_setting(const std::string& sentence, VerbResult& result) {
  if (add_gap_once(kIgnoredSettingsMember, sentence, result)) result.lines.push_back(sentence);
}

void forget_ignored_settings(std::string_view section, VerbResult& result) {
  const std::vector<std::string> sentences = gap_sentences(result.details, kIgnoredSettingsMember);
  if (sentences.empty()) return;
  result.details.erase(kIgnoredSettingsMember);
  for (const std::string& sentence : sentences) {
    std::erase(result.lines, sentence);
    if (!sentence.starts_with(section)) add_ignored_setting(sentence, result);
  }
}

void merge_gaps(const VerbResult& one, VerbResult& all) {
  for (const char* member : {kMissedFaultsMember, kIgnoredSettingsMember})
    for (const std::string& sentence : gap_sentences(one.details, member)) add_gap_once(member, sentence, all);
}

std::vector<std::string> gap_lines(const VerbResult& result) {
  return gap_lines_in(result.details);
}

std::vector<std::string> gap_lines_in(const nlohmann::json& result) {
  std::vector<std::string> lines;
  for (const auto& [property, reason] : support::member_or_null(result, kSetAsideMember).items())
    if (reason.is_string()) lines.push_back(set_aside_line(property, reason.get<std::string>()));
  add_missed_fault_lines(gap_sentences(result, kMissedFaultsMember), lines);
  std::ranges::move(gap_sentences(result, kIgnoredSettingsMember), std::back_inserter(lines));
  return lines;
}

}  // namespace parley::experiment
