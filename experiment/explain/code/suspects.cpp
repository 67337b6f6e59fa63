#include "experiment/explain/code/suspects.hpp"

#include <algorithm>
#include <cmath>

#include "experiment/explain/code/source_functions.hpp"
#include "experiment/explain/code/spectrum.hpp"

namespace parley::explain {
namespace {

// All functions of one step tell the runs apart about equally well, so a function's role counts too. The weights are
// fitted to the tuning group of bench/mutants/suspects.py.
constexpr double kSuspicionWeight = 7.8;
constexpr double kLatenessWeight = 1.65;  // of its first step, and of its last
constexpr double kBreaksInvariantWeight = 1.6;
constexpr double kAdmitsLieWeight = 1.2;
constexpr double kProcedureWeight = 0.3;
constexpr double kRuleWeight = 0.2;
constexpr double kTestsWeight = 0.8;    // times the logarithm of its tests
constexpr double kSharedWeight = -0.4;  // times the logarithm of the kinds of events that reach it
constexpr double kDispatchWeight = -0.7;

// These only choose the line and the condition that are shown for a function.
constexpr double kConditionCost = 0.02;
constexpr double kFieldCost = 0.01;
constexpr double kGuardBonus = 0.015;

constexpr std::size_t kRankedSuspects = 5;

struct Candidate {
  FunctionWords words;
  std::set<std::string> events = {};
  std::size_t first_step = 0;
  std::size_t last_step = 0;
  bool is_rule = false;
  bool meets_lie = false;
  double suspicion = 0;
  double clarity = -1;  // of `shown`
  Suspect shown = {};
};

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

bool has_any(const std::set<std::string>& words, const std::set<std::string>& wanted) {
  return std::ranges::any_of(wanted, [&](const std::string& word) { return words.contains(word); });
}

double score_of(const Candidate& candidate, const ObservedRun& run) {
  const std::set<std::string>& head = candidate.words.head;
  double score = kSuspicionWeight * candidate.suspicion + kSharedWeight * std::log(candidate.events.size());
  score += kLatenessWeight * static_cast<double>(candidate.first_step + candidate.last_step) /
           static_cast<double>(run.steps.size());
  if (run.breaks_invariant && candidate.last_step + 1 == run.steps.size()) score += kBreaksInvariantWeight;
  // A lie that shrinking has kept got past the handler of its kind, and past every predicate that this called.
  if (candidate.meets_lie && (head.contains("bool") || has_any(head, candidate.events))) score += kAdmitsLieWeight;
  if (candidate.is_rule) score += kRuleWeight;
  score += kTestsWeight * std::log1p(candidate.words.tests + (candidate.is_rule ? 1 : 0));
  if (head.contains("void")) score += kProcedureWeight;
  if (only_dispatches(candidate.words)) score += kDispatchWeight;
  return score;
}

// Among hundreds of conditions, some fit by accident. One counts against a function only if that names its fields.
void weigh_site(const Spectrum& spectrum, const std::vector<NamedCondition>& conditions, const LineCounter& counter,
                std::size_t id, Candidate& candidate) {
  const Site& site = counter.sites()[id];
  const SourceFunction& function = counter.functions()[site.function];
  const std::string& line = function.lines[site.line - function.first];
  const bool is_guard = line.find("if (") != std::string::npos || line.find("if(") != std::string::npos;
  const bool is_brace = line.find_first_not_of(" {});") == std::string::npos;
  for (const Spectrum::Cell& cell : spectrum.cells_of(id)) {
    const NamedCondition& condition = conditions[cell.condition];
    const auto is_named = [&](const std::string& field) { return candidate.words.all.contains(field); };
    const bool is_known = std::ranges::all_of(condition.fields, is_named);
    const double suspicion = spectrum.suspicion(cell.runs);
    if (cell.condition == 0 || (is_known && !condition.fields.empty()))
      candidate.suspicion = std::max(candidate.suspicion, suspicion);
    if (!is_known && !candidate.words.head.contains(condition.event)) continue;
    const double cost = kConditionCost + kFieldCost * static_cast<double>(condition.fields.size());
    const double clarity = is_brace ? 0 : suspicion + (is_guard ? kGuardBonus : 0) - (cell.condition == 0 ? 0 : cost);
    if (std::pair(clarity, site.line) <= std::pair(candidate.clarity, candidate.shown.line)) continue;
    candidate.clarity = clarity;
    candidate.shown = {site.function, site.line, cell.step, condition.text, cell.runs.failing, cell.runs.passing};
  }
}

// The functions that ran, with their roles.
std::map<std::size_t, Candidate> candidates_in(const ObservedRun& run, const LineCounter& counter,
                                               const Conditions& conditions, const std::set<std::size_t>& lies) {
  std::map<std::size_t, Candidate> candidates;
  for (std::size_t at = 0; at < run.steps.size(); ++at) {
    for (const std::uint32_t id : run.steps[at].sites) {
      const auto [known, is_new] = candidates.try_emplace(counter.sites()[id].function);
      Candidate& candidate = known->second;
      if (is_new) candidate = {.words = words_of(counter.functions()[known->first]), .first_step = at};
      candidate.events.insert(conditions.text_of(run.steps[at].conditions.front()));
      candidate.last_step = at;
      candidate.meets_lie |= lies.contains(at);
    }
  }
  for (auto& [function, candidate] : candidates) {
    if (candidate.words.head.contains("void")) continue;
    candidate.is_rule = candidate.words.head.contains("bool");
    for (const auto& caller : candidates)
      candidate.is_rule |= is_rule_of(caller.second.words, counter.functions()[function]);
  }
  return candidates;
}

}  // namespace

bool is_rule_of(const FunctionWords& caller, const SourceFunction& function) {
  return caller.rules.contains(function.name.substr(0, function.name.find('(')));
}

bool only_dispatches(const FunctionWords& words) {
  return has_any(words.all, {"get_if", "visit", "holds_alternative"}) &&
         !has_any(words.all, {"send", "broadcast", "multicast", "emit", "persist"});
}

void rank_suspects(const Script& script, Symptom symptom, std::size_t budget, LineCounter& counter, CodeReport& report,
                   const std::set<std::size_t>& lies) {
  Conditions conditions;
  Spectrum spectrum(counter.sites().size());
  observe_neighbours(script, symptom, budget, counter, conditions, [&](const ObservedRun& run) { spectrum.add(run); });
  report.failing = spectrum.total().failing;
  report.passing = spectrum.total().passing;
  std::vector<NamedCondition> named;
  for (const ConditionId id : spectrum.conditions())
    named.push_back(name_condition(id == 0 ? "" : conditions.text_of(id)));

  const ObservedRun& run = spectrum.counterexample();
  std::map<std::size_t, Candidate> candidates = candidates_in(run, counter, conditions, lies);
  for (std::size_t id = 0; id < counter.sites().size(); ++id)
    if (!spectrum.cells_of(id).empty())
      weigh_site(spectrum, named, counter, id, candidates.at(counter.sites()[id].function));

  std::multimap<double, const Suspect*, std::greater<>> ranked;
  for (const auto& [function, candidate] : candidates) ranked.emplace(score_of(candidate, run), &candidate.shown);
  for (const auto& [score, suspect] : ranked)
    if (report.suspects.size() < kRankedSuspects) report.suspects.push_back(*suspect);
}

}  // namespace parley::explain
