// Runs the steps of deterministic nodes. Each thread has its own processes, which are reused from run to run. A step is
// identified by a hash of all inputs since the node's start; two different outputs for one hash prove nondeterminism.
// A known step need not be run until its process has to make a new one, and is then cheaper as part of a batch.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <unordered_map>

#include "net/foreign/node_process.hpp"

namespace parley::foreign {

struct StepOutput {
  std::vector<Message> messages;
  std::string done;  // the body that ended the step
};

class NodePool {
 public:
  NodePool(const Program& program, const Roster& roster) : program_(program), roster_(roster) {}

  // Sends `input` to one copy (`face`) of a node, and advances `history`, which is 0 before a start. `check_done`
  // returns what is wrong with the last body, if anything. Thread-safe. Throws std::runtime_error if the node exits,
  // and EnvironmentError if it breaks the protocol or is not deterministic.
  StepOutput step(ProcessId node, std::uint32_t face, std::uint64_t& history, const Message& input, std::uint64_t now,
                  FunctionRef<std::string(std::string_view)> check_done);

  // That of the node's latest step on this thread. A start that inherits a disk from the process goes on from it.
  std::uint64_t latest_history(ProcessId node, std::uint32_t face);

  // Ends all processes. Later ones keep their standard error if `keep_logs`. REQUIRES: no step is running.
  void renew(bool keep_logs);
  // Until renew(), known steps return their known output. REQUIRES: no step is running.
  void defer_known_steps() { defers_ = true; }

  // How the latest node to exit did so, with its last words; empty if none has since renew().
  const std::string& last_exit() const { return last_exit_; }
  // The end of the log of the node that last exited in a step of the calling thread.
  const std::string& exit_log() { return own_crew().exit_log; }
  std::uint64_t compared_steps() const { return compared_steps_; }

 private:
  struct Deferred {
    std::uint64_t history = 0;
    std::string line;
  };
  struct Slot {
    std::unique_ptr<NodeProcess> process;
    std::uint64_t history = 0;
    std::vector<Deferred> deferred;
  };
  struct Crew {
    std::weak_ptr<const int> thread;  // expires with the thread that uses the crew
    std::map<std::pair<std::uint32_t, std::uint32_t>, Slot> slots;
    std::string exit_log;
  };

  Crew& own_crew();
  std::unique_ptr<NodeProcess> launch(ProcessId node, std::uint32_t face);
  std::optional<StepOutput> recall(std::uint64_t history);
  void catch_up(Slot& slot);
  StepOutput execute(Slot& slot, const std::string& line);
  void compare(NodeProcess& process, std::uint64_t history, std::string_view line, std::string output);

  Program program_;
  Roster roster_;
  bool keep_logs_ = false;
  bool defers_ = false;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Crew>> crews_;
  std::array<std::unordered_map<std::uint64_t, std::string>, 2> outputs_;  // recent ones first
  std::size_t output_bytes_ = 0;
  std::uint64_t compared_steps_ = 0;
  std::string last_exit_;
};

}  // namespace parley::foreign
