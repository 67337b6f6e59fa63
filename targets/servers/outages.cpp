#include "targets/servers/outages.hpp"

#include <bit>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace parley::servers {
namespace {

std::string names_in_mask(NodeMask nodes) {
  std::vector<int> numbers;
  for (; nodes != 0; nodes &= nodes - 1) numbers.push_back(std::countr_zero(nodes));
  return fmt::format("n{}", fmt::join(numbers, ", n"));
}

}  // namespace

void Outages::begin(Time now) {
  if (settings_.workload != "lock") successes_ = {now};  // a caller rightly waits while another has the lock
}

void Outages::end(Time now) {
  note(Health{}, now);
  ended_ = std::min(ended_, now);
}

void Outages::resume(Time now) {
  if (successes_.empty()) return;
  successes_.push_back(std::max(successes_.back(), std::min(resumed_, now)));  // no outage spans served final reads
  ended_ = resumed_ = kNever;
}

void Outages::note(const Event& event) {
  if (event.kind == Event::Kind::kServed && ended_ != kNever) resumed_ = std::min(resumed_, event.time);
  if (event.kind == Event::Kind::kRequest) {
    if (!event.is_update || !is_watching()) return;
    open_[event.call] = updates_.size();
    return updates_.push_back({event.call, event.node, event.time, successes_.size()});
  }
  if (event.kind < Event::Kind::kRequest || successes_.empty()) return;
  const bool has_succeeded = event.is_update && event.kind == Event::Kind::kServed;
  if (has_succeeded) successes_.push_back(event.time);
  const auto found = open_.extract(event.call);
  if (found.empty()) return;
  Update& update = updates_[found.mapped()];
  update.is_void = !event.is_update;
  update.has_succeeded = has_succeeded;
  if (has_succeeded) latest_served_request_ = std::max(latest_served_request_, update.asked);
}

void Outages::note(Health health, Time now) {
  if (!is_watching() || health == health_) return;
  health_ = std::move(health);
  std::map<NodeMask, Time> before = std::exchange(healthy_since_, {});
  for (const NodeMask quorum : health_.quorums(settings_.quorum)) {
    const auto lasting = before.extract(quorum);
    healthy_since_[quorum] = lasting.empty() ? now : lasting.mapped();
  }
  for (const auto& [quorum, since] : before) healthy_.push_back({quorum, since, now});
}

bool Outages::needs_probes(Time now) const {
  constexpr Time kSuspiciousSilence = time_of(0.5);
  return settings_.max_outage && !healthy_since_.empty() && now >= successes_.back() + kSuspiciousSilence;
}

std::vector<Outages::Update>::const_iterator Outages::asked_from(Time time) const {
  return std::ranges::lower_bound(updates_, time, {}, &Update::asked);
}

// Each begins when one of the nodes is asked for an update, and ends at the next success anywhere.
std::vector<Outages::Spell> Outages::outages_in(Spell spell) const {
  std::vector<Spell> all;
  for (auto update = asked_from(spell.from); update != updates_.end() && update->asked < spell.until; ++update) {
    if (update->is_void || (spell.nodes >> update->node & 1U) == 0) continue;
    if (!all.empty() && update->asked < all.back().until) continue;
    const Time success = update->next_success < successes_.size() ? successes_[update->next_success] : kNever;
    all.push_back({spell.nodes, update->asked, std::min(spell.until, success)});
  }
  return all;
}

// Each node of the quorum must have had its chance, since only a leader may serve: it has failed an update that came
// after the deadline, or has needed until then for an earlier one. Empty if one has not.
std::set<CallId> Outages::proof_of(Spell outage) const {
  const Time deadline = outage.from + time_of(*settings_.max_outage);
  std::set<CallId> calls{asked_from(outage.from)->call};
  for (auto update = asked_from(outage.from); update != updates_.end() && update->asked < outage.until; ++update) {
    if (update->is_void || (outage.nodes >> update->node & 1U) == 0) continue;
    if (update->has_succeeded != (update->asked < deadline)) continue;
    calls.insert(update->call);
    if ((outage.nodes &= ~(1U << update->node)) == 0) return calls;
  }
  return {};
}

// A fault answers for the time until it has ended and another has begun.
void Outages::measure_faults(Run& run) const {
  for (std::size_t index = 0; index < run.faults.size(); ++index) {
    const StruckFault& fault = run.faults[index];
    if (!fault.has_effect || run.plan.faults[index].at_boot) continue;
    const auto next =
        std::ranges::find_if(run.faults, [&](const StruckFault& other) { return other.until > fault.until; });
    const Time end = next == run.faults.end() ? kNever : std::max(fault.until, next->from);
    double& longest = run.metrics[std::string(kOutageByKind) + fault.kind];
    for (const Outage& outage : run.outages)
      longest = std::max(longest, seconds_of(std::min(outage.until, end) - std::max(outage.from, fault.from)));
    const auto tests_bound = [&](Spell spell) {
      spell.from = std::max(spell.from, fault.from);
      spell.until = std::min(spell.until, fault.until) - time_of(*settings_.max_outage);
      return !outages_in(spell).empty();  // an update was asked for in time
    };
    if (settings_.max_outage && std::ranges::any_of(healthy_, tests_bound))
      ++run.metrics[std::string(kBoundTestsByKind) + fault.kind];
  }
}

std::set<CallId> Outages::check_bound(Run& run, const std::vector<Spell>& outages) const {
  PropertyVerdict& verdict = run.verdicts.emplace_back(PropertyVerdict{kBoundedOutage, Verdict::kHolds});
  for (const Spell& outage : outages) {
    verdict.note = fmt::format("no update succeeded for {:.2f} s from {:.3f} s on, with {} healthy (--max-outage {})",
                               seconds_of(outage.until - outage.from), seconds_of(outage.from),
                               names_in_mask(outage.nodes), *settings_.max_outage);
    std::set<CallId> proof = proof_of(outage);
    verdict.verdict = proof.empty() ? Verdict::kUnknown : Verdict::kViolated;
    if (!proof.empty()) return proof;
    verdict.note += ", but not each of them failed an update after that bound";
  }
  return {};
}

std::set<CallId> Outages::conclude(Run& run, Time now) {
  if (successes_.empty()) return {};
  const bool is_complete = ended_ != kNever && !run.verdicts.empty();
  end(now);
  for (const Spell& outage : outages_in({~NodeMask{0}, 0, std::min(resumed_, now)}))
    run.outages.push_back({outage.from, outage.until});
  measure_faults(run);
  std::vector<Spell> too_long;
  double& longest = run.metrics[kQuorumOutage];
  for (const Spell& spell : healthy_)
    for (const Spell& outage : outages_in(spell)) {
      const double seconds = seconds_of(outage.until - outage.from);
      longest = std::max(longest, seconds);
      if (seconds > settings_.max_outage.value_or(seconds)) too_long.push_back(outage);
    }
  if (!settings_.max_outage || !is_complete) return {};
  std::ranges::stable_sort(too_long, {}, [](const Spell& outage) { return outage.from - outage.until; });
  return check_bound(run, too_long);
}

}  // namespace parley::servers
