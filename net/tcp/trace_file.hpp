// A node's own trace on disk (format: net/world/trace.hpp), kept exact across kill -9.
//
// A step's line is written before anything of the step leaves the process, and before its records reach the log. So
// after a crash the file may hold steps that never happened (their records did not become durable, so nothing of them
// or of later steps left); the log knows the line of the last durable step, and the surplus is cut off. Lines of steps
// that persist carry "persists": true for this purpose. Steps that wait for the disk get one more line when they are
// released (net/world/held_steps.hpp).
//
// A trace ends at `most_bytes`, or where the disk has no room, and the node goes on. It ends for good, since nothing
// behind a gap can be judged: what is in it is the beginning of the run. The file's sticky bit, which takes no room on
// a full disk, says so to whoever restarts the node.
//
// Thread safety: none.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "net/tcp/file.hpp"
#include "net/world/trace.hpp"

namespace parley::tcp {

class TraceFile {
 public:
  // Continues the trace at `path`, unless it has ended, or begins it with `header`. `durable_line` is the line of the
  // last durable step, 0 if none. Throws InputError for a file that is no trace, EnvironmentError if it cannot be
  // written.
  TraceFile(const std::string& path, const world::Trace& header, std::uint64_t durable_line,
            std::uint64_t most_bytes = ~std::uint64_t{0});

  // The same, but damage ends the trace instead of throwing: a trace is not synced, and a node does not depend on it.
  // The sound beginning stays; the whole file is copied to PATH.damaged if there is room.
  static TraceFile recover(const std::string& path, const world::Trace& header, std::uint64_t durable_line,
                           std::uint64_t most_bytes = ~std::uint64_t{0});

  // The number of steps in the file, and how many payloads `process` sends in them.
  std::uint64_t lines() const { return lines_; }
  std::uint64_t payloads() const { return payloads_; }

  // Returns the step's line number, from 1; that of the last one where the disk has no room for this one. The line is
  // out of this process when the call returns. REQUIRES: !ended().
  std::uint64_t append(const world::TraceStep& step, bool persists, bool is_held = false);

  // The oldest `steps` that are held are released now.
  void append_release(ProcessId process, std::uint64_t tick, std::uint64_t steps);

  // Nothing follows it, even if the node starts again.
  void append_failure(const world::FailedStep& failed);

  // For a node that starts again. Unless its launcher has recorded the crash, it gets the time of the last step.
  void append_crash(world::TraceStep crash);

  // For a node that stops in order. To the others, that is a crash.
  void append_stop(ProcessId process, std::uint64_t tick);

  bool ended() const { return ended_; }
  bool failed() const { return failed_; }  // ended by damage or for want of room, in this process

 private:
  void continue_from(const std::string& text, std::uint64_t durable_line);
  bool append_line(const nlohmann::json& line);
  [[nodiscard]] bool write(const std::string& line);
  void end();

  std::string path_;
  File file_;
  std::uint64_t most_bytes_;
  std::uint64_t size_ = 0;
  std::uint64_t lines_ = 0;
  std::uint64_t payloads_ = 0;
  bool ended_ = false;
  bool failed_ = false;
};

// A node cannot record its own death, so its launcher does, once the node has exited. `tick` is on the nodes' clock,
// and is raised to that of the last step. A trace that has ended, has no step, or ends in a crash or a
// failure stays as it is.
void record_crash(const std::string& path, ProcessId process, std::uint64_t tick);

// Whether the node went on after the end of this trace. A copy of the file may need the mark anew.
bool has_ended(const std::string& path);
void mark_as_ended(const std::string& path);

// What becomes of deliveries whose send is in none of the traces. They are kept, at the time of their tick; or the
// merged trace ends before the first one that nothing else can precede: for traces that are cut off somewhere, being
// full or still written, that is what one can say of the run.
enum class Unsent : std::uint8_t { kKeep, kEnd };

// The traces of all nodes of one run as one, in an order in which every message is sent before it is delivered; among
// possible next steps the one with the earliest tick. Ticks are shifted to start at 0. `unsent` counts deliveries whose
// send is in none of the traces; with kEnd, all steps that are left out. A trace that ends early ends the merged one,
// since its node's later state is unknown; what that node did afterwards counts as one step left out.
struct MergedTrace {
  world::Trace trace;
  std::uint64_t unsent = 0;
};
MergedTrace merge_traces(const std::vector<world::Trace>& traces, Unsent unsent = Unsent::kKeep);

// Whether that trace says of some step that it was durable. Not if there is no such file.
bool shows_durable_step(const std::string& path);

}  // namespace parley::tcp
