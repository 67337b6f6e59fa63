#include "explain/steps/waiting.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>

#include "experiment/traces/timer_name.hpp"
#include "explain/foreign_names.hpp"
#include "explain/tampering.hpp"
#include "support/contain.hpp"
#include "support/counted.hpp"

namespace parley::explain {
namespace {

constexpr std::size_t kMaxWaiting = 4;

// The monitor after the outputs of `members`, as if only they were correct.
ErasedProblem monitor_of(const Rerun& rerun, const ProcessSet& members, std::uint32_t& progress) {
  ErasedProblem monitor = rerun.new_monitor(members);
  for (const Emitted& emitted : rerun.outputs) {
    ++progress;
    if (members.contains(emitted.process)) monitor.observe(emitted.process, emitted.output);
  }
  return monitor;
}

// Those left over from a maximal set of processes for which the property holds. The set is grown from the processes
// with the most outputs, which have come furthest.
std::vector<std::uint32_t> waiting_processes(const Rerun& rerun, std::size_t property) {
  constexpr std::size_t kBudget = 20'000'000;  // observations
  std::vector<std::uint32_t> order;
  rerun.correct.for_each([&](ProcessId id) { order.push_back(id.value); });
  if (order.size() * rerun.outputs.size() > kBudget) return {};
  std::map<std::uint32_t, std::size_t> counts;
  for (const Emitted& emitted : rerun.outputs) ++counts[emitted.process.value];
  std::ranges::stable_sort(order, std::greater(), [&](std::uint32_t id) { return counts[id]; });
  ProcessSet content;
  std::vector<std::uint32_t> waiting;
  std::uint32_t progress = 0;
  const auto sort_out = [&] {
    for (const std::uint32_t id : order) {
      content.insert(ProcessId{id});
      if (!monitor_of(rerun, content, progress).unfulfilled().contains(property)) continue;
      content.erase(ProcessId{id});
      waiting.push_back(id);
    }
  };
  if (contain(sort_out, progress)) return {};
  std::ranges::sort(waiting);
  return waiting;
}

const Emitted* open_operation(const Rerun& rerun, ProcessId process) {
  std::map<std::uint64_t, const Emitted*> open;
  for (const Emitted& emitted : rerun.outputs) {
    const auto operation = emitted.process == process ? ErasedProblem::operation_of(emitted.output) : std::nullopt;
    if (operation && operation->ends) open.erase(operation->id);
    if (operation && !operation->ends) open[operation->id] = &emitted;
  }
  return open.empty() ? nullptr : open.begin()->second;
}

// The output of `process` since which its own outputs alone leave the property unfulfilled, such as a request.
const Emitted* unfulfilled_since(const Rerun& rerun, ProcessId process, std::size_t property) {
  const Emitted* since = nullptr;
  std::uint32_t progress = 0;
  const auto search = [&] {
    ProcessSet alone;
    alone.insert(process);
    ErasedProblem monitor = rerun.new_monitor(alone);
    for (const Emitted& emitted : rerun.outputs) {
      ++progress;
      if (emitted.process != process) continue;
      const bool was_fulfilled = !monitor.unfulfilled().contains(property);
      monitor.observe(process, emitted.output);
      if (was_fulfilled) since = &emitted;
    }
    if (!monitor.unfulfilled().contains(property)) since = nullptr;
  };
  return contain(search, progress) ? nullptr : since;
}

// An output of its peers that `process` lacks and could emit now without breaking anything: the most common one.
// Servers and clients are no peers of each other.
const Emitted* missing_output(const world::Trace& trace, const Rerun& rerun, ProcessId process) {
  constexpr std::size_t kMaxTried = 200;
  std::map<std::string, std::pair<const Emitted*, ProcessSet>> emitters;
  for (const Emitted& emitted : rerun.outputs)
    if ((emitted.process.value < rerun.servers) == (process.value < rerun.servers))
      emitters.try_emplace(emitted.text(), &emitted, ProcessSet{}).first->second.second.insert(emitted.process);
  std::vector<std::pair<std::int64_t, const Emitted*>> candidates;
  for (const auto& [text, by] : emitters)
    if (!by.second.contains(process) && !ErasedProblem::operation_of(by.first->output) &&
        (!is_foreign(trace) || text.starts_with("Claim{")))  // a Maelstrom node's other outputs are Parley's own
      candidates.emplace_back(-std::int64_t{by.second.size()}, by.first);
  std::ranges::sort(candidates);
  candidates.resize(std::min(candidates.size(), kMaxTried));
  const Emitted* missing = nullptr;
  std::uint32_t progress = 0;
  const auto search = [&] {
    const ErasedProblem end = monitor_of(rerun, rerun.correct, progress);
    for (auto next = candidates.begin(); next != candidates.end() && missing == nullptr; ++next, ++progress) {
      ErasedProblem monitor = end;
      monitor.observe(process, next->second->output);
      if (monitor.broken() == end.broken()) missing = next->second;
    }
  };
  return contain(search, progress) ? nullptr : missing;
}

std::optional<std::size_t> last_step_of(const world::Trace& trace, std::uint32_t process, std::size_t end) {
  while (end-- > 0)
    if (trace.steps[end].process == process) return end;
  return std::nullopt;
}

std::string state_after(const world::Trace& trace, const Rerun& rerun, std::size_t step) {
  traces::ValueTable values(rerun.typed.get());
  const traces::ValueId state = values.add_state(trace.steps[step].state_text);
  return std::string(values.nodes()[state].text);
}

// The clients of Maelstrom nodes ask again and again, each for something else, so only the counts say anything.
std::string exchanges_of(const Rerun& rerun, ProcessId client) {
  const auto count = [&](std::string_view kind) {
    return static_cast<std::size_t>(std::ranges::count_if(
        rerun.outputs, [&](const Emitted& one) { return one.process == client && one.text().starts_with(kind); }));
  };
  const std::size_t answers = count("Response{");
  return fmt::format("p{} sends {} and receives {}", client.value, counted(count("Request{"), "request"),
                     answers == 0 ? "no answer" : counted(answers, "answer"));
}

// Returns the step that shows it best.
std::optional<std::size_t> tell_wait(const world::Trace& trace, const Rerun& rerun, std::size_t property,
                                     std::uint32_t process, Section& section) {
  std::optional<std::size_t> step = last_step_of(trace, process, trace.steps.size());
  const bool is_down = !step || trace.steps[*step].kind == world::EventKind::kCrash;
  std::set<std::string_view> timers;
  for (const std::string& timer : rerun.timers[process]) timers.insert(traces::name_of_timer(timer));
  const std::string armed = timers.empty() ? "no timer set" : fmt::format("timers: {}", fmt::join(timers, ", "));
  const std::string who = fmt::format("p{} ({})", process, is_down ? "down" : armed);
  if (is_foreign(trace) && process >= rerun.servers) {
    section.facts.push_back({step, exchanges_of(rerun, ProcessId{process})});
  } else if (const Emitted* request = open_operation(rerun, ProcessId{process})) {
    step = request->step;
    section.facts.push_back({step, who + " waits for the answer to", request->text()});
  } else if (const Emitted* since = unfulfilled_since(rerun, ProcessId{process}, property)) {
    step = since->step;
    section.facts.push_back({step, who + " has waited since its output", since->text()});
  } else if (const Emitted* missing = missing_output(trace, rerun, ProcessId{process})) {
    section.facts.push_back(
        {step, fmt::format("{} never outputs what p{} does at step {}:", who, missing->process.value, missing->step),
         missing->text()});
    // Without a timer it can only wait for messages, and its state says for which.
    if (!is_down && timers.empty())
      section.facts.push_back({step, fmt::format("p{} is left in", process), state_after(trace, rerun, *step)});
  } else if (is_down) {
    section.facts.push_back({step, who});
  } else {
    section.facts.push_back({step, who + " is left in", state_after(trace, rerun, *step)});
  }
  return step;
}

// Its trace may end at the deadline, with messages still on their way.
bool has_declared_bound(const world::Trace& trace, const Rerun& rerun) {
  const PropertyInfo& property = rerun.facts->properties[rerun.property.value_or(0)];
  return trace.engine == "attack" &&
         (trace.owed_from || property.bounds.within ||
          trace.experiment.contains("/attack/within"_json_pointer / std::string(property.name)));
}

// Messages to correct processes, sent before step `end`, of which no copy with the same text ever arrives.
Section undelivered(const world::Trace& trace, const Rerun& rerun, std::size_t end) {
  std::set<std::tuple<std::uint32_t, std::uint32_t, std::string_view>> arrived;
  for (const world::TraceStep& step : trace.steps)
    if (step.kind == world::EventKind::kDeliver) arrived.emplace(step.from, step.process, step.text);
  Section section{has_declared_bound(trace, rerun) ? "Messages that do not arrive in time"
                                                   : "Messages that never arrive"};
  std::size_t more = 0;
  for (std::size_t at = end; at-- > 0;) {
    const world::TraceStep& step = trace.steps[at];
    for (const world::TraceSend& send : step.sends) {
      std::vector<std::uint32_t> to = receivers_of(send, step.process, rerun.servers);
      std::erase_if(to, [&](std::uint32_t id) {
        return !rerun.correct.contains(ProcessId{id}) || !arrived.emplace(step.process, id, send.text).second;
      });
      if (to.empty()) continue;
      if (section.facts.size() < kMaxWaiting) {
        section.facts.push_back({at, fmt::format("p{} to {}:", step.process, process_names(to)), send.text});
      } else {
        ++more;
      }
    }
  }
  std::ranges::reverse(section.facts);
  if (more > 0) section.facts.push_back({std::nullopt, fmt::format("and {} earlier ones", more)});
  return section;
}

// The last outputs that made the property unfulfilled again.
Section relapses(const Rerun& rerun, std::size_t property) {
  Section section{"Where the property stops being fulfilled"};
  if (rerun.facts->properties[property].kind != PropertyKind::kEventuallyAlways) return section;
  std::vector<const Emitted*> found;
  std::uint32_t progress = 0;
  const auto search = [&] {
    ErasedProblem monitor = rerun.new_monitor(rerun.correct);
    for (const Emitted& emitted : rerun.outputs) {
      ++progress;
      const bool was_fulfilled = !monitor.unfulfilled().contains(property);
      if (rerun.correct.contains(emitted.process)) monitor.observe(emitted.process, emitted.output);
      if (was_fulfilled && monitor.unfulfilled().contains(property)) found.push_back(&emitted);
    }
  };
  if (contain(search, progress)) return section;
  for (const Emitted* emitted : std::span(found).last(std::min(found.size(), kMaxWaiting)))
    section.facts.push_back({emitted->step, fmt::format("p{} outputs", emitted->process.value), emitted->text()});
  return section;
}

}  // namespace

std::optional<traces::Cycle> cycle_of_stall(const world::Trace& trace, const Rerun& rerun) {
  const std::optional<traces::Cycle> cycle = traces::find_cycle(trace);
  const bool has_timer = std::ranges::any_of(rerun.timers, [](const auto& armed) { return !armed.empty(); });
  if (!cycle || trace.loop_from || trace.repeats_from || trace.owed_from || has_timer) return cycle;
  std::set<std::array<std::uint32_t, 3>> in_flight;  // sender, sequence and receiver
  for (const world::TraceStep& step : std::span(trace.steps).subspan(cycle->from)) {
    if (step.sent > 0) return cycle;  // a terse step does not say what it sent
    if (step.kind == world::EventKind::kDeliver) in_flight.erase({step.from, step.sequence, step.process});
    for (const world::TraceSend& send : step.sends)
      for (const std::uint32_t to : receivers_of(send, step.process, rerun.servers))
        if (rerun.correct.contains(ProcessId{to})) in_flight.insert({step.process, send.sequence, to});
  }
  return in_flight.empty() ? std::nullopt : cycle;
}

void explain_waiting(const world::Trace& trace, const Rerun& rerun, std::size_t property, Explanation& explanation) {
  const std::optional<traces::Cycle>& cycle = explanation.cycle;
  const std::size_t size = trace.steps.size();
  if (Section lapses = relapses(rerun, property); !lapses.facts.empty()) {
    // The trace of a run that flaps ends in a relapse, or repeats one. Nobody waits for long in it.
    const std::size_t last = lapses.facts.back().step.value_or(0);
    const bool flaps = trace.loop_from ? last >= *trace.loop_from : lapses.facts.size() > 1 && last + 1 == size;
    explanation.key_steps.push_back(last);
    explanation.sections.push_back(std::move(lapses));
    if (flaps) return;
  }
  std::vector<std::uint32_t> waiting = waiting_processes(rerun, property);
  std::erase_if(waiting, [&](std::uint32_t process) { return is_network(trace, process); });
  Section section{cycle ? "Who waits for what"
                        : fmt::format("Who waits for what when the run ends after {} steps", size)};
  for (std::size_t at = 0; at < waiting.size() && at < kMaxWaiting; ++at) {
    const std::size_t first_fact = section.facts.size();
    const std::optional<std::size_t> step = tell_wait(trace, rerun, property, waiting[at], section);
    // A later step of the cycle would show only the same again.
    const auto key = step && cycle && *step >= cycle->until ? last_step_of(trace, waiting[at], cycle->until) : step;
    if (!key) continue;
    explanation.key_steps.push_back(*key);
    section.facts[first_fact].step = key;
  }
  if (waiting.size() > kMaxWaiting)
    section.facts.push_back(
        {std::nullopt, "also waiting: " + process_names({waiting.begin() + kMaxWaiting, waiting.end()})});
  if (trace.owed_from)
    section.facts.push_back({std::nullopt, fmt::format("no output shows progress from step {} on", *trace.owed_from)});
  if (section.facts.empty()) section.facts.push_back({std::nullopt, "no single process could be made out"});
  explanation.sections.push_back(std::move(section));
  const std::size_t settled = !cycle ? size : trace.repeats_from ? cycle->from : cycle->until;
  if (Section lost = undelivered(trace, rerun, settled); !lost.facts.empty())
    explanation.sections.push_back(std::move(lost));
}

}  // namespace parley::explain
