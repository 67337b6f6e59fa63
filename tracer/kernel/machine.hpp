// One life of an unchanged program, with all its threads and child processes. One thread runs at a time, and time
// passes only while all wait. So the output depends on the seed, the inputs and their times alone. events.cpp follows a
// thread with ptrace, calls.cpp hands each trapped system call to the part that routes.cpp names, and scheduler.hpp
// says whose turn it is.
#pragma once

#include <map>
#include <string_view>

#include "tracer/call_log.hpp"
#include "tracer/kernel/async_io.hpp"
#include "tracer/kernel/processes.hpp"
#include "tracer/kernel/waits.hpp"
#include "tracer/process/launch.hpp"
#include "tracer/x86/spins.hpp"

namespace parley::tracer {

// It takes over the children and SIGALRM of its process, so only one can exist, unless all have hosts. Methods throw
// EnvironmentError.
class Machine {
 public:
  // Without a disk it runs as in release 0.3: it follows no files, and preempts no thread.
  // With a host it has sockets, and its syncs take time. That REQUIRES a disk, a PID namespace and a WatchdogTimer.
  Machine(char* const* command, std::uint64_t seed, Nanos now, Disk* disk = nullptr, Host* host = nullptr);
  ~Machine();
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  void log_calls(const CallLog& log, std::string name);
  // Runs through all deadlines up to `time`, in order.
  void run_until(Nanos time);
  // Writes to standard input, and runs until all threads wait.
  void feed(std::string_view text);
  // Skips to `time`, as after a pause, and runs until all threads wait. Returns whether any had something to do.
  bool wake_at(Nanos time, std::string_view input);
  void shift_date(std::int64_t nanoseconds) { clock_.shift_date(nanoseconds); }
  // Fails the calls that a stop signal and SIGCONT would.
  void interrupt_as_after_stop();
  // Sends SIGTERM to its first process.
  void terminate() { processes_.terminate(); }
  Nanos next_due() const;
  // Standard output, until the caller removes it. Standard error is passed on, or with a host kept likewise.
  std::string& output() { return streams_.output(); }
  std::string& errors() { return streams_.errors(); }
  // For each line of output(), the number of the disk's events before it. The caller removes them together.
  std::deque<std::uint64_t>& events_before_lines() { return streams_.events_before_lines(); }
  // A call that has just failed only because of the tracer, and may be why the node exits; or empty.
  std::string_view doubtful_call() const { return doubtful_call_; }
  // As from waitpid, once the first process has ended.
  std::optional<int> exit_status() const { return processes_.exit_status(); }

 private:
  using Handler = std::function<void(Thread&)>;
  struct Route {
    Handler handle;
    CallKind kind = CallKind::kOther;
  };

  void settle();

  // routes.cpp
  void route(const Handler& handler, std::initializer_list<long> calls, CallKind kind = CallKind::kOther);
  void add_common_routes();
  void add_node_routes();
  void add_host_routes();

  // events.cpp
  void run(Thread& thread);
  std::optional<int> await_stop(Thread& thread);
  void look_after(Thread& thread, std::optional<double>& cpu_before);
  void on_stop(Thread& thread, int status);
  void on_interrupt(Thread& thread);

  // calls.cpp
  void on_call(Thread& thread);
  void handle_call(Thread& thread);
  void log_call(const Thread& thread, const Registers& asked, std::string_view outcome) const;
  void on_read(Thread& thread);
  void on_write(Thread& thread);
  void on_unmodelled(Thread& thread);
  void on_random(Thread& thread);
  void on_system_facts(Thread& thread);

  Disk* disk_;
  Host* host_;
  std::uint64_t seed_;
  Rng entropy_;
  Clock clock_;

  // The parts. Each uses only those above it.
  Scheduler scheduler_;
  Identities identities_;
  CpuTime cpu_time_{clock_, scheduler_};
  Signals signals_{clock_, scheduler_, identities_};
  Timers timers_{clock_, scheduler_, cpu_time_, signals_};
  Sockets sockets_{clock_, scheduler_, host_};
  Streams streams_{clock_, scheduler_, sockets_, disk_};
  Files files_{clock_, scheduler_, identities_, streams_, disk_, host_};
  AsyncIo async_io_{clock_, scheduler_, files_, disk_, host_};
  Waits waits_{clock_, scheduler_, timers_, streams_};
  Breakpoints breakpoints_{scheduler_};
  Spins spins_{scheduler_};
  Processes processes_{clock_, entropy_, scheduler_, identities_, cpu_time_, signals_, timers_, breakpoints_, host_};

  std::map<long, Route> routes_;
  std::string_view doubtful_call_;  // until all threads wait
  const CallLog* log_ = nullptr;
  std::string name_;
};

}  // namespace parley::tracer
