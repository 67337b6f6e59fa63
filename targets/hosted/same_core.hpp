// A thread and its hosted process take turns, and waking another core for each turn costs about as much as a step.
#pragma once

#include <sched.h>

namespace parley::hosted {

// Brings the process to this thread's core, and may hold the thread there for one turn. Threads that it starts later
// are free.
class SameCore {
 public:
  SameCore(pid_t process, int& its_core, bool holds) {
    const int core = sched_getcpu();
    if (core < 0) return;
    cpu_set_t only{};
    CPU_SET(static_cast<std::size_t>(core), &only);
    if (its_core != core && sched_setaffinity(process, sizeof only, &only) == 0) its_core = core;
    is_held_ =
        holds && sched_getaffinity(0, sizeof allowed_, &allowed_) == 0 && sched_setaffinity(0, sizeof only, &only) == 0;
  }
  ~SameCore() {
    if (is_held_) sched_setaffinity(0, sizeof allowed_, &allowed_);
  }
  SameCore(const SameCore&) = delete;
  SameCore& operator=(const SameCore&) = delete;

 private:
  cpu_set_t allowed_{};
  bool is_held_ = false;
};

}  // namespace parley::hosted
