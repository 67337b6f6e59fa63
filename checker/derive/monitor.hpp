// The configurations in which a property of the monitor may be false.
//
// The monitor runs on symbolic values too, and is given the outputs of any number of processes in any order. For each
// control that it reaches, this keeps which sequences of outputs may have occurred by then, and which must have. The
// monitor's record of a process has to follow from that process's outputs, so that its counters are sums of locations.
#pragma once

#include "checker/derive/rules.hpp"

namespace parley::derive {

// Each case is a conjunction over parameters and totals.
struct Violations {
  std::vector<Locations> totals;  // the numbers of processes in these, from kFirstTotal on
  std::set<Constraints> cases;
};

class MonitorStates {
 public:
  // Both throw NotDerivable. Their results mean nothing if the vocabulary has become stale.
  MonitorStates(Handlers& handlers, const Process& process, const Rules& rules, Arithmetic& arithmetic,
                const Limits& limits);
  Violations violations_of(Item property);

 private:
  using History = std::pair<Role, Outputs>;
  struct Control {
    std::set<History> possible;
    std::set<std::set<Outputs>> needed;  // all sequences of one of these sets have occurred
  };

  bool is_observed(const Role& role) const { return !role.may_crash || words_.is_uniform; }
  std::vector<Path> paths(Who name, Item control, const Record& own, const Input& input);
  bool observe(Item control, const History& history, Item output);
  bool ignores_faulty();
  Locations where(FunctionRef<bool(const Location&, const Record&)> is_one) const;
  Constraints condition_of(const Path& path, Violations& found) const;
  void refuse_if_crashes_matter(const PropertyOfMonitor& property,
                                const std::map<Item, std::vector<Path>>& failing) const;

  Handlers& handlers_;
  const Vocabulary& words_ = handlers_.vocabulary();
  const Process& process_;
  const Rules& rules_;
  Arithmetic& arithmetic_;
  std::map<History, Items> next_outputs_;
  std::map<History, Record> records_;
  std::map<Item, Control> controls_;
  std::map<std::tuple<Who, Item, Record, Input>, std::vector<Path>> paths_;
  bool observing_reads_correct_ = false;
  bool may_hear_faulty_ = words_.is_uniform && words_.is_byzantine;
};

}  // namespace parley::derive
