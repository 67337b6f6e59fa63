// Simulated time in microseconds, and the cores and disks for which the nodes of a simulated cluster wait.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <utility>

#include "deploy/simulated/costs.hpp"

namespace parley::cli::hosts {

class MachineModel {
 public:
  using Action = std::function<void()>;

  explicit MachineModel(const Costs& costs) : costs_(costs) {}

  double now() const { return now_; }
  // Actions of one time keep their order.
  void at(double time, Action action) { agenda_.emplace(time, std::move(action)); }
  // Carries out the next action; false if there is none.
  bool advance() {
    if (agenda_.empty()) return false;
    const auto next = agenda_.extract(agenda_.begin());
    now_ = next.key();
    next.mapped()();
    return true;
  }

  // Cores are given in order of request, and kept until release_core().
  void acquire_core(Action then) {
    if (costs_.cores > 0 && busy_cores_ == costs_.cores) return runnable_.push_back(std::move(then));
    ++busy_cores_;
    at(now_, std::move(then));
  }
  void release_core() {
    --busy_cores_;
    if (runnable_.empty()) return;
    acquire_core(std::move(runnable_.front()));
    runnable_.pop_front();
  }

  // `extra` adds to the wait.
  void sync(double extra, Action then) {
    ++syncs_;
    at(now_ + extra + costs_.sync.of(costs_.cores > 0 ? syncs_ : 1), [this, then = std::move(then)] {
      --syncs_;
      then();
    });
  }

 private:
  Costs costs_;
  double now_ = 0;
  std::multimap<double, Action> agenda_;
  std::deque<Action> runnable_;
  std::uint32_t busy_cores_ = 0;
  std::size_t syncs_ = 0;  // under way
};

}  // namespace parley::cli::hosts
