#include "checker/derive/monitor.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <ranges>

namespace parley::derive {
namespace {

// A monitor of values in {0, 1} has a dozen controls. One that counts outputs has no bound.
constexpr std::size_t kMostControls = 200;
// More alternatives are replaced by what they have in common.
constexpr std::size_t kMostAlternatives = 24;

NotDerivable problem_at(const SourceLine& place, std::string_view text) {
  return NotDerivable{fmt::format("{}:{}: {}", place.file, place.line, text)};
}

// Keeps only the minimal sets. Returns whether anything has changed.
bool add_alternative(std::set<std::set<Outputs>>& alternatives, std::set<Outputs> added) {
  if (std::ranges::any_of(alternatives, [&](const auto& old) { return std::ranges::includes(added, old); }))
    return false;
  if (alternatives.size() >= kMostAlternatives)
    for (const std::set<Outputs>& old : alternatives)
      std::erase_if(added, [&](const Outputs& one) { return !old.contains(one); });
  std::erase_if(alternatives, [&](const auto& old) { return std::ranges::includes(old, added); });
  alternatives.insert(std::move(added));
  return true;
}

bool starts_with(const Outputs& whole, const Outputs& start) {
  return start.size() <= whole.size() && std::equal(start.begin(), start.end(), whole.begin());
}

}  // namespace

MonitorStates::MonitorStates(Handlers& handlers, const Process& process, const Rules& rules, Arithmetic& arithmetic,
                             const Limits& limits)
    : handlers_(handlers), process_(process), rules_(rules), arithmetic_(arithmetic) {
  for (const Transition& transition : process.transitions) {
    const Location& source = process.locations[transition.source];
    if (!rules.reachable.contains(transition.source) || !rules.reachable.contains(transition.target)) continue;
    History history{source.role, source.outputs};
    for (const Effect& effect : transition.path->effects) {
      if (effect.kind != Effect::Kind::kEmit || !is_observed(source.role)) continue;
      next_outputs_[history].insert(effect.item);
      history.second = with_output(history.second, effect.item);
    }
  }
  Control first{{}, {std::set<Outputs>()}};
  for (const Location& location : process.locations) {
    if (location.stage != Location::Stage::kUnstarted) continue;
    first.possible.insert({location.role, {}});
    records_[{location.role, {}}] = location.role.may_crash ? Record() : words_.correct;
  }
  for (const Path& path : paths(kAnonymous, 0, {}, {Input::Kind::kMonitorStart})) controls_[path.control] = first;
  for (bool has_grown = true; has_grown && !words_.is_stale;) {
    has_grown = false;
    for (const auto& [control, known] : std::map(controls_))
      for (const History& history : known.possible) {
        if (limits.reached()) throw NotDerivable("stopped while the states of the monitor were derived");
        for (const Item output : next_outputs_[history]) has_grown = observe(control, history, output) || has_grown;
      }
  }
  if (observing_reads_correct_ && !words_.is_stale && ignores_faulty()) may_hear_faulty_ = false;
}

// Whether no output of a process outside `correct` changes anything, whenever it comes. Then it makes no difference
// that the monitor is uniform, as durable state makes each one.
bool MonitorStates::ignores_faulty() try {
  for (const Item control : controls_ | std::views::keys)
    for (const auto& [history, outputs] : next_outputs_)
      for (const Item output : outputs)
        for (const Path& path : paths(history.first.name, control, {}, {Input::Kind::kOutput, output}))
          if (path.control != control || !path.own.empty()) return false;
  return true;
} catch (const NotDerivable&) {
  return false;
}

std::vector<Path> MonitorStates::paths(Who name, Item control, const Record& own, const Input& input) {
  const auto is_feasible = [&](const Constraints& condition) {
    return arithmetic_.is_feasible(joined(facts_of(words_), condition));
  };
  const auto [entry, is_new] = paths_.try_emplace({name, control, own, input});
  if (is_new) entry->second = handlers_.paths(name, control, own, {input}, is_feasible);
  for (const Path& path : entry->second)
    if (path.ending != Path::Ending::kReturns) throw problem_at(path.place, path.problem);
  return entry->second;
}

// Returns whether it has learned anything. The conditions of the paths are ignored, which only allows more.
bool MonitorStates::observe(Item control, const History& history, Item output) {
  const History next{history.first, with_output(history.second, output)};
  const Control before = controls_.at(control);
  const Item correct = words_.correct.begin()->first;
  const Input input{Input::Kind::kOutput, output};
  const std::vector<Path> found = paths(history.first.name, control, records_.at(history), input);
  if (may_hear_faulty_) {
    std::vector<Path> if_crashed =
        paths(history.first.name, control, with_entries(records_.at(history), {{correct, kAbsent}}), input);
    observing_reads_correct_ = observing_reads_correct_ || found.size() != 1 || if_crashed.size() != 1 ||
                               found[0].control != if_crashed[0].control ||
                               found[0].own != with_entries(if_crashed[0].own, words_.correct);
  }
  bool has_grown = false;
  for (const Path& path : found) {
    if (records_.emplace(next, path.own).first->second != path.own)
      throw problem_at(path.place,
                       "what the monitor keeps about a process depends on others, or on more than two "
                       "equal outputs; keep for each process only what it has emitted");
    Control& after = controls_[path.control];
    if (controls_.size() > kMostControls)
      throw problem_at(path.place,
                       "the monitor has too many states; keep sets of ids and values, and no counts or lists");
    const std::size_t size = after.possible.size();
    after.possible.insert(before.possible.begin(), before.possible.end());
    after.possible.insert(next);
    has_grown = has_grown || after.possible.size() > size;
    for (std::set<Outputs> needed : before.needed) {
      for (Outputs start = next.second; !start.empty(); start.pop_back()) needed.insert(start);
      has_grown = add_alternative(after.needed, std::move(needed)) || has_grown;
    }
  }
  return has_grown;
}

Locations MonitorStates::where(FunctionRef<bool(const Location&, const Record&)> is_one) const {
  Locations found;
  for (const std::size_t index : rules_.reachable) {
    const Location& location = process_.locations[index];
    if (location.stage == Location::Stage::kStuck) continue;
    const auto record = records_.find({location.role, is_observed(location.role) ? location.outputs : Outputs()});
    if (is_one(location, record == records_.end() ? Record() : record->second)) found.insert(index);
  }
  return found;
}

Constraints MonitorStates::condition_of(const Path& path, Violations& found) const {
  Constraints rows;
  for (const Constraint& constraint : path.condition) {
    Sum sum;
    for (const auto& [variable, coefficient] : constraint.terms) {
      const VariableInfo& info = words_.variables[variable];
      const auto is_counted = [&](const Location&, const Record& record) { return matches(record, info.pattern); };
      const Sum term = info.kind == VariableInfo::Kind::kParameter
                           ? Sum{{variable, 1}}
                           : variable_of(where(is_counted), found.totals, kFirstTotal);
      if (!term.empty()) sum[term.begin()->first] += coefficient;
    }
    rows.insert(at_least_zero(sum, constraint.constant));
  }
  for (const auto& read : path.before) {
    // A Byzantine process is in no location, and its record is empty.
    const bool fits_empty = has_entries({}, read.second);
    const Locations telling = where([&](const Location& location, const Record& record) {
      return location.role.name == read.first && has_entries(record, read.second) != fits_empty;
    });
    rows.insert(
        at_least_zero(variable_of(telling, found.totals, kFirstTotal, fits_empty ? -1 : 1), fits_empty ? 0 : -1));
  }
  return rows;
}

// A faulty process may also just crash, and a uniform monitor has then seen its outputs. The automaton takes it for a
// slow correct process in safety, and for a Byzantine one in liveness. The property must not depend on the difference.
void MonitorStates::refuse_if_crashes_matter(const PropertyOfMonitor& property,
                                             const std::map<Item, std::vector<Path>>& failing) const {
  if (!may_hear_faulty_) return;
  const auto [correct, present] = *words_.correct.begin();
  const auto is_harmless = [&, cell = correct, value = present](const std::vector<CellTest>& tests) {
    return property.is_safety ? std::ranges::count(tests, cell, &CellTest::cell) == 0
                              : std::ranges::count(tests, CellTest{cell, value}) > 0;
  };
  for (const auto& [control, paths] : failing)
    for (const Path& path : paths) {
      bool matters = observing_reads_correct_ || !path.before.empty();
      for (const Constraint& constraint : path.condition)
        for (const auto& [variable, coefficient] : constraint.terms)
          matters = matters || !std::ranges::all_of(words_.variables[variable].pattern, is_harmless);
      for (const auto& [other, others] : failing)
        matters = matters || (!property.is_safety && std::ranges::count(others, path.condition, &Path::condition) == 0);
      if (matters)
        throw problem_at(path.place,
                         "this property may depend on the outputs of faulty processes, which a uniform monitor "
                         "sees, and any with durable state; let observe ignore those who are not in correct");
    }
}

Violations MonitorStates::violations_of(Item property) {
  std::map<Item, std::vector<Path>> failing;
  for (const auto& [control, known] : controls_)
    failing[control] = paths(kAnonymous, control, {}, {Input::Kind::kProperty, property});
  refuse_if_crashes_matter(words_.properties[property], failing);
  Violations found;
  for (const auto& [control, paths] : failing) {
    const Control& known = controls_.at(control);
    const Locations impossible = where([&](const Location& location, const Record&) {
      return is_observed(location.role) && !known.possible.contains({location.role, location.outputs});
    });
    for (const Path& path : paths)
      for (const std::set<Outputs>& needed : known.needed) {
        Constraints rows = condition_of(path, found);
        rows.insert(at_least_zero(variable_of(impossible, found.totals, kFirstTotal, -1)));
        for (const Outputs& start : needed) {
          const Locations after = where([&](const Location& location, const Record&) {
            return is_observed(location.role) && starts_with(location.outputs, start);
          });
          rows.insert(at_least_zero(variable_of(after, found.totals, kFirstTotal), -1));
        }
        if (const auto left = without_counters(rows, rules_.assumptions, words_, arithmetic_))
          found.cases.insert(*left);
      }
  }
  return found;
}

}  // namespace parley::derive
