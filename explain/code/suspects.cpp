#include "explain/code/suspects.hpp"

#include <algorithm>
#include <cmath>

#include "explain/code/clues.hpp"
#include "explain/code/decisive_step.hpp"
#include "explain/code/slice.hpp"
#include "explain/code/spectrum.hpp"

namespace parley::explain {
namespace {

// The weights are fitted to the tuning group of bench/mutants/suspects.py. First those of the comparison of runs.
constexpr double kSuspicionWeight = 0.8;
constexpr double kForesightWeight = 2.4;
// Those of the clues.
constexpr double kUnsavedWeight = 3.4;
constexpr double kChecksLieWeight = 2.1;
constexpr double kReadsLieWeight = 2.4;
constexpr double kViolationSliceWeight = 2.3;
constexpr double kDecisiveSliceWeight = 1.1;
constexpr double kIdlesWeight = 1.6;
constexpr double kUnreachedWeight = 1.8;
// Many functions of one step have the same evidence, so a function's role counts too.
constexpr double kLatenessWeight = 2.2;  // of its first step
constexpr double kTestsWeight = 0.7;     // times the logarithm of its tests
constexpr double kDispatchWeight = -1.1;
// In Python, helpers of one line run in most steps, and inherit the evidence against their callers. This weight is
// fitted to bench/python_suspects.py.
constexpr double kUntriedWeight = 0.5;  // times the logarithm of its lines per step in which it ran

// These only choose the line and the condition that are shown for a function.
constexpr double kConditionCost = 0.02;
constexpr double kFieldCost = 0.01;
constexpr double kGuardBonus = 0.015;

constexpr std::size_t kRankedSuspects = 5;

struct Candidate {
  std::size_t first_step = 0;
  double suspicion = 0;
  double foresight = 0;  // the suspicion of a path that it takes before the last step
  double clarity = -1;   // of `shown`
  Suspect shown = {};
  double clue_score = 0;        // of all kinds of clues
  Clue clue = {.strength = 0};  // the one to show, with its weight as strength
};
using Candidates = std::map<std::size_t, Candidate>;

struct NamedCondition {
  std::string text;
  std::string event = {};  // only if the condition is about a field of it
  std::vector<std::string> fields = {};
};

NamedCondition name_condition(const std::string& text) {
  NamedCondition named{text};
  if (text.find('.') < text.find(' ')) named.event = text.substr(0, text.find('.'));
  for (std::size_t dot = text.find('.'); dot != std::string::npos; dot = text.find('.', dot + 1))
    named.fields.push_back(text.substr(dot + 1, text.find_first_of(" .[", dot + 1) - dot - 1));
  std::erase(named.fields, "size()");
  return named;
}

bool is_guard(const SourceFunction& function, std::uint32_t line) {
  const std::string& text = function.lines[line - function.first];
  return text.find("if (") != std::string::npos || text.find("if(") != std::string::npos;
}

// Among hundreds of conditions, some fit by accident. One counts against a function only if that names its fields.
void weigh_site(const Spectrum& spectrum, const std::vector<NamedCondition>& conditions, const RunCode& code,
                const Site& site, std::size_t id, Candidate& candidate) {
  const FunctionWords& words = code.words(site.function);
  const double bonus = is_guard(code.source(site.function), site.line) ? kGuardBonus : 0;
  const bool is_brace = !has_statement(code.source(site.function), site.line);
  for (const Spectrum::Cell& cell : spectrum.cells_of(id)) {
    const NamedCondition& condition = conditions[cell.condition];
    const auto is_named = [&](const std::string& field) { return words.all.contains(field); };
    const bool is_known = std::ranges::all_of(condition.fields, is_named);
    const double suspicion = spectrum.suspicion(cell.runs);
    if (cell.condition == 0 || (is_known && !condition.fields.empty()))
      candidate.suspicion = std::max(candidate.suspicion, suspicion);
    if (!is_known && !words.head.contains(condition.event)) continue;
    const double cost = kConditionCost + kFieldCost * static_cast<double>(condition.fields.size());
    const double clarity = is_brace ? 0 : suspicion + bonus - (cell.condition == 0 ? 0 : cost);
    if (std::pair(clarity, site.line) <= std::pair(candidate.clarity, candidate.shown.line)) continue;
    candidate.clarity = clarity;
    candidate.shown = {site.function, site.line, cell.step, condition.text, cell.runs.failing, cell.runs.passing};
  }
}

// A path that first appears in the last step fits the failing runs because it is their symptom. One that appears
// earlier, and fits about as well as anything does, is nearer to the cause.
void weigh_foresight(const Spectrum& spectrum, const std::vector<Site>& sites, Candidates& candidates) {
  constexpr double kSharpness = 16;
  if (spectrum.total().passing == 0) return;
  double best = 0;
  for (std::size_t id = 0; id < sites.size(); ++id)
    for (const Spectrum::Cell& cell : spectrum.cells_of(id)) best = std::max(best, spectrum.suspicion(cell.runs));
  const std::vector<ObservedStep>& steps = spectrum.counterexample().steps;
  for (std::size_t at = 0; at + 1 < steps.size(); ++at) {
    for (const std::uint32_t id : steps[at].sites) {
      double& foresight = candidates.at(sites[id].function).foresight;
      const double fit = spectrum.suspicion(spectrum.cells_of(id).front().runs) / best;
      foresight = std::max(foresight, std::pow(fit, kSharpness));
    }
  }
}

Candidates compare_paths(const Spectrum& spectrum, const Conditions& conditions, const RunCode& code,
                         const std::vector<Site>& sites) {
  Candidates candidates;
  const ObservedRun& run = spectrum.counterexample();
  for (std::size_t at = 0; at < run.steps.size(); ++at)
    for (const std::uint32_t id : run.steps[at].sites) candidates.try_emplace(sites[id].function, Candidate{at});
  std::vector<NamedCondition> named;
  for (const ConditionId id : spectrum.conditions())
    named.push_back(name_condition(id == 0 ? "" : conditions.text_of(id)));
  for (std::size_t id = 0; id < sites.size(); ++id)
    if (!spectrum.cells_of(id).empty())
      weigh_site(spectrum, named, code, sites[id], id, candidates.at(sites[id].function));
  weigh_foresight(spectrum, sites, candidates);
  return candidates;
}

// Of one kind, only a function's strongest clue counts.
void weigh_clues(double weight, Clues clues, Candidates& candidates) {
  std::ranges::stable_sort(clues, std::greater(), &Clue::strength);
  std::set<std::size_t> weighed;
  for (Clue& clue : clues) {
    const auto found = candidates.find(clue.function);
    if (found == candidates.end() || !weighed.insert(clue.function).second) continue;
    clue.strength *= weight;
    found->second.clue_score += clue.strength;
    Clue& best = found->second.clue;
    if (std::pair(clue.is_direct, clue.strength) > std::pair(best.is_direct, best.strength)) best = std::move(clue);
  }
}

bool concerns_durable(const Script& script, PropertySet broken) {
  const std::size_t first = script.config.table().facts.first_invariant;
  const std::span<const Invariant> invariants = invariants_of<Erased>(script.config.honest);
  for (std::size_t at = 0; at < invariants.size(); ++at)
    if (broken.contains(first + at) && !invariants[at].types.durable.empty()) return true;
  return false;
}

void weigh_decisive_step(const Script& script, const RunCode& code, std::size_t step, Candidates& candidates) {
  const auto message = default_value<Erased::Message>(script.config.honest);
  weigh_clues(kChecksLieWeight, checks_of_lie(code, step, *message.ref().type), candidates);
  weigh_clues(kDecisiveSliceWeight, slice_back(code, decisive_origins(code, step)), candidates);
}

double score_of(const Candidate& candidate, const RunCode& code, const ObservedRun& run) {
  const std::size_t function = candidate.shown.function;
  double score = kSuspicionWeight * candidate.suspicion + kForesightWeight * candidate.foresight + candidate.clue_score;
  score += kLatenessWeight * static_cast<double>(candidate.first_step) / static_cast<double>(run.steps.size());
  score += kTestsWeight * std::log1p(code.words(function).tests + (code.is_rule(function) ? 1 : 0));
  if (only_dispatches(code.words(function))) score += kDispatchWeight;
  if (const SourceFunction& source = code.source(function); source.file.ends_with(".py")) {
    double steps = 0;
    for (std::size_t at = 0; at < run.steps.size(); ++at) steps += code.path(at).contains(function) ? 1 : 0;
    score += kUntriedWeight * std::log(static_cast<double>(source.lines.size()) / std::max(steps, 1.0));
  }
  return score;
}

// With its clue, unless the comparison of runs says more.
Suspect suspect_of(const Candidate& candidate, const RunCode& code, std::uint32_t passing) {
  const Clue& clue = candidate.clue;
  const bool is_telling = candidate.shown.passing < passing;
  if (clue.text.empty() || (is_telling && !clue.is_direct)) return candidate.shown;
  Suspect suspect = candidate.shown;
  suspect.clue = "it " + clue.text;
  suspect.step = clue.step;
  const SourceFunction& source = code.source(clue.function);
  const auto merit = [&](std::uint32_t line) {
    return std::tuple(has_statement(source, line), line == candidate.shown.line, is_guard(source, line), line);
  };
  suspect.line = clue.line != 0 ? clue.line : std::ranges::max(code.path(clue.step).at(clue.function), {}, merit);
  return suspect;
}

}  // namespace

bool is_rule_of(const FunctionWords& caller, const SourceFunction& function) {
  return caller.rules.contains(plain_name(function));
}

bool only_dispatches(const FunctionWords& words) {
  return has_any(words.all, {"get_if", "visit", "holds_alternative"}) && !has_effects(words);
}

void rank_suspects(Script script, RunRecord record, Symptom symptom, std::size_t budget, LineCounter& counter,
                   CodeReport& report) {
  Conditions conditions;
  Spectrum spectrum(counter.sites().size());
  observe_neighbours(script, symptom, budget, counter, conditions, [&](const ObservedRun& run) { spectrum.add(run); });
  report.failing = spectrum.total().failing;
  report.passing = spectrum.total().passing;
  const ObservedRun& run = spectrum.counterexample();
  if (run.steps.empty()) return;
  script.events.resize(run.steps.size());  // an invariant may break early
  record.steps.resize(run.steps.size());
  const RunCode code(std::move(record), report);

  Candidates candidates = compare_paths(spectrum, conditions, code, counter.sites());
  if (concerns_durable(script, run.broken_invariants))
    weigh_clues(kUnsavedWeight, unsaved_writers(code, report.breaking), candidates);
  if (const std::optional<std::size_t> step = find_decisive_step(script, symptom, kUnobservedSpeedup * budget))
    weigh_decisive_step(script, code, *step, candidates);
  // Shrinking has left only the crashes that matter, although the run may need further faults after one.
  Clues lost;
  for (std::size_t step = 0; step < run.steps.size(); ++step)
    std::ranges::move(lost_writers(code, step), std::back_inserter(lost));
  weigh_clues(kUnsavedWeight, std::move(lost), candidates);
  weigh_clues(kReadsLieWeight, readers_of_lies(code), candidates);
  if (symptom.eventually.empty() || !run.broken_invariants.empty()) {
    weigh_clues(kViolationSliceWeight, slice_back(code, violation_origins(code, report.breaking)), candidates);
  } else {
    weigh_clues(kIdlesWeight, idling_checks(code), candidates);
    weigh_clues(kUnreachedWeight, unreached_lines(code, counter.sites()), candidates);
  }

  std::multimap<double, const Candidate*, std::greater<>> ranked;
  for (const auto& [function, candidate] : candidates) ranked.emplace(score_of(candidate, code, run), &candidate);
  for (const auto& [score, candidate] : ranked)
    if (report.suspects.size() < kRankedSuspects)
      report.suspects.push_back(suspect_of(*candidate, code, report.passing));
}

}  // namespace parley::explain
