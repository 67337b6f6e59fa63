// A thread and its hosted process take turns, and waking another core for each turn costs about as much as a step.
#pragma once

#include <sys/types.h>

namespace parley::hosted {

// For one turn: brings the process to this thread's core, and holds the thread there if the kernel would move it.
class SameCore {
 public:
  SameCore(pid_t process, int& its_core);
  ~SameCore();
  SameCore(const SameCore&) = delete;
  SameCore& operator=(const SameCore&) = delete;

 private:
  int core_;
};

// Holding a thread for one turn costs three system calls. While this exists, a hold lasts for many turns. New threads
// are free, but a new process would inherit the hold. So this is for searches, which start no nodes.
class LastingHolds {
 public:
  LastingHolds();
  ~LastingHolds();
  LastingHolds(const LastingHolds&) = delete;
  LastingHolds& operator=(const LastingHolds&) = delete;
};

// Frees this thread until its next turn.
void leave_core();

}  // namespace parley::hosted
