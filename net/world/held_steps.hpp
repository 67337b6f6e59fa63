// The steps of a node's trace, as the other processes and the user saw them. A step is held until the disk has all that
// the node has persisted, so it counts from its release, as if the node had paused. A step that is never released
// has not happened, unless the node restarts with its records: then only its outputs are lost.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "net/world/trace.hpp"

namespace parley::world {

class HeldSteps {
 public:
  void add(TraceStep step, bool is_held) {
    if (step.kind == EventKind::kRestart) lose_outputs();
    if (is_held) held_.push_back(steps_.size());
    steps_.push_back(std::move(step));
  }

  // Of the oldest `count` steps that are held. False if there are fewer.
  bool release(std::size_t count, std::uint64_t tick) {
    if (count > held_.size()) return false;
    if (count == 0) return true;
    const std::size_t first = held_.front();
    held_.erase(held_.begin(), held_.begin() + static_cast<std::ptrdiff_t>(count));
    // The steps behind them have waited too, and the next held one will wait longer.
    const std::size_t end = held_.empty() ? steps_.size() : held_.front();
    for (std::size_t at = first; at < end; ++at) steps_[at].tick = std::max(steps_[at].tick, tick);
    return true;
  }

  // The steps that are held have happened, but will never be released.
  void lose_outputs() {
    for (const std::size_t lost : std::exchange(held_, {})) {
      steps_[lost].cut.loses_outputs = true;
      steps_[lost].outputs.clear();
    }
  }

  std::vector<TraceStep> finish() && {
    if (held_.empty()) return std::move(steps_);
    TraceStep last = std::move(steps_.back());
    steps_.resize(held_.front());
    const bool is_up = !steps_.empty() && steps_.back().kind != EventKind::kCrash;
    if (is_up && last.kind == EventKind::kCrash) steps_.push_back(std::move(last));
    return std::move(steps_);
  }

 private:
  std::vector<TraceStep> steps_;
  std::deque<std::size_t> held_;  // places in `steps_`
};

}  // namespace parley::world
