#include "net/sim/churn.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace parley::sim {

namespace {

bool is_later(const Agenda::Plan& a, const Agenda::Plan& b) {
  return a.tick != b.tick ? a.tick > b.tick : a.process > b.process;
}

}  // namespace

ChurnClock::ChurnClock(const Churn& churn, const std::vector<Join>& joins, Rng rng) : churn_(&churn), rng_(rng) {
  std::map<ProcessId, std::uint64_t> joined;
  for (const Join& join : joins) joined.emplace(join.process, join.at_tick);
  churn.processes.for_each([&](ProcessId process) {
    const auto join = joined.find(process);
    push_crash(process, std::max(churn.from_tick, join == joined.end() ? 0 : join->second));
  });
}

Agenda::Plan ChurnClock::take() {
  std::pop_heap(heap_.begin(), heap_.end(), is_later);
  const Agenda::Plan plan = heap_.back();
  heap_.pop_back();
  if (plan.kind == Agenda::Kind::kRestart) {
    push_crash(plan.process, plan.tick);
  } else if (churn_->downtime) {
    push({plan.tick + churn_->downtime->sample(rng_), plan.process, Agenda::Kind::kRestart});
  }
  return plan;
}

void ChurnClock::end_departures() {
  if (!std::exchange(has_departures_, false)) return;
  std::erase_if(heap_, [](const Agenda::Plan& plan) { return plan.kind == Agenda::Kind::kCrash; });
  std::make_heap(heap_.begin(), heap_.end(), is_later);
}

bool ChurnClock::awaits_return() const {
  return std::ranges::contains(heap_, Agenda::Kind::kRestart, &Agenda::Plan::kind);
}

void ChurnClock::push_crash(ProcessId process, std::uint64_t alive_at) {
  const std::uint64_t tick = alive_at + churn_->lifetime.sample(rng_);
  if (has_departures_ && tick < churn_->until_tick) push({tick, process, Agenda::Kind::kCrash});
}

void ChurnClock::push(const Agenda::Plan& plan) {
  heap_.push_back(plan);
  std::push_heap(heap_.begin(), heap_.end(), is_later);
}

}  // namespace parley::sim
