#include "threads.hpp"

#include <algorithm>

#include "places.hpp"

namespace parley::kit::detail {
namespace {

constexpr int kSeedBits = 16;

// Not an std::exception, so that few handlers take it.
struct ThreadExit {
  void* result;
};

bool varies(std::uint64_t level) {
  step.lowest_choice = std::min(step.lowest_choice, level);
  return level <= step.schedule >> kSeedBits;
}

std::uint64_t vary(std::uint64_t bound) {
  return mixed((step.schedule << 32) + ++step.draws) % bound;
}

// A step holds at most one thread. Unless some were passed over, a long handler would nearly always be that one, and
// hardly ever a thread that it wakes at its end.
bool is_spared(const Thread& thread) {
  constexpr std::uint64_t kOneIn = 3;
  return mixed(mixed(step.schedule) + thread.number) % kOneIn == 0;
}

std::string name_of_thread(const Thread& thread) {
  return thread.number == 0 ? "handler" : "thread " + std::to_string(thread.number);
}

std::string timer_of(const Thread& thread) {
  return std::string(kOwnTimer) + (thread.is_held ? "held " : "") + name_of_thread(thread);
}

void explain_here(const char* what) {
  if (is_explained && step.is_new) explain("schedule", what + places_in(stack_here()));
}

// An exception that nothing catches must reach std::terminate with its stack whole.
void thread_main() {
  begin_fiber();
  Thread& self = *step.thread;
  void* result = nullptr;
  try {
    result = self.work(self.argument);
  } catch (const ThreadExit& exit) {
    result = exit.result;
  }
  destroy_thread_locals();
  if (result != nullptr) step.node->results[self.number] = result;
  self.has_ended = true;
  abandon_thread();
}

// One of those that pass the test: the one that has waited longest, or a drawn one.
template <class Test>
std::list<Thread>::iterator pick(Test is_eligible) {
  std::list<Thread>& threads = step.node->threads;
  const auto count = static_cast<std::uint64_t>(std::ranges::count_if(threads, is_eligible));
  std::uint64_t skipped = count > 1 && quiet_depth == 0 && varies(kVariesThreads) ? vary(count) : 0;
  return std::ranges::find_if(threads, [&](const Thread& one) { return is_eligible(one) && skipped-- == 0; });
}

void release_held() {
  step.forbids_holds = true;
  for (Thread& thread : step.node->threads) {
    if (thread.is_held) disarm_timer(timer_of(thread));
    thread.is_held = false;
  }
}

bool can_switch() {
  return step.thread != nullptr && !step.is_viewing && quiet_depth == 0;
}

// It may be spinning until another thread has run.
void end_time_slice() {
  blocks_left = kBlocksPerTimeSlice;
  if (!can_switch()) return;
  release_held();
  leave_fiber();
}

// A loop that changes neither its stack nor its registers most likely waits for another thread or the clock. If it
// works on the heap instead, it only gets slower.
bool is_spinning(const void* frame) {
  return !step.thread->shapes.insert(shape_above(frame)).second;
}

}  // namespace

Quiet::Quiet() {
  ++quiet_depth;
}

Quiet::~Quiet() {
  --quiet_depth;
}

Thread& spawn(void* (*work)(void*), void* argument) {
  Thread& thread = step.node->threads.emplace_back(Thread{step.node->threads_made++, work, argument});
  prepare_fiber(thread, &thread_main);
  return thread;
}

void run_threads() {
  Node& node = *step.node;
  while (!step.has_failed) {
    const auto next = pick([](const Thread& one) { return one.can_run(); });
    if (next == node.threads.end()) return;
    node.threads.splice(node.threads.end(), node.threads, next);
    if (std::exchange(next->last_step, node.steps) != node.steps) next->polls = next->watched_calls = 0;
    enter_fiber(*next);
    if (!next->has_ended) continue;
    wake(&*next);
    for (Claim& claim : node.claims)
      if (claim.owner == &*next) claim.owner = nullptr;
    release_fiber(*next);
    node.threads.erase(next);
  }
}

bool run_view(void* (*work)(void*)) {
  Thread viewer{0, work};
  prepare_fiber(viewer, &thread_main);
  step.is_viewing = true;
  enter_fiber(viewer);
  step.is_viewing = false;
  release_fiber(viewer);
  return viewer.has_ended;
}

void abandon(Node& node) {
  for (Thread& thread : node.threads) release_fiber(thread);
  node = {};
}

void abandon_thread() {
  for (;;) leave_fiber();
}

void exit_thread(void* result) {
  throw ThreadExit{result};
}

bool await(const void* object, const char* reason, std::optional<Nanoseconds> timeout) {
  if (timeout && *timeout <= 0) {
    poll_again(object);
    return false;
  }
  if (!can_switch())
    refuse(std::string(quiet_depth > 0 ? "the initialisation of a global" : "a view, a monitor or main") + " waits (" +
           reason + ") at " + places_in(stack_here()) + ", but only the threads of a node can");
  if (is_thread_local(object))
    refuse("a thread waits on a thread-local variable at " + places_in(stack_here()) +
           ", but no other can reach that, since all threads' variables have the same addresses; put it on the heap");
  Thread& self = *step.thread;
  self.awaited = object;
  self.reason = reason;
  self.has_timed_out = false;
  self.has_timer = timeout && *timeout < kLongestWait;
  if (self.has_timer) arm_timer(timer_of(self), *timeout);
  leave_fiber();
  return !self.has_timed_out;
}

int wake(const void* object, int most) {
  if (step.node == nullptr) return 0;
  std::list<Thread>& threads = step.node->threads;
  const auto awaits = [&](const Thread& one) { return one.awaited == object; };
  const bool takes_all = std::ranges::count_if(threads, awaits) <= most;
  int woken = 0;
  for (; woken < most; ++woken) {
    const auto next = takes_all ? std::ranges::find_if(threads, awaits) : pick(awaits);
    if (next == threads.end()) break;
    next->awaited = nullptr;
    if (std::exchange(next->has_timer, false)) disarm_timer(timer_of(*next));
  }
  return woken;
}

void scheduling_point() {
  constexpr std::uint64_t kPointsPerTimeSlice = 1 << 14;
  constexpr int kMostHeld = 2;
  if (!can_switch()) return;
  step.node->expects_threads = true;
  if (step.node->threads.size() < 2) return;
  if (++step.points % kPointsPerTimeSlice == 0) return end_time_slice();
  const std::list<Thread>& threads = step.node->threads;
  const std::uint64_t rarity = std::uint64_t{2} << step.schedule % 7;  // a step may have two points or hundreds
  const bool may_hold = !step.forbids_holds && step.node->adapter != nullptr &&
                        std::ranges::count_if(threads, &Thread::is_held) < kMostHeld;
  if (may_hold && varies(kVariesHolds) && !is_spared(*step.thread) && vary(rarity) == 0) {
    explain_here("a thread is held at ");
    step.forbids_holds = step.thread->is_held = true;
    arm_timer(timer_of(*step.thread), 1);
    leave_fiber();
  } else if (std::ranges::count_if(threads, &Thread::can_run) > 1 && varies(kVariesThreads) && vary(rarity) == 0) {
    explain_here("a thread yields at ");
    leave_fiber();
  }
}

void point_at(const void* object) {
  if (step.thread != nullptr && !is_global(object)) scheduling_point();
}

void point_after_effect() {
  if (step.node->expects_threads) scheduling_point();
}

// No time passes within a step, so a loop that polls until a deadline or the next input would never end. A view that
// polls waits for a thread, and so gives up as it does at a lock.
void poll_again(const void* object) {
  constexpr std::uint64_t kPollsPerTick = 256;
  if (step.thread == nullptr || quiet_depth > 0) return;
  const bool has_polled_long = ++step.thread->polls >= kPollsPerTick;
  if (step.is_viewing) return has_polled_long ? abandon_thread() : void();
  if (!has_polled_long) return leave_fiber();
  await(object, "polling", 1);
}

// The handlers' thread must return, so it never sleeps for spinning. The end of a short slice does not switch threads,
// since a logger or a cache could move it.
void watch_block(const void* frame) {
  constexpr std::uint64_t kBlocksPerPoll = 1024;
  if (step.thread == nullptr || quiet_depth > 0) return end_time_slice();
  Thread& self = *step.thread;
  const bool spins = (self.number != 0 || step.is_viewing) && is_spinning(frame);
  if (!spins && blocks_left > 0) return;
  self.shapes.clear();
  if (!std::exchange(self.has_spun, spins) && !spins) return end_time_slice();
  if (spins) poll_again(&step);
  blocks_left = spins ? kBlocksPerPoll : kBlocksPerTimeSlice;
}

void watch_call(const void* frame) {
  constexpr std::uint64_t kUnwatchedCalls = 1024;  // more than ordinary steps have
  constexpr std::size_t kMostShapes = 64;          // calls in one turn of a loop
  if (!can_switch() || ++step.thread->watched_calls < kUnwatchedCalls) return;
  const bool spins = is_spinning(frame);
  if (spins || step.thread->shapes.size() > kMostShapes) step.thread->shapes.clear();
  if (spins) await(&step, "polling", 1);
}

bool fire_thread(const std::string& timer) {
  const auto thread = std::ranges::find(step.node->threads, timer, &timer_of);
  if (thread == step.node->threads.end()) return false;
  if (thread->is_held && varies(kVariesHolds) && vary(4) != 0) {
    arm_timer(timer, 1);
  } else if (!std::exchange(thread->is_held, false)) {
    if (is_explained && step.is_new) explain("timer", "set at " + places_in(stack_of(*thread)));
    thread->awaited = nullptr;
    thread->has_timer = false;
    thread->has_timed_out = true;
  }
  return true;
}

// Of the threads that wait at one place, it gives the one that has done so for the most steps.
void explain_blocked() {
  std::map<std::string, std::uint64_t> ages;
  for (Thread& thread : step.node->threads) {
    if (thread.awaited == nullptr || thread.awaited == &step.node->inbox) continue;
    std::uint64_t& age = ages[(thread.number == 0 ? "a handler at " : "a thread at ") + places_in(stack_of(thread)) +
                              " (" + thread.reason + ")"];
    age = std::max(age, step.node->steps - thread.last_step);
  }
  for (const auto& [place, age] : ages) explain("blocked", std::to_string(age) + " " + place);
}

}  // namespace parley::kit::detail
