// The CPU time of this process and its children, for budgets that are measured. Thread-safe.
#pragma once

#include <algorithm>
#include <mutex>

namespace parley::support {

// Of this process and all its descendants, ended or not.
double cpu_seconds_with_children();
double steady_seconds();

// A reading visits every process, so one serves for a while.
class CpuClock {
 public:
  double read() {
    constexpr double kPause = 0.1;
    const std::lock_guard lock(mutex_);
    if (steady_seconds() > read_at_ + kPause) {
      seconds_ = std::max(seconds_, cpu_seconds_with_children());
      read_at_ = steady_seconds();
    }
    return seconds_;
  }

 private:
  std::mutex mutex_;
  double read_at_ = 0;
  double seconds_ = 0;
};

}  // namespace parley::support
