// Carries out a plan's faults: it waits for each one's moment, chooses its nodes, and later undoes it.
#pragma once

#include <deque>
#include <functional>
#include <set>

#include "targets/servers/health.hpp"
#include "targets/servers/plan.hpp"

namespace parley::servers {

struct StruckFault {
  std::string text;
  std::set<std::uint32_t> nodes;
  std::set<std::uint32_t> others;  // of a partition
  Time from = 0;
  Time until = 0;
  bool has_effect = true;  // a fault may find no node that fits, no call to fail, or no datagram
  std::string kind = {};
};

class Operator;

class Nemesis {
 public:
  Nemesis(const Plan& plan, std::uint32_t nodes, ClusterProcess& cluster, Operator& administrator);

  // Until this is called, only faults at boot strike.
  void begin(Time time) { begun_ = time; }
  // `counts` is the text of Report::kStopped.
  void note_traffic(Time now, std::string_view counts);
  void note_seen(Time now);
  void note_disk_error(std::uint32_t node, bool is_damage);
  void note_disturbed_datagram(std::uint32_t node);
  void act(Time now);
  Time next_due() const;
  bool is_done() const { return struck_.size() == plan_.faults.size() && endings_.empty(); }
  bool has_lasting_fault() const { return !endings_.empty(); }
  bool has_lasting_fault_at(std::uint32_t node) const;
  bool is_down(std::uint32_t node) const { return crashes_[node] > 0; }
  // For Health.
  std::set<NodeMask> impaired_at(Time now) const;
  const Backoff& backoff() const { return backoff_; }
  // In the order of the plan.
  const std::vector<StruckFault>& struck() const { return struck_; }
  // The index of the one that the operator is still carrying out, such as an upgrade.
  std::optional<std::size_t> unfinished() const;

 private:
  enum class Stage : std::uint8_t { kWaiting, kWatching, kStalling };

  Time next_stage_due() const;
  void advance_stage(Time now);
  std::set<std::uint32_t> resolve(const std::vector<std::string>& names) const;
  void strike(const Fault& fault, Time now);
  void apply(std::size_t index, std::uint32_t node, bool begins);
  void apply_to_links(std::size_t index, std::uint32_t node, bool begins);

  const Plan& plan_;
  std::uint32_t nodes_;
  ClusterProcess& cluster_;
  Operator& operator_;
  Time begun_ = kNever;
  Stage stage_ = Stage::kWaiting;  // of the next fault
  Time stage_end_ = 0;
  std::set<std::uint32_t> targets_;
  bool has_seen_ = false;
  std::vector<StruckFault> struck_;
  Backoff backoff_;
  std::multimap<Time, std::size_t> endings_;
  std::vector<int> crashes_;                                         // that last, by node
  std::deque<std::pair<Time, std::vector<std::uint64_t>>> traffic_;  // recent totals by node
};

}  // namespace parley::servers
