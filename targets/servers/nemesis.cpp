#include "targets/servers/nemesis.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "targets/servers/operator.hpp"

namespace parley::servers {
namespace {

std::string describe_fault(const Fault& fault, const StruckFault& struck, bool has_seen) {
  if (struck.nodes.empty()) return fault.kind + " is left out, since no node fits";
  std::string text = fmt::format("{} n{}", fault.kind, fmt::join(struck.nodes, ", n"));
  if (fault.nodes.size() == 1 && fault.nodes[0].ends_with("est") && !fault.is_for_operator())
    text += " (the " + fault.nodes[0] + " sender)";
  const char* way = fault.link != LinkFault::kOneWay ? " from" : fault.is_inbound ? " cannot hear" : " cannot reach";
  if (!struck.others.empty()) text += fmt::format("{} n{}", way, fmt::join(struck.others, ", n"));
  if (fault.link == LinkFault::kLoss) text += fmt::format(" of {:g} % of packets", 100 * fault.amount);
  if (fault.needs_datagrams()) text += fmt::format(", with datagrams up to {} s late,", fault.amount);
  if (fault.kind == "delay" || fault.kind == "clock") text += fmt::format(" by {} s", fault.amount);
  if (fault.seconds > 0) text += fmt::format(" for {} s", fault.seconds);
  if (has_seen && fault.after == "send") text += ", just after a send";
  if (has_seen && fault.after == "write") text += ", just before a write";
  if (has_seen && fault.after == "sync")
    text += fault.at_boot ? fmt::format(", in sync {} of its first start", fault.count) : ", during a sync";
  if (fault.kind == "power" && fault.amount > 0) text += fmt::format(", after the disk hung for {} s", fault.amount);
  return text;
}

}  // namespace

Nemesis::Nemesis(const Plan& plan, std::uint32_t nodes, ClusterProcess& cluster, Operator& administrator)
    : plan_(plan),
      nodes_(nodes),
      cluster_(cluster),
      operator_(administrator),
      crashes_(nodes),
      traffic_{{0, std::vector<std::uint64_t>(nodes)}} {}

void Nemesis::note_traffic(Time now, std::string_view counts) {
  constexpr Time kWindow = time_of(0.5);
  std::memcpy(traffic_.emplace_back(now, nodes_).second.data(), counts.data(), nodes_ * sizeof(std::uint64_t));
  while (traffic_[1].first + kWindow < now) traffic_.pop_front();
}

void Nemesis::note_seen(Time now) {
  has_seen_ = true;
  if (stage_ == Stage::kWatching) stage_end_ = now;
}

void Nemesis::note_disk_error(std::uint32_t node, bool is_damage) {
  for (std::size_t index = struck_.size(); index-- > 0;)
    if (const OperatorKind& task = plan_.faults[index].task;
        (is_damage ? task.id == OperatorKind::kDamage : task.fails_calls) && struck_[index].nodes.contains(node))
      return void(struck_[index].has_effect = true);
}

void Nemesis::note_disturbed_datagram(std::uint32_t node) {
  for (const auto& [until, index] : endings_)
    struck_[index].has_effect |= plan_.faults[index].needs_datagrams() && struck_[index].nodes.contains(node);
}

std::set<NodeMask> Nemesis::impaired_at(Time now) const {
  std::set<NodeMask> impaired = backoff_.links_at(now);
  if (stage_ == Stage::kStalling)
    for (const std::uint32_t node : targets_) impaired.insert(1U << node);
  for (std::size_t index = 0; index < struck_.size(); ++index) {
    const Fault& fault = plan_.faults[index];
    if (fault.cuts_links() || now > struck_[index].until + time_of(fault.kind == "delay" ? 2 * fault.amount : 0))
      continue;
    for (const std::uint32_t node : struck_[index].nodes) impaired.insert(1U << node);
  }
  return impaired;
}

bool Nemesis::has_lasting_fault_at(std::uint32_t node) const {
  return std::ranges::any_of(endings_, [&](const auto& ending) { return struck_[ending.second].nodes.contains(node); });
}

Time Nemesis::next_stage_due() const {
  if (struck_.size() == plan_.faults.size()) return kNever;
  if (stage_ != Stage::kWaiting) return stage_end_;
  const Fault& fault = plan_.faults[struck_.size()];
  if (fault.is_for_operator() && !operator_.is_free_for(fault)) return kNever;
  return std::max(fault.at_boot ? 0 : begun_, struck_.empty() ? 0 : struck_.back().until) + time_of(fault.wait);
}

Time Nemesis::next_due() const {
  return std::min(next_stage_due(), endings_.empty() ? kNever : endings_.begin()->first);
}

void Nemesis::act(Time now) {
  while (next_due() <= now) {
    if (endings_.empty() || endings_.begin()->first > now) {
      advance_stage(now);
      continue;
    }
    const std::size_t index = endings_.extract(endings_.begin()).mapped();
    for (const std::uint32_t node : struck_[index].nodes) apply(index, node, false);
  }
}

// A fault whose event does not come strikes all the same.
void Nemesis::advance_stage(Time now) {
  const Fault& fault = plan_.faults[struck_.size()];
  const Order watch = fault.after == "send"    ? Order::kWatchSend
                      : fault.after == "write" ? Order::kWatchWrite
                                               : Order::kWatchSync;
  if (stage_ == Stage::kWaiting) {
    targets_ = resolve(fault.nodes);
    has_seen_ = false;
    cluster_.order(watch, *targets_.begin(), fault.count);
    stage_end_ = now + time_of(fault.after.empty() ? 0 : fault.at_boot ? 5 : 1);
    stage_ = Stage::kWatching;
  } else if (stage_ == Stage::kWatching) {
    cluster_.order(watch, *targets_.begin(), 0);
    stage_end_ = now + time_of(fault.kind == "power" ? fault.amount : 0);
    for (const std::uint32_t node : targets_)
      if (stage_end_ > now) cluster_.order(Order::kStallDisk, node, kNever);
    stage_ = Stage::kStalling;
  } else {
    strike(fault, now);
    stage_ = Stage::kWaiting;
  }
}

std::set<std::uint32_t> Nemesis::resolve(const std::vector<std::string>& names) const {
  std::set<std::pair<std::uint64_t, std::uint32_t>> ranking;
  for (std::uint32_t node = 0; node < nodes_; ++node)
    ranking.emplace(traffic_.back().second[node] - traffic_.front().second[node], node);
  std::set<std::uint32_t> nodes;
  for (const std::string& name : names) {
    if (name == "busiest") nodes.insert(ranking.rbegin()->second);
    if (name == "quietest") nodes.insert(ranking.begin()->second);
    for (std::uint32_t node = 0; node < nodes_; ++node)
      if (name == "all" || name == foreign::host_name(node, nodes_)) nodes.insert(node);
  }
  return nodes;
}

void Nemesis::strike(const Fault& fault, Time now) {
  if (fault.is_for_operator()) targets_ = operator_.choose(fault, targets_);
  StruckFault& struck = struck_.emplace_back(StruckFault{{}, targets_, {}, now, now + time_of(fault.seconds)});
  struck.kind = fault.kind;
  if (fault.cuts_links()) struck.others = fault.from.empty() ? resolve({"all"}) : resolve(fault.from);
  // With nobody on the other side, the nodes are cut off from each other.
  if (!std::ranges::includes(targets_, struck.others))
    for (const std::uint32_t node : targets_) struck.others.erase(node);
  struck.has_effect = !targets_.empty() && !fault.task.fails_calls && fault.task.id != OperatorKind::kDamage &&
                      !fault.needs_datagrams();
  struck.text = describe_fault(fault, struck, has_seen_);
  for (const std::uint32_t node : targets_) apply(struck_.size() - 1, node, true);
  endings_.emplace(struck.until, struck_.size() - 1);
}

std::optional<std::size_t> Nemesis::unfinished() const {
  for (std::size_t at = struck_.size(); !operator_.is_done() && at-- > 0;)
    if (plan_.faults[at].is_for_operator() && !plan_.faults[at].task.fails_calls) return at;
  return std::nullopt;
}

void Nemesis::apply_to_links(std::size_t index, std::uint32_t node, bool begins) {
  const Fault& fault = plan_.faults[index];
  const StruckFault& struck = struck_[index];
  const Order cut = begins ? Order::kSever : Order::kJoin;
  const bool loses_on_all = fault.kind == "power" || fault.kind == "freeze" || fault.link == LinkFault::kLoss;
  for (std::uint32_t other = 0; other < nodes_; ++other) {
    const bool is_cut = struck.others.contains(other);
    if (other == node || (!is_cut && !loses_on_all)) continue;
    if (begins) backoff_.note_losses(1U << node | 1U << other, struck.from, struck.until);
    if (is_cut && !fault.is_inbound) cluster_.order(cut, node, other);
    if (is_cut && (fault.is_inbound || fault.link != LinkFault::kOneWay)) cluster_.order(cut, other, node);
  }
  const std::int64_t billionths = (begins ? 1 : -1) * time_of(fault.amount);
  if (fault.link == LinkFault::kLoss) cluster_.order(Order::kAddLoss, node, billionths);
  if (fault.link == LinkFault::kReorder) cluster_.order(Order::kAddReordering, node, billionths);
  if (fault.link == LinkFault::kDuplicate) cluster_.order(Order::kAddDuplication, node, billionths);
}

void Nemesis::apply(std::size_t index, std::uint32_t node, bool begins) {
  if (const Fault& fault = plan_.faults[index]; fault.is_for_operator())
    return begins ? operator_.begin(fault, node) : operator_.end(fault, node);
  const std::string& kind = plan_.faults[index].kind;
  const int sign = begins ? 1 : -1;
  apply_to_links(index, node, begins);
  if (plan_.faults[index].link != LinkFault::kNone) return;
  if (kind == "delay" || kind == "clock")
    cluster_.order(kind == "delay" ? Order::kAddDelay : Order::kShiftClock, node,
                   sign * time_of(plan_.faults[index].amount));
  if (kind == "pause" || kind == "freeze") cluster_.order(begins ? Order::kPause : Order::kResume, node);
  if (kind == "freeze") cluster_.order(Order::kDeafen, node, sign);
  if ((kind == "kill" || kind == "power") && (crashes_[node] += sign) == 0) operator_.start_servers(node);
  if (!begins) return;
  if (kind == "reset") cluster_.order(Order::kReset, node);
  if (kind == "slow-disk") cluster_.order(Order::kStallDisk, node, struck_[index].until);
  if (kind == "kill") cluster_.order(Order::kKill, node);
  if (kind == "power") {
    cluster_.order(Order::kCutPower, node, static_cast<std::int64_t>(plan_.seed + index * nodes_ + node));
    cluster_.order(Order::kStallDisk, node, 0);
  }
  if (kind == "kill" || kind == "power") operator_.note_crash(node);
  if (std::ranges::count(kFaultKinds, kind) == 0 && crashes_[node] == 0) operator_.run_action(node, kind);
}

}  // namespace parley::servers
