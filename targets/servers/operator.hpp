// Does what a cluster's operator does: starts nodes, adds, removes and upgrades them, and deals with their disks. It
// follows one procedure at a time, while other faults go on (docs/decisions/0036-the-operator-keeps-a-majority.md).
#pragma once

#include "targets/servers/callers.hpp"
#include "targets/servers/programs.hpp"

namespace parley::servers {

class Operator {
 public:
  // The other parts of the run.
  struct Parts {
    const Description& description;
    const Plan& plan;
    const Time& now;
    ClusterProcess& cluster;
    Programs& programs;
    Callers& callers;
    Workload& workload;
    const Nemesis& nemesis;
  };

  explicit Operator(Parts parts);

  void write_files(std::uint32_t node);
  // An emptied disk goes back to this moment.
  void note_setup_done(std::uint32_t node);
  // Unless they run, or a fault or a procedure keeps them down.
  void start_servers(std::uint32_t node);
  void run_action(std::uint32_t node, const std::string& name);
  void note_crash(std::uint32_t node);

  // These four are for kOperatorKinds.
  bool is_free_for(const Fault& fault) const;
  // The wanted nodes, or another if the cluster need not survive that. Empty if none fits.
  std::set<std::uint32_t> choose(const Fault& fault, const std::set<std::uint32_t>& wanted) const;
  void begin(const Fault& fault, std::uint32_t node);
  void end(const Fault& fault, std::uint32_t node);

  void act();
  bool is_done() const { return steps_.empty(); }
  // The account of a command that has not succeeded for so long without faults; or empty.
  std::string stuck_command(Time patience) const;

  void note_disk_error(std::uint32_t node);
  void note_lost_data(std::uint32_t node) { nodes_[node].is_harmed = nodes_[node].was_ever_harmed = true; }
  // None unless the exit is a right answer. Otherwise, when to start the server again, which may be kNever.
  std::optional<Time> excuse_exit(const Program& server) const;
  bool is_member(std::uint32_t node) const { return std::ranges::count(members_, node) > 0; }
  // Whether it is a member whose disk has kept its data.
  bool is_sound(std::uint32_t node) const { return is_member(node) && !nodes_[node].is_harmed; }
  Health health() const;

 private:
  enum class State : std::uint8_t { kUp, kJoining, kStopping, kDown };
  struct Node {
    Scope situation;
    NodeDescription commands;
    State state = State::kUp;
    bool is_harmed = false;  // since it last joined
    bool was_ever_harmed = false;
    Time calm_time = 0;  // a clock that stands still during faults, which may keep a server from exiting
    Time disk_mended = 0;
  };
  // Gets the time since it became the first, and returns whether it is done.
  using Step = std::function<bool(Time)>;

  bool fits(OperatorKind::Id task, std::uint32_t node) const;
  void kill(std::uint32_t node);
  void set_state(std::uint32_t node, State state);
  void rewrite_files(std::uint32_t node, const NodeDescription& before);
  void install_upgrade(std::uint32_t node);
  void empty_disk(std::uint32_t node);
  void then(std::function<void()> action);
  void then_repeat(std::uint32_t node, Words NodeDescription::*command);
  void then_await_service(std::uint32_t node);
  void harm(const Fault& fault, std::uint32_t node);
  void join(std::uint32_t node);
  void leave(std::uint32_t node);
  void upgrade(std::uint32_t node);

  Parts run_;
  std::vector<Node> nodes_;
  std::vector<std::uint32_t> members_;  // in the order of joining
  NodeMask leaving_ = 0;                // the cluster counts it as a member until its command has succeeded
  std::deque<Step> steps_;
  Time acted_ = 0;
  Time step_began_ = 0;
  Time disturbed_ = 0;                    // when a fault last was in effect
  std::optional<std::uint32_t> command_;  // the latest attempt of the first step
  std::string last_failure_;
};

}  // namespace parley::servers
