// The commands that one run has started, and the servers that wait to be started again.
#pragma once

#include "targets/servers/run.hpp"

namespace parley::servers {

inline constexpr Time kRetryPause = time_of(1);

enum class Role : std::uint8_t { kSetup, kServer, kAction, kPrepare, kClient };

struct Program {
  Role role = Role::kServer;
  std::uint32_t node = 0;
  Words words;
  int failed_starts = 0;  // in a row, before this one
  Time started = 0;
  std::optional<std::string> end = {};  // empty for success
  std::string doubt = {};
  std::deque<std::string> last_lines = {};
  std::map<std::string, Time> refusals = {};  // of the sandbox, and when each first came
  Time may_exit_until = 0;                    // after a disk error, on the Operator's clock of its node
  std::string log_tail = {};

  std::string name() const;
  // Whether it has ended by a signal other than SIGTERM, or by a panic.
  bool has_crashed() const;
  // How it ended, and its last lines.
  std::string account() const;
  // Returns the line without colours.
  std::string note_line(std::string printed);
};

class Programs {
 public:
  Programs(ClusterProcess& cluster, const Description& description, std::function<void(Event)> record)
      : cluster_(cluster), description_(description), record_(std::move(record)) {}

  // Returns its number.
  std::uint32_t start(Program program, Time now);
  Program& operator[](std::uint32_t number) { return programs_.at(number); }
  std::vector<std::uint32_t> running_servers(std::uint32_t node) const;
  // All programs on the node have been killed.
  void note_crash(std::uint32_t node);
  void note_upgrade(std::uint32_t node) { upgraded_.insert(node); }

  void restart_at(Time time, const Program& server, int failed_starts);
  Time next_due() const { return restarts_.empty() ? kNever : restarts_.begin()->first; }
  void act(Time now);

  std::string fatal_refusal(const Program& program, Time now) const;

 private:
  ClusterProcess& cluster_;
  const Description& description_;
  std::set<std::uint32_t> upgraded_;
  std::function<void(Event)> record_;
  std::deque<Program> programs_;
  std::multimap<Time, Program> restarts_;
};

}  // namespace parley::servers
