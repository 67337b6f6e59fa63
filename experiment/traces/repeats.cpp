#include "experiment/traces/repeats.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>

#include "experiment/traces/causality.hpp"
#include "experiment/traces/timer_name.hpp"

namespace parley::traces {
namespace {

constexpr std::size_t kMinRepeats = 3;

// `kinds` numbers each step by its process and action. Those of the last `tail` steps are the ones that recur.
std::optional<Cycle> cycle_in_tail(const std::vector<std::size_t>& kinds, std::size_t tail) {
  std::map<std::size_t, std::size_t> counts;
  std::size_t from = kinds.size();
  while (from > 0 && (kinds.size() - from < tail || counts.contains(kinds[from - 1]))) ++counts[kinds[--from]];
  std::erase_if(counts, [](const auto& count) { return count.second < kMinRepeats; });
  std::size_t rare = from;
  for (std::size_t at = from; at < kinds.size(); ++at)
    if (!counts.contains(kinds[at])) rare = at + 1;
  // Rare steps that end early enough still belong to the prefix.
  if (kinds.size() - rare >= tail / 2) from = rare;
  std::size_t until = from;
  std::erase_if(counts, [&](const auto& count) {
    return std::find(kinds.begin() + static_cast<std::ptrdiff_t>(from), kinds.end(), count.first) == kinds.end();
  });
  while (!counts.empty()) counts.erase(kinds[until++]);
  if (until == from || (until - from) * 2 > kinds.size() - from) return std::nullopt;
  return Cycle{from, until};
}

// Under a growing timeout a kind may first come late, so that no turn from the beginning of the repetitions fits twice.
// A shorter tail could then lie within a pause, and show only the timers. So a turn may also begin with the tail, if
// all its kinds come again after it.
std::optional<Cycle> cycle_from_tail(const std::vector<std::size_t>& kinds, std::size_t tail) {
  const std::size_t from = kinds.size() - tail;
  std::set<std::size_t> seen;
  std::size_t until = from;
  for (std::size_t at = from; at < kinds.size(); ++at)
    if (seen.insert(kinds[at]).second) until = at + 1;
  for (std::size_t at = until; at < kinds.size(); ++at) seen.erase(kinds[at]);
  if (!seen.empty() || (until - from) * 2 > tail) return std::nullopt;
  return Cycle{from, until};
}

}  // namespace

std::string action_of(const world::TraceStep& step) {
  std::string action(world::name_of(step.kind));
  if (step.kind == world::EventKind::kStart && !step.text.empty()) action = step.text;  // of a plain model
  if (step.kind == world::EventKind::kTimer) action = fmt::format("timer {} fires", name_of_timer(step.text));
  if (step.kind == world::EventKind::kDeliver || step.kind == world::EventKind::kInject)
    action = fmt::format("receives {}", kind_of(step.text));
  std::set<std::string_view> sent;
  std::set<std::string_view> emitted;
  for (const world::TraceSend& send : step.sends) sent.insert(kind_of(send.text));
  for (const std::string& output : step.outputs) emitted.insert(kind_of(output));
  if (!sent.empty()) action += fmt::format(", sends {}", fmt::join(sent, " and "));
  if (!emitted.empty()) action += fmt::format(", outputs {}", fmt::join(emitted, " and "));
  return action;
}

std::optional<Cycle> find_cycle(const world::Trace& trace) {
  const std::size_t size = trace.steps.size();
  if (trace.loop_from && *trace.loop_from < size) return Cycle{*trace.loop_from, size, true};
  if (trace.repeats_from && *trace.repeats_from < size) return Cycle{*trace.repeats_from, size};
  constexpr std::size_t kMinTail = 24;
  std::map<std::pair<std::uint32_t, std::string>, std::size_t> numbers;
  std::vector<std::size_t> kinds;
  kinds.reserve(size);
  for (const world::TraceStep& step : trace.steps)
    kinds.push_back(numbers.try_emplace({step.process, action_of(step)}, numbers.size()).first->second);
  for (std::size_t tail = size / 2; tail >= kMinTail; tail /= 2) {
    if (const std::optional<Cycle> cycle = cycle_in_tail(kinds, tail)) return cycle;
    if (const std::optional<Cycle> cycle = cycle_from_tail(kinds, tail)) return cycle;
  }
  return std::nullopt;
}

world::Trace with_one_turn(world::Trace trace, std::size_t healthy_from) {
  const std::optional<Cycle> cycle = find_cycle(trace);
  if (!cycle) return trace;
  const std::size_t from = std::max<std::size_t>({cycle->from, healthy_from, trace.owed_from.value_or(0)});
  // Where roles rotate, not every process need have had each: an action is shown as often as there are takers.
  std::set<std::pair<std::string, std::uint32_t>> unseen;
  for (std::size_t at = cycle->from; at < cycle->until; ++at)
    unseen.emplace(action_of(trace.steps[at]), trace.steps[at].process);
  std::size_t until = from;
  while (!unseen.empty() && until < std::min(trace.steps.size(), from + cycle->until - cycle->from)) {
    const std::string action = action_of(trace.steps[until++]);
    if (const auto one = unseen.lower_bound({action, 0}); one != unseen.end() && one->first == action)
      unseen.erase(one);
  }
  // What was sent before the turn and does not arrive in it will be taken for lost.
  const Causality causality(trace);
  for (std::size_t at = until; at < trace.steps.size(); ++at)
    if (causality.sent_at(at).value_or(at) < from) until = at + 1;
  if (until == from || until >= trace.steps.size()) return trace;
  trace.steps.resize(until);
  trace.repeats_from = from;
  return trace;
}

}  // namespace parley::traces
