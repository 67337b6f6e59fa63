// What a search for runs that never end asks of a state.
#include <algorithm>
#include <cstdint>
#include <vector>

#include "checker/explore/collapse.hpp"

namespace parley::explore {

void Collapse::expand_fairly(const std::uint32_t* state, StateList& out, Fairness& fairness) {
  records_.clear();
  expand_recorded(state, out, records_, true);
  const bool quiet = messages_to_take(state) <= losses(state);
  for (const StepRecord& record : records_) {
    const EventKind kind = machine_.inputs(record.slot)[record.input].kind;
    const bool fair = kind == EventKind::kStart || kind == EventKind::kDeliver || kind == EventKind::kTimer;
    fairness.taken.push_back(fair ? pair_key(record.slot, record.input) : Fairness::kNone);
    fairness.hasty.push_back(kind == EventKind::kTimer && !quiet);
  }
  find_due(state, fairness.due);
}

std::uint32_t Collapse::messages_to_take(const std::uint32_t* state) const {
  std::uint32_t messages = 0;
  for (std::uint32_t slot = 0; slot < slots_.size(); ++slot)
    if (slots_[slot].locals[state[slot]].up) messages += slots_[slot].inboxes[state[slots_.size() + slot]].messages;
  return messages;
}

void Collapse::find_due(const std::uint32_t* state, std::vector<Fairness::Due>& due) const {
  const auto before = static_cast<std::ptrdiff_t>(due.size());
  for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
    const Local& local = slots_[slot].locals[state[slot]];
    const bool must_restart = local.crashed && !rest_[state[rest_at()]].tolerates_stops;
    const bool may_restart = awaits_restart(state[rest_at()]);
    if (local.blocked || (must_restart && !may_restart))
      due.push_back({Fairness::kForbidden | slot, Fairness::kForever});
    const auto add = [&](std::uint32_t input, std::uint32_t times) {
      const std::uint64_t action = pair_key(slot, input);
      if (due.empty() || due.back().action != action) return due.push_back({action, times});
      if (times != Fairness::kForever) due.back().times += times;
    };
    for (const OwnStep& step : local.steps)
      if (step.kind == EventKind::kStart || step.kind == EventKind::kTimer || (must_restart && may_restart))
        add(step.input, Fairness::kForever);
    if (!local.up) continue;
    for (const std::uint32_t input : slots_[slot].inbox_ids[state[slots_.size() + slot]]) add(input, 1);
  }
  std::sort(due.begin() + before, due.end(), [](const auto& a, const auto& b) { return a.action < b.action; });
}

PropertySet Collapse::unfulfilled(const std::uint32_t* state) const {
  return machine_.unfulfilled(rest_[state[rest_at()]].monitor);
}

}  // namespace parley::explore
