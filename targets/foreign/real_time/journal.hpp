// Records a run in real time cheaply, and turns it into an ordinary trace if it is needed. Nodes do not say which input
// caused an output, so sends belong to a node's latest step only if nothing else has happened since.
#pragma once

#include <deque>

#include "net/world/trace.hpp"
#include "targets/foreign/real_time/nemesis.hpp"

namespace parley::foreign {

class Journal {
 public:
  static constexpr std::size_t kMaxMib = 32;

  // Returns the message's number for deliver().
  std::size_t send(Microseconds now, ProcessId from, ProcessId to, const Message& message);
  void deliver(Microseconds now, std::size_t sent);
  // A start, crash or restart; or, as a timer, the beginning or end of another fault.
  void note(Microseconds now, ProcessId who, world::EventKind kind, std::string text = {});

  // Later events are not recorded.
  bool is_full() const { return bytes_ > kMaxMib << 20; }

  // Ticks are milliseconds.
  std::vector<world::TraceStep> steps(const Roster& roster) const;

 private:
  struct Entry {
    Microseconds at = 0;
    std::optional<world::EventKind> kind;  // none: a send
    ProcessId process;
    ProcessId to;
    std::size_t sent = 0;
    Message message;  // of a note: only the body
  };

  void add(Entry entry);

  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
};

}  // namespace parley::foreign
