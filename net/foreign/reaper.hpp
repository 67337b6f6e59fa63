// A small forked process that kills the nodes' process groups when Parley ends, even by SIGKILL. PR_SET_PDEATHSIG
// would miss the children of a wrapper script, and fires when the spawning thread ends.
#pragma once

#include <sys/types.h>

namespace parley::foreign {

class Reaper {
 public:
  // Throws EnvironmentError.
  Reaper();
  ~Reaper();
  Reaper(const Reaper&) = delete;
  Reaper& operator=(const Reaper&) = delete;

  // Both are thread-safe. Forget a group before its leader is waited for, while its id cannot be reused.
  void watch(pid_t group) const { send(group); }
  void forget(pid_t group) const { send(-group); }

 private:
  void send(pid_t word) const;

  pid_t pid_ = -1;
  int pipe_ = -1;
};

}  // namespace parley::foreign
