// The tracer's hold on real processes. launch.hpp starts the first one, traced and under a seccomp filter. This header
// is a stopped thread of the node: its registers, memory and files, and what it waits for. transfers.cpp continues a
// blocking read or write that was interrupted so that other threads could run.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <poll.h>
#include <sys/uio.h>
#include <vector>

#include "tracer/disk/disk_model.hpp"
#include "tracer/system.hpp"
#include "tracer/x86/registers.hpp"

namespace parley::tracer {

// Takes the result of a harmless call by the tracer with the node's arguments, so that the kernel checks them.
inline void require_accepted(long result) {
  if (result < 0 && errno != EINTR) throw BadAddress{errno};
}

enum class Awaited : std::uint8_t {
  kTurn,  // nothing else
  kTime,  // this and the next two are stopped before their system call
  kFutex,
  kFiles,
  kSignal,  // or the end of a child. Its call was interrupted, and starts again when it resumes
  kOthers,  // the same for a call that is not modelled, such as a write to a full pipe
  kVfork,
  kPreemption,  // to end
  kSiblings,    // to end, as it has
  kNothing,     // it has ended
};

// What the rules for preemption and for faults need to know of a trapped call.
enum class CallKind : std::uint8_t { kOther, kRead, kPoll, kWrite, kOpen, kNames, kSync };

// Real ids differ from run to run, so the node is told others.
struct Identity {
  pid_t real = 0;
  pid_t shown = 0;
};

struct Thread {
  // That it spins.
  struct Suspicion {
    bool is_overdue = false;
    int steps = 0;
    int rounds = 0;
    Registers at_pause = {};
  };

  Identity self;
  Identity process;
  std::shared_ptr<const Descriptor> pidfd = {};
  pid_t parent = 0;  // the shown id
  Registers registers = {};
  Awaited awaited = Awaited::kTurn;
  Nanos due = kForever;
  long result_when_due = 0;
  std::uint64_t since = 0;         // the scheduler's count of progress when the wait began
  std::vector<pollfd> files = {};  // with the numbers of `borrowed`
  std::vector<Descriptor> borrowed = {};
  std::vector<Descriptor> fifo_ends = {};  // while it waits in open
  pid_t vfork_child = 0;
  unsigned idle_polls = 0;  // in a row
  int signal = 0;           // to deliver when it resumes
  bool was_ready = false;   // one of its files, when it was picked
  bool is_attempting = false;
  bool is_interrupted = false;   // by the watchdog
  Word transferred = 0;          // by the earlier parts of a call that was interrupted
  std::uint64_t steps_left = 0;  // instructions until it is preempted
  bool is_retrying = false;      // a call that was blocked in the kernel
  bool owes_call = false;        // it was preempted before its call was handled
  std::optional<Suspicion> suspicion = {};
  bool was_suspected = false;  // in vain, since its last stop
  Suspicion pausing = {};      // at a PAUSE that has become a breakpoint
  unsigned vain_calls = 0;
  unsigned working_polls = 0;   // those of its idle polls after which bytes have moved
  std::uint64_t transfers = 0;  // of its program, at its last call
  bool continues_transfer = false;
  bool is_syncing = false;
  Nanos sync_due = 0;  // unless the disk stalls
  std::vector<DiskModel::Sync> syncs = {};
  Nanos signal_due = kForever;                                   // of a sigtimedwait that starts again
  std::vector<std::function<void(long result)>> on_return = {};  // of the present call
  Word timer_clock = 0;                                          // of the timerfd that it is creating
  Registers whole_transfer = {};                                 // the call of which it makes a part

  long call() const { return registers.call(); }
  Word argument(std::size_t index) const { return registers.argument(index); }
  int int_argument(std::size_t index) const { return static_cast<int>(argument(index)); }
  void set_argument(std::size_t index, Word value);
  void set_result(long result);
  void load_registers() { registers.load(self.real); }
  void store_registers() const { registers.store(self.real); }
  // Skips the system call before which it is stopped.
  void answer(long result);
  // Makes another call in place of its own. `finish` turns the result into that of the original.
  void substitute_call(long other, std::initializer_list<Word> arguments, std::function<long(long)> finish);
  // Lets the call run, but has it interrupted in place of blocking.
  void attempt();
  // Whether its call is a read or write of more than `done` bytes. Throws Unmodelled if that cannot go on.
  bool has_more_to_transfer(Word done) const;
  // Makes the next part of a read or write as a call of its own.
  void repeat_transfer();
  // Has that call return as the whole one.
  void join_transfer();
  // Ends a call that has blocked, with the bytes that it has moved or else with this error.
  void give_up(int error);
  void end_wait();
  void resume();

  // These throw BadAddress. Writes to address 0 are left out, as for the optional results of system calls.
  void read(Word address, void* to, std::size_t size) const;
  void write(Word address, std::string bytes) const;
  template <class T>
  T get(Word address) const {
    T value{};
    read(address, &value, sizeof value);
    return value;
  }
  template <class T>
  void put(Word address, const T& value) const {
    write(address, std::string(reinterpret_cast<const char*>(&value), sizeof value));
  }
  // A timespec, or with kMicrosecond a timeval.
  Nanos get_time(Word address, Nanos unit = 1) const;
  void put_time(Word address, Nanos time, Nanos unit = 1) const;

  // The buffer of a read or write, or those of its vector.
  std::vector<iovec> buffers(Word address, Word count, bool is_vector) const;
  std::string gather(const std::vector<iovec>& parts) const;

  std::string text(Word address) const;  // empty for address 0

  // Paths by which the tracer reaches an entry of its /proc, an open file, the path in an argument, and the path that
  // follows the descriptor of a folder.
  std::string proc(const std::string& name) const;
  std::string path_of(int number) const;
  std::string path(std::size_t index) const;
  std::string path_at(std::size_t index) const;
  std::string resolved(int folder, const std::string& name) const;

  // The tracer's own descriptor for an open file of this thread; negative if there is none.
  Descriptor borrow(int number) const;
  // A number in the kernel's description of an open file; negative if it has none of that name.
  int file_fact(long number, const std::string& name) const;
  // All copies of an eventfd's descriptor share it.
  int event_file_id(long number) const { return file_fact(number, "eventfd-id:"); }
  void watch(Descriptor file, short events);
  bool has_ready_file();
  // These two do not ask the kernel.
  bool watches_closed_file() const;
  bool has_polled_ready() const;
  // The MSG_ flags of its call.
  int message_flags() const;

  struct SharedMap {
    Word begin = 0;
    Word end = 0;
    Word offset = 0;
    Word inode = 0;
    std::string path = {};
  };
  std::vector<SharedMap> shared_maps() const;

  // Whether a signal is pending that it neither blocks nor ignores.
  bool is_signalled() const;
  // The mask that its call, such as ppoll, sets while it waits.
  std::optional<Word> mask_of_call() const;
  struct Pending {
    Word own = 0;     // these two are neither blocked nor ignored
    Word shared = 0;  // with the other threads of its process
    Word blocked = 0;
  };
  Pending pending_signals() const;
  struct Standing {
    char state = 'Z';  // as in ps
    double cpu_seconds = 0;
  };
  Standing standing() const;
};

}  // namespace parley::tracer
