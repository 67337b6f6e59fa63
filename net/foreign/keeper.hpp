// A small forked process that is the parent of one node, and kills all its descendants when Parley drops the node or
// ends, even by SIGKILL. It is a subreaper, so it also gets those that have left the node's process group or session.
#pragma once

#include <csignal>
#include <sys/types.h>

#include "support/function_ref.hpp"

namespace parley::foreign {

class Keeper {
 public:
  Keeper() = default;
  ~Keeper() { end(); }
  Keeper(const Keeper&) = delete;
  Keeper& operator=(const Keeper&) = delete;

  // `spawn` runs after fork(), so it must not allocate. It starts the leader of a new process group. Both return an
  // error number, or 0.
  int start(FunctionRef<int(pid_t& node)> spawn);
  // Returns when all descendants are gone.
  void end();

  // These two REQUIRE a successful start(). The node stays a zombie until end(), so its id is never another's.
  void signal_group(int signal) const { kill(-node_, signal); }
  // As from waitid(); si_pid is 0 while the node runs.
  siginfo_t node_status() const;

 private:
  pid_t pid_ = -1;
  pid_t node_ = -1;
  int socket_ = -1;
};

}  // namespace parley::foreign
