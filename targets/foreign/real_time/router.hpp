// Runs nodes that own their clocks, and carries messages between them, their clients and the services, on the wall
// clock (docs/decisions/0020-foreign-programs.md). Faults affect only nodes and the links between them.
#pragma once

#include <memory>
#include <set>

#include "net/foreign/node_process.hpp"
#include "net/foreign/services.hpp"
#include "targets/foreign/real_time/journal.hpp"

namespace parley::foreign {

struct RouterCounts {
  std::uint64_t messages = 0;
  std::uint64_t between_nodes = 0;
  std::uint64_t between_servers = 0;  // nodes and services
  std::uint64_t dropped = 0;
  std::uint64_t faults = 0;
  std::set<std::string_view> struck = {};  // the faults that have affected a node or a message
};

class Router {
 public:
  using Receive = FunctionRef<void(ProcessId client, const Message&)>;

  // Starts the nodes. This and exchange() throw EnvironmentError for a node that cannot start, prints garbage or
  // floods.
  Router(const Program& program, const Instance& instance, Rng rng, Journal& journal);
  Router(const Router&) = delete;
  Router& operator=(const Router&) = delete;

  // As of the latest exchange(). It leaves out the time for which the router was stalled, and so carried nothing.
  Microseconds now() const { return now_; }
  Microseconds stalled() const { return stalled_; }

  // Moves messages for a moment, at most until `until`.
  void exchange(Microseconds until, Receive receive);
  void send(ProcessId from, ProcessId to, Message message);

  void apply(const FaultEvent& event);
  // Kills all nodes at once, and starts them again. Messages in flight are lost.
  void restart_all();
  // Turns loss, duplication and mutation on or off.
  void set_link_faults(bool on);

  bool is_ready() const;
  bool wants_extension() const { return wants_extension_; }
  // How a node exited by itself after it had started; empty if none has.
  const std::string& exit() const { return exit_; }
  const std::string& exit_log() const { return exit_log_; }
  // One line for each node that has printed nothing for so long after a request.
  std::vector<std::string> silent_nodes(Microseconds patience);
  // Throws EnvironmentError that names the node which has sent most.
  [[noreturn]] void fail_busiest(const std::string& symptom);
  const RouterCounts& counts() const { return counts_; }

 private:
  struct Scratch {
    std::filesystem::path path;
    ~Scratch();
  };
  struct Replica {
    ProcessId id;
    std::string name;
    std::unique_ptr<NodeProcess> process = {};  // null while it is down
    Microseconds started = 0;
    std::int64_t setup_replies = 0;  // to init and topology
    bool has_restarted = false;
    bool is_paused = false;
    Microseconds last_request = 0;  // the first since its last output
    Microseconds last_output = 0;
    bool starts_alone = false;
    std::string ignored_reply = {};  // what was wrong with an answer to the open setup request
    Microseconds ignored_at = 0;
  };
  struct Flight {
    Microseconds due = 0;
    std::uint64_t serial = 0;
    ProcessId from;
    ProcessId to;
    std::size_t record = 0;
    Message message;
  };

  static bool is_later(const Flight& a, const Flight& b);
  bool is_ready(const Replica& replica) const;
  bool is_second_twin(const Replica& replica) const { return &replica - replicas_.data() == roster_.nodes; }
  void launch(Replica& replica);
  void wait(Microseconds until);
  void take(Replica& replica, Message& message);
  void take_setup_reply(Replica& replica, const Message& message);
  void check_setup(Replica& replica) const;
  bool strikes(std::string_view fault, bool applies);
  void note_end(Replica& replica);
  void schedule(Flight flight);
  void deliver(const Flight& flight, Receive receive);
  void deliver_to_node(const Flight& flight);

  const Program& program_;
  const Instance& instance_;
  Roster roster_;
  Rng rng_;
  Choices choices_;
  Journal& journal_;
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  Microseconds now_ = 0;
  Microseconds stalled_ = 0;
  Scratch data_;                   // outlives the processes that write to it
  std::vector<Replica> replicas_;  // by node, then the second copy of a twin
  std::vector<pollfd> polled_;
  std::vector<Flight> flights_;  // a heap
  std::size_t flight_bytes_ = 0;
  std::vector<std::uint64_t> sent_bytes_;  // by node
  std::uint64_t next_serial_ = 0;
  Services services_;
  FaultEvent partition_;
  ProcessSet twin_side_;
  std::optional<ProcessId> slow_node_;
  bool loses_ = false;
  bool duplicates_ = false;
  bool mutates_ = false;
  bool wants_extension_ = false;
  std::string exit_;
  std::string exit_log_;
  RouterCounts counts_;
};

}  // namespace parley::foreign
