// The nodes that Parley keeps in this process, and the step that is being taken.
//
// The C library calls into the kit before any constructor has run, so every global here is constant-initialised.
#pragma once

#include <ctime>
#include <deque>
#include <dlfcn.h>
#include <list>
#include <ucontext.h>

#include "../program.hpp"
#include "disk.hpp"

namespace parley::kit::detail {

// The interface fixes the numbers of these three.
enum class Call : std::uint8_t { kValidate, kStart = 2, kMessage, kTimer, kMonitor, kObserve, kInvariant, kSteps };
enum Flag : std::uint8_t { kRechecks = 2, kExplains = 4, kEndsWithNew = 8 };
enum class Item : std::uint8_t {
  kRead,
  kChoose,
  kClock,
  kWrite = 4,
  kSend,
  kBroadcast,
  kSetTimer,
  kCancelTimer,
  kPersist,
  kEmit,
  kDigest,
  kResult,
  kLog,
  kThrow,
  kRefuse = 16,
  kState,
  kChecksums,
  kRan = 22
};

struct Request {
  Call call;
  std::uint8_t flags;
  std::uint64_t number;
  std::string config;
  std::string input;
  std::vector<std::string> fields;
  std::vector<std::string> answers;
};

__extension__ using Nanoseconds = __int128;  // 2^63 would end a run after 292 years
using Stack = std::vector<std::uintptr_t>;   // return addresses, the innermost first

// A thread of a node. All take turns on the program's one real thread.
struct Thread {
  std::uint64_t number = 0;  // in its node; 0 runs the handlers
  void* (*work)(void*) = nullptr;
  void* argument = nullptr;

  ucontext_t context = {};
  char* stack = nullptr;
  char* stack_in_use = nullptr;  // when it last gave up its turn
  std::string locals = {};       // its thread_local variables, and its values of the keys of pthreads
  std::vector<std::pair<void (*)(void*), void*>> destructors = {};
  Stack* wanted_stack = nullptr;  // it is resumed only to fill this in

  const void* awaited = nullptr;
  const char* reason = "";
  bool has_timer = false;
  bool has_timed_out = false;
  bool is_held = false;
  bool has_ended = false;
  std::uint64_t last_step = 0;  // of its node, in which it ran
  std::uint64_t polls = 0;      // these two are within that step
  std::uint64_t watched_calls = 0;
  bool has_spun = false;                // in its last time slice
  std::set<std::uint64_t> shapes = {};  // checksums of its stack and registers, while it is watched for spinning
  std::uint64_t cleanups = 0;           // of pthread_cleanup_push in C

  bool can_run() const { return awaited == nullptr && !is_held; }
};

// Each node has its own, so that a global mutex does not couple nodes.
struct Claim {
  const void* lock;
  const Thread* owner;  // null once that has ended
  bool is_shared;
};

// An eventfd, a timerfd or an epoll instance.
struct Descriptor {
  enum class Kind : std::uint8_t { kEvent, kTimer, kPoller };
  struct Watch {
    std::uint32_t events;
    std::uint64_t data;
    bool has_edge;
  };

  Kind kind;
  bool blocks = true;
  bool is_semaphore = false;
  std::uint64_t count = 0;
  clockid_t clock = CLOCK_MONOTONIC;
  std::optional<Nanoseconds> due = {};
  Nanoseconds period = 0;
  std::map<int, Watch> watches = {};
};

struct Node {
  Id id;
  std::uint64_t steps = 0;
  AnyNode* adapter = nullptr;  // null until its constructor has returned
  std::string view = {};       // the last one that could be taken
  std::string fingerprint = {};
  std::string globals = {};  // its values of Protocol::node_globals, between its steps
  std::deque<Request> inbox = {};

  std::list<Thread> threads = {};  // in the order of their last turns
  std::uint64_t threads_made = 0;
  bool expects_threads = false;                 // it has started one, or used a lock or the like
  std::map<std::uint64_t, void*> results = {};  // of the threads that have ended
  std::vector<Claim> claims = {};
  std::map<int, Descriptor> descriptors = {};

  std::uint64_t seeds = 0;
  std::uint64_t entropy = 0;                 // 0 until the first draw
  std::array<std::uint64_t, 2> seeded = {};  // the streams of srand and srand48; 0 until they have a seed
  std::string durable = {};
  std::unique_ptr<Disk> disk = {};   // null with a Durable
  std::uint64_t earlier_starts = 0;  // in which the client has written
  std::uint64_t writes = 0;
};

// The levels of a schedule that this kit knows, and one that means no choice.
inline constexpr std::uint64_t kVariesThreads = 3;
inline constexpr std::uint64_t kVariesHolds = 4;
inline constexpr std::uint64_t kNoChoice = 5;

struct Step {
  Node* node = nullptr;
  Thread* thread = nullptr;  // null between turns
  bool is_new = false;       // and not a repetition
  bool is_viewing = false;
  bool has_failed = false;
  bool forbids_holds = false;
  const std::vector<std::string>* answers = nullptr;
  std::size_t answered = 0;
  std::optional<std::uint64_t> now = {};
  std::uint64_t checksum = 0;

  std::uint64_t schedule = 0;  // its level and its seed
  std::uint64_t draws = 0;
  std::uint64_t points = 0;
  std::uint64_t lowest_choice = kNoChoice;
};

inline constinit Step step;
inline constinit const Program* program = nullptr;
inline constinit unsigned quiet_depth = 0;
inline constinit bool is_explained = false;  // the current request
inline constinit bool is_debugged = false;

// frames.cpp
void add_item(Item kind, std::uint64_t number, std::uint64_t other = 0, std::string_view blob = {});
void send_items();
// The items stay, since the reply that follows the answer repeats them.
void send_question();
void send_greeting(std::string_view schema);
std::string receive_frame();
std::string json_of(std::string_view text);
std::uint64_t mixed(std::uint64_t word);
std::uint64_t checksum_of(std::uint64_t before, std::string_view bytes);

// effects.cpp
void act(Item kind, std::uint64_t number, std::uint64_t other, std::string_view blob);
// The names of the kit's own timers have a prefix that set_timer refuses.
inline constexpr std::string_view kOwnTimer = "kit: ";
void arm_timer(const std::string& name, Nanoseconds delay);
void disarm_timer(const std::string& name);
void persist_with_starts();
// Adds a line to a new step's log. Parley gathers those of one topic.
void explain(const char* topic, const std::string& text);

// nodes.cpp
void take_steps(const Request& request);

// clock.cpp
struct Deadline {
  const timespec* time = nullptr;  // null for none
  clockid_t clock = CLOCK_REALTIME;
};
// A longer wait means one without a timeout, as with time_point::max() or a deadline from the wrong clock.
inline constexpr Nanoseconds kLongestWait = Nanoseconds{20} * 365 * 86'400 * 1'000'000'000;
Nanoseconds clock_now(clockid_t clock);
Nanoseconds nanoseconds_of(const timespec& time);
timespec timespec_of(Nanoseconds time);
std::optional<Nanoseconds> time_until(Deadline deadline);
void fill_randomly(void* buffer, std::size_t size);

// events.cpp: false if it is no timer of a descriptor.
inline constexpr int kFirstDescriptor = 512;  // above the program's real ones, and within an fd_set
bool fire_descriptor(const std::string& timer);

// The definition that one of the kit's has replaced.
template <class Function>
Function* replaced(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

}  // namespace parley::kit::detail
