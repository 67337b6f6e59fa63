#include "targets/servers/recovery.hpp"

#include <fmt/format.h>

namespace parley::servers {

// If only one of several serves, it may be a leader, whose part any node can take over.
std::set<std::string> Recovery::choose_nodes(bool all_serve, const std::vector<StruckFault>& at_boot) {
  std::set<std::uint32_t> serving = callers_.serving_since(all_serve ? 0 : now_ - kStragglers / 2);
  if (!all_serve && serving.size() < 2)
    return {"where only one node served before the faults, recovery asked for only one"};
  must_serve_ = std::move(serving);
  std::set<std::string> notes;
  for (const StruckFault& fault : at_boot) must_serve_.insert(fault.nodes.begin(), fault.nodes.end());
  for (std::uint32_t node = 0; node < settings_.nodes; ++node)
    if (all_serve) {
      must_serve_.insert(node);  // a spare too, once it has joined
    } else if (!must_serve_.contains(node)) {
      notes.insert(fmt::format("where n{} did not serve before the faults, recovery left it out", node));
    }
  return notes;
}

std::vector<std::uint32_t> Recovery::idle_since(Time time) const {
  const std::set<std::uint32_t> serving = callers_.serving_since(time);
  std::vector<std::uint32_t> idle;
  for (const std::uint32_t node : must_serve_)
    if (!serving.contains(node) && operator_.is_sound(node)) idle.push_back(node);
  if (!idle.empty() || !serving.empty()) return idle;
  for (std::uint32_t node = 0; node < settings_.nodes; ++node)
    if (operator_.is_sound(node)) idle.push_back(node);
  return idle;
}

std::optional<std::uint32_t> Recovery::failing_node(Time healed) const {
  for (const std::uint32_t node : idle_since(healed))
    if (workload_.has_kept_asking(node, now_ - time_of(settings_.recovery_time / 2))) return node;
  return std::nullopt;
}

PropertyVerdict Recovery::verdict(Time healed, bool all_served) const {
  const std::optional<std::uint32_t> node = failing_node(healed);
  const bool has_updated = workload_.has_updated_after_faults();
  if (all_served && has_updated) return {"recovery", Verdict::kHolds};
  if (!node && (has_updated || !workload_.has_kept_asking({}, now_ - time_of(settings_.recovery_time / 2))))
    return {"recovery", Verdict::kUnknown, 0,
            !all_served && !workload_.has_final_replies()
                ? "final operations failed throughout the recovery time"
                : "after the faults, generate did not keep asking each node, and for updates"};
  const std::string time = fmt::format("for {} s after the faults (--recovery-time)", settings_.recovery_time);
  const char* update = settings_.workload == "lock" ? "acquire" : "update";
  if (node)
    return {"recovery", Verdict::kViolated, 0,
            fmt::format("n{} served nothing {}; {}", *node, time, callers_.last_error(*node))};
  return {"recovery", Verdict::kViolated, 0,
          fmt::format("no {} succeeded {}; at n0, {}", update, time, callers_.last_error(0))};
}

std::set<CallId> Recovery::evidence(const std::vector<Event>& events, Time since) const {
  const std::optional<std::uint32_t> node = failing_node(since);
  std::set<CallId> served;
  for (const Event& event : events)
    if (event.kind == Event::Kind::kServed) served.insert(event.call);
  for (const Event& event : events)
    if (event.kind == Event::Kind::kRequest && event.time >= since && event.node == node.value_or(event.node) &&
        !served.contains(event.call))
      return {event.call};
  return {};
}

}  // namespace parley::servers
