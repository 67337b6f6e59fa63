#include "checker/explore/schedules/search_log.hpp"

#include <new>

#include "checker/explore/schedules/traces.hpp"

namespace parley::explore::schedules {

void SearchLog::run(FunctionRef<void()> search) {
  try {
    search();
  } catch (const std::bad_alloc&) {
    counts_.outcome = Outcome::kMemory;
  } catch (const Interrupted&) {
    counts_.outcome = interruption(instance_.options().limits);
  }
  if (!is_over() && has_reached_depth_limit_) counts_.outcome = Outcome::kMaxDepth;
}

void SearchLog::add_transition(const State& state, PropertySet broken, FunctionRef<std::vector<Move>()> path) {
  ++counts_.transitions;
  while (shown_.size() <= state.monitor) {
    const ErasedProblem& monitor = instance_.steps().monitor(static_cast<std::uint32_t>(shown_.size()));
    shown_.push_back(monitor.broken() | monitor.witnessed());
  }
  const std::span<const PropertyInfo> properties = instance_.config().table().facts.properties;
  PropertySet found = broken | shown_[state.monitor];
  const bool has_failed = properties.size() < 32 && broken.contains(properties.size());
  if (!has_failed && instance_.is_terminal(state))
    found = found | instance_.steps().monitor(state.monitor).unfulfilled();
  found.bits &= ~decided_.bits;
  if (found.empty()) return;
  decided_ = decided_ | found;
  for (std::size_t index = 0; index < counts_.paths.size(); ++index) {
    if (!found.contains(index)) continue;
    paths_[index] = path();
    counts_.paths[index].emplace();
    if (has_failed ||
        (properties[index].kind != PropertyKind::kSometimes && instance_.options().stop_at.contains(index)))
      counts_.outcome = Outcome::kViolation;
  }
}

void SearchLog::add_state(const State& state, std::size_t depth) {
  ++counts_.states;
  counts_.depth = std::max(counts_.depth, static_cast<std::uint32_t>(depth));
  if (instance_.is_terminal(state)) ++counts_.ends;
  if (!instance_.is_truncated(state)) return;
  ++counts_.cuts;
  has_blocked_timers_ = has_blocked_timers_ || instance_.has_blocked_timer(state);
}

bool SearchLog::may_extend(std::size_t depth) {
  const std::uint32_t limit = instance_.options().limits.max_depth;
  if (limit == 0 || depth < limit) return true;
  has_reached_depth_limit_ = true;
  return false;
}

void SearchLog::check_limits(std::size_t seen_bytes) {
  counts_.seen_bytes = seen_bytes;
  const std::uint64_t max_states = instance_.options().limits.max_states;
  if (is_over() || (!watch_.is_due() && (max_states == 0 || counts_.states < max_states))) return;
  const Progress so_far{counts_.states, counts_.transitions, counts_.depth, seen_bytes + instance_.bytes(), 0};
  counts_.outcome = watch_.over(so_far).value_or(Outcome::kExhausted);
}

ExploreResult SearchLog::result() {
  const ProtocolFacts& facts = instance_.config().table().facts;
  std::vector<PropertyInfo> properties(facts.properties.begin(), facts.properties.end());
  if (paths_.contains(properties.size())) properties.push_back(kHandlersReturn);
  counts_.seconds = watch_.seconds();
  counts_.peak_bytes = counts_.seen_bytes + instance_.bytes();
  ExploreResult result = summarize(properties, counts_);
  for (const auto& [index, path] : paths_) result.properties[index].trace = trace_of_path(instance_, path, index);
  for (std::size_t index = facts.first_invariant; index < facts.properties.size(); ++index)
    if (!instance_.options().invariants.contains(index)) result.properties[index].verdict = Verdict::kUnknown;
  for (std::size_t index = 0; index < facts.first_invariant; ++index)
    if (!instance_.steps().tested().contains(index)) result.untested.push_back(properties[index].name);
  result.accepted = instance_.steps().accepted();
  result.timers_blocked = has_blocked_timers_;
  result.locals = instance_.steps().local_count();
  result.out_of_bounds = instance_.steps().out_of_bounds();
  result.alphabet = instance_.adversary().largest_alphabet();
  return result;
}

}  // namespace parley::explore::schedules
