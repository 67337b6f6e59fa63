#include "verbs/driver/totals.hpp"

#include <fmt/format.h>

#include "experiment/evidence.hpp"
#include "experiment/merge.hpp"
#include "experiment/scope.hpp"
#include "support/counted.hpp"
#include "support/lenient_json.hpp"

namespace parley::driver {
namespace {

using experiment::Gravity;
using experiment::PropertyVerdict;
using experiment::VerdictReason;

// In the order of Ending.
constexpr std::array<std::string_view, 9> kEndingNames{"budget",    "effort",    "time",   "cpu",  "finding",
                                                       "first_run", "interrupt", "memory", "error"};

Gravity weight_of(const PropertyVerdict& verdict) {
  return experiment::gravity_of(verdict, experiment::MergedParts::kSamples);
}

Tally& tally_of(const std::string& property, std::vector<Tally>& tallies) {
  for (Tally& tally : tallies)
    if (tally.other.property == property) return tally;
  return tallies.emplace_back(
      Tally{{property, Verdict::kViolated}, experiment::unknown_verdict(property, VerdictReason::kCutShort, "")});
}

void add_verdict(PropertyVerdict verdict, const Batch& batch, Journal& journal) {
  verdict.note.resize(std::min(verdict.note.size(), verdict.note.find('\n')));
  if (journal.batches > 0 || verdict.seconds == 0) verdict.seconds = journal.total.seconds;
  Tally& tally = tally_of(verdict.property, journal.tallies);
  if (verdict.verdict == Verdict::kViolated) {
    if (tally.violations++ == 0) tally.violation = verdict;
    return;
  }
  const Gravity weight = weight_of(verdict);
  if (weight == Gravity::kUndecided) ++tally.undecided;
  if (weight == Gravity::kHolds || weight == Gravity::kCutShort) tally.holding_runs += batch.spent.runs;
  const bool says_more = batch.spent.runs > journal.longest_batch || tally.other.note.empty();
  if (weight > weight_of(tally.other) || (weight == weight_of(tally.other) && says_more)) tally.other = verdict;
}

// Most metrics are counts.
void add_metric(const std::string& name, double value, std::map<std::string, double>& metrics) {
  constexpr std::array kOfFirstFinding{"first_", "shrunk_", "recorded_"};
  constexpr std::array kHighest{"longest_", "latest_",  "handler_lines", "configurations",
                                "twins_",   "startup_", "steps_compared"};
  const auto begins_it = [&](const char* start) { return name.starts_with(start); };
  const auto [entry, is_first] = metrics.try_emplace(name, value);
  if (is_first || std::ranges::any_of(kOfFirstFinding, begins_it)) return;
  entry->second = std::ranges::any_of(kHighest, begins_it) ? std::max(entry->second, value) : entry->second + value;
}

// `first` prevails, but a limit that either names stays.
nlohmann::json merged_details(const nlohmann::json& first, const nlohmann::json& second) {
  VerbResult merged;
  merged.details = second.is_null() ? nlohmann::json::object() : second;
  const world::Scope scope = experiment::scope_of(merged);
  if (!first.is_null()) merged.details.update(first);
  experiment::add_scope(scope, merged);
  return std::move(merged.details);
}

std::string ending_text(const Plan& plan, const Journal& journal, Ending ending) {
  const double effort = plan.budget.effort.value_or(1);
  switch (ending) {
    case Ending::kRuns:
      return "--budget";
    case Ending::kEffort:
      return fmt::format("--effort {}", effort);
    case Ending::kTime:
      return "the time limit";
    case Ending::kCpuCap:
      return fmt::format("the cap on CPU time, at {:.0f} % of --effort {}", 100 * journal.of_budget.effort / effort,
                         effort);
    case Ending::kFinding:
      return "the finding";
    case Ending::kUndecided:
      return "a limit of the model";
    case Ending::kInterrupt:
      return "--timeout or an interrupt";
    case Ending::kMemory:
      return plan.max_memory_mib ? fmt::format("--max-memory {}", *plan.max_memory_mib) : "--max-memory";
    case Ending::kError:
      break;
  }
  return "an error";
}

// A search that was killed has left its groups, but no batch.
std::vector<Tally> tallies_with_groups(const Journal& journal) {
  std::vector<Tally> tallies = journal.tallies;
  for (const Group& group : journal.groups) {
    Tally& tally = tally_of(group.cause.property, tallies);
    if (group.is_violation) {
      tally.violations = std::max<std::uint64_t>(tally.violations, 1);
    } else if (tally.undecided == 0) {
      tally.other = {group.cause.property, Verdict::kUnknown, 0, "undecided in the run " + group.stem};
    }
  }
  return tallies;
}

bool is_violated_only_as_known(const std::string& property, const Journal& journal) {
  std::set<bool> known;
  for (const Group& group : journal.groups)
    if (group.violated.contains(property)) known.insert(group.is_known);
  return known == std::set{true};
}

PropertyVerdict verdict_of(const Tally& tally, const Route& route, const Journal& journal, Ending ending) {
  const bool is_known = is_violated_only_as_known(tally.other.property, journal);
  const bool is_undecided = weight_of(tally.other) == Gravity::kUndecided;
  if (tally.violations > 0 && !(is_known && is_undecided)) {
    PropertyVerdict verdict = tally.violation;
    if (journal.batches > 1 && verdict.reason == VerdictReason::kSampled)
      verdict.note = fmt::format("in {} of {} runs", tally.violations, journal.total.runs);
    if (!is_known) return verdict;
    verdict.reason = VerdictReason::kKnown;
    verdict.note = "only by known findings";
    return verdict;
  }
  PropertyVerdict verdict = tally.other;
  if (journal.batches > 1) verdict.seconds = journal.total.seconds;
  if (tally.undecided > 0 && !route.is_search && journal.total.runs > 1)
    verdict.note = fmt::format("in {} of {} runs: {}", tally.undecided, journal.total.runs, verdict.note);
  if (verdict.verdict != Verdict::kHolds || verdict.reason == VerdictReason::kWitnessed) return verdict;
  const std::string sampled = "not broken in " + counted(tally.holding_runs, "run");
  if (cuts_short(ending))
    return experiment::unknown_verdict(verdict.property, VerdictReason::kCutShort, sampled, verdict.seconds);
  if (journal.batches > 1 && verdict.reason == VerdictReason::kSampled) verdict.note = sampled;
  return verdict;
}

void add_groups(const Plan& plan, const Journal& journal, VerbResult& result) {
  const auto findings = std::ranges::count_if(journal.groups, &Group::is_violation);
  result.metrics["findings"] = static_cast<double>(findings);
  for (const Group& group : journal.groups) {
    if (group.is_known) continue;
    const bool is_listed = group.is_violation && findings > 1;
    if (is_listed) result.lines.push_back(group.stem + ":");
    for (const std::string& line : group.lines) result.lines.push_back((is_listed ? "  " : "") + line);
  }
  for (const Group& group : journal.groups)
    for (const Cause& cause : plan.known)
      if (group.is_new_finding() && group.is_shrunk && group.cause.covers(cause))
        result.lines.push_back(fmt::format(R"(if {} is the known "{}", shorten that line to "{}")", group.stem,
                                           cause.line(), group.cause.line()));
  for (const Group& group : journal.groups)
    for (const Cause& cause : plan.known)
      if (group.cause.is_specific() && !cause.is_specific() && cause.covers(group.cause))
        result.lines.push_back(fmt::format(R"(the known "{}" would cover other bugs too; this one is "{}")",
                                           cause.line(), group.cause.line()));
  for (const Cause& cause : plan.known)
    if (std::ranges::none_of(journal.groups, [&](const Group& one) { return one.is_known && cause.covers(one.cause); }))
      result.lines.push_back("this known finding did not occur: " + cause.line());
}

}  // namespace

Ending ending_named(std::string_view name) {
  const auto* const found = std::ranges::find(kEndingNames, name);
  check(found != kEndingNames.end(), "the first limit of a search says what ended it");
  return static_cast<Ending>(found - kEndingNames.begin());
}

void add_batch(const Route& route, const Batch& batch, Journal& journal) {
  constexpr std::size_t kMostLines = 30;
  const VerbResult& result = batch.result;
  for (const PropertyVerdict& verdict : result.verdicts) add_verdict(verdict, batch, journal);
  for (const auto& [name, value] : result.metrics) add_metric(name, value, journal.metrics);
  journal.facts.insert(result.facts.begin(), result.facts.end());
  const bool is_longest = batch.spent.runs > journal.longest_batch || journal.batches == 0;
  // A fault is missed only if every batch has missed it.
  nlohmann::json missed;
  for (const nlohmann::json& fault : support::member_or_null(result.details, "missed_faults")) {
    const nlohmann::json& before = support::member_or_null(journal.details, "missed_faults");
    if (journal.batches == 0 || std::find(before.begin(), before.end(), fault) != before.end()) missed.push_back(fault);
  }
  journal.details =
      is_longest ? merged_details(result.details, journal.details) : merged_details(journal.details, result.details);
  journal.details.erase("missed_faults");
  if (!missed.is_null()) journal.details["missed_faults"] = std::move(missed);
  if (route.is_search && is_longest) journal.lines = result.lines;
  for (const std::string& line : result.lines)
    if (!route.is_search && journal.lines.size() < kMostLines && std::ranges::count(journal.lines, line) == 0)
      journal.lines.push_back(line);
  // What an interrupted search says of itself must not outlast a later one.
  if (is_longest && !(batch.ending && cuts_short(*batch.ending))) journal.longest_batch = batch.spent.runs;
  ++journal.batches;
}

VerbResult result_of(const Route& route, const Plan& plan, const Journal& journal, Ending ending) {
  VerbResult result;
  result.metrics = journal.metrics;
  result.facts = journal.facts;
  const double runs = result.metrics["runs"] = static_cast<double>(journal.total.runs);
  if (journal.batches > 1) result.metrics["runs_per_second"] = runs / journal.total.seconds;
  if (route.is_search && plan.keeps_going) result.metrics["campaigns"] = static_cast<double>(journal.batches);
  for (const Tally& tally : tallies_with_groups(journal))
    result.verdicts.push_back(verdict_of(tally, route, journal, ending));
  if (result.verdicts.empty() || (cuts_short(ending) && experiment::exit_status(result) == experiment::kExitHolds))
    result.verdicts.push_back(experiment::unknown_verdict(
        "runs_complete", VerdictReason::kCutShort, runs == 0 ? "stopped before the first run ended" : "stopped early"));
  add_groups(plan, journal, result);
  if (route.is_search && plan.keeps_going && journal.batches > 1 && !journal.lines.empty())
    result.lines.emplace_back("the search began again after each finding; what follows is from its longest part");
  result.lines.insert(result.lines.end(), journal.lines.begin(), journal.lines.end());

  world::Scope own;
  own.limit(
      std::string(kEndingNames[static_cast<std::size_t>(ending)]), true,
      fmt::format("{}, ended by {}", counted(journal.total.runs, "sampled run"), ending_text(plan, journal, ending)));
  own.limit("known", std::ranges::any_of(journal.groups, &Group::is_known),
            "a known finding ends its run, and can hide another");
  own.limit("groups", journal.ungrouped > 0,
            fmt::format("{} findings were not kept, beyond {} causes for one property", journal.ungrouped,
                        Journal::kMostGroups));
  experiment::add_scope(own, result);
  result.details = merged_details(result.details, journal.details);
  experiment::forget_gaps_with_verdicts(result);
  return result;
}

}  // namespace parley::driver
