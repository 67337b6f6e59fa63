// What both searches keep beside their states: counts, limits, and the first run that decides each property.
#pragma once

#include <map>
#include <vector>

#include "checker/explore/findings.hpp"
#include "checker/explore/schedules/instance.hpp"

namespace parley::explore::schedules {

class SearchLog {
 public:
  explicit SearchLog(Instance& instance) : instance_(instance), watch_(instance.options().limits) {}

  // Calls `search`, and turns an interrupt or a failed allocation into the outcome.
  void run(FunctionRef<void()> search);
  bool is_over() const { return counts_.outcome != Outcome::kExhausted; }

  // A move that violates `broken` has led to `state`; `path` gives all moves up to it.
  void add_transition(const State& state, PropertySet broken, FunctionRef<std::vector<Move>()> path);
  void add_state(const State& state, std::size_t depth);
  // Whether the depth limit lets a state at this depth have successors.
  bool may_extend(std::size_t depth);
  bool has_reached_depth_limit() const { return has_reached_depth_limit_; }
  // `seen_bytes` is the search's own memory.
  void check_limits(std::size_t seen_bytes);

  // Each trace has been replayed in the reference interpreter.
  ExploreResult result();

 private:
  Instance& instance_;
  Watch watch_;
  SearchResult counts_;
  std::vector<PropertySet> shown_;  // by monitor: broken or witnessed
  PropertySet decided_;
  std::map<std::size_t, std::vector<Move>> paths_;  // by property
  bool has_reached_depth_limit_ = false;
  bool has_blocked_timers_ = false;
};

}  // namespace parley::explore::schedules
