#include "explain/steps/cycle.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>

#include "checker/campaign/hosted_usage.hpp"
#include "experiment/traces/causality.hpp"
#include "explain/steps/faults.hpp"

namespace parley::explain {
namespace {

std::vector<Fact> recurring_actions(const world::Trace& trace, std::size_t from) {
  struct Action {
    std::size_t first = 0;
    std::size_t count = 0;
    std::set<std::uint32_t> processes = {};
  };
  // Messages still reach a process that the strategy `crash` has stopped, but it does nothing with them.
  std::set<std::uint32_t> stopped = crash_only_in(trace);
  for (std::size_t at = from; at < trace.steps.size(); ++at)
    if (const world::TraceStep& step = trace.steps[at]; !step.sends.empty() || !step.outputs.empty())
      stopped.erase(step.process);
  std::map<std::string, Action> actions;
  for (std::size_t at = from; at < trace.steps.size(); ++at) {
    if (stopped.contains(trace.steps[at].process)) continue;
    Action& action = actions.try_emplace(traces::action_of(trace.steps[at]), Action{at}).first->second;
    ++action.count;
    action.processes.insert(trace.steps[at].process);
  }
  std::vector<Fact> facts;
  for (const auto& [text, action] : actions) {
    const std::string who = process_names({action.processes.begin(), action.processes.end()});
    const std::string times = action.count > 1 ? fmt::format(" ({} times)", action.count) : "";
    facts.push_back(
        {action.first, traces::is_of_plain_model(trace) ? text + times : fmt::format("{}: {}{}", who, text, times)});
  }
  std::ranges::sort(facts, {}, &Fact::step);
  return facts;
}

// What the repetitions change at all, such as a view number.
std::vector<Fact> drift_after(const world::Trace& trace, std::size_t from, const traces::TypedValues* typed) {
  constexpr std::size_t kMaxProcesses = 2;
  std::map<std::uint32_t, std::pair<const std::string*, const std::string*>> states;
  for (std::size_t at = from; at < trace.steps.size(); ++at)
    if (const world::TraceStep& step = trace.steps[at]; !step.state_text.empty())
      states.try_emplace(step.process, &step.state_text, nullptr).first->second.second = &step.state_text;
  std::vector<Fact> facts;
  std::vector<std::uint32_t> unchanged;
  std::vector<std::uint32_t> others;
  traces::ValueTable values(typed);
  for (const auto& [process, ends] : states) {
    const traces::ValueId first = values.add_state(*ends.first);
    const traces::ValueId last = values.add_state(*ends.second);
    if (first == last || facts.size() == kMaxProcesses) {
      (first == last ? unchanged : others).push_back(process);
      continue;
    }
    facts.push_back({std::nullopt, fmt::format("meanwhile p{} changes", process), "",
                     values.compare(first, last, kValueWidth / 2)});
  }
  if (!others.empty()) facts.push_back({std::nullopt, "also changed: " + process_names(others)});
  const char* same = faults::hosted_keeps_nodes ? "with the same view at the end: " : "in the same state at the end: ";
  if (!unchanged.empty()) facts.push_back({std::nullopt, same + process_names(unchanged)});
  return facts;
}

}  // namespace

Section describe_cycle(const world::Trace& trace, const traces::Cycle& cycle, const traces::TypedValues* typed) {
  constexpr std::size_t kMaxActions = 8;
  Section section{cycle.is_exact ? fmt::format("After {} steps, a cycle of {} repeats forever", cycle.from,
                                               cycle.until - cycle.from)
                                 : fmt::format("After {} steps, the remaining {} repeat these kinds of steps",
                                               cycle.from, trace.steps.size() - cycle.from),
                  recurring_actions(trace, cycle.from)};
  if (trace.repeats_from)
    section.title = fmt::format(
        "After {} steps, the processes only repeat these kinds of steps; the trace has one turn", cycle.from);
  if (const std::size_t all = section.facts.size(); all > kMaxActions) {
    section.facts.resize(kMaxActions);
    section.facts.push_back({std::nullopt, fmt::format("and {} more kinds", all - kMaxActions)});
  }
  if (!cycle.is_exact) std::ranges::move(drift_after(trace, cycle.from, typed), std::back_inserter(section.facts));
  return section;
}

}  // namespace parley::explain
