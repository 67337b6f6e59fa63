// Takes the place of the C library's threads, locks, conditions, semaphores and futexes, on which those of C++ rest.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the C library's names are reserved
#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdarg>
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../context.hpp"
#include "places.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

enum class Relock : std::uint8_t { kWaits, kSucceeds, kFails };

struct Wish {
  bool is_shared = false;
  Relock relock = Relock::kWaits;
  bool waits = true;
  Deadline deadline = {};
};

const Claim* obstacle_to(const void* lock, const Wish& wish) {
  for (const Claim& claim : step.node->claims)
    if (claim.lock == lock && !(claim.is_shared && wish.is_shared) &&
        !(claim.owner == step.thread && wish.relock == Relock::kSucceeds))
      return &claim;
  return nullptr;
}

// Only its owner may unlock a mutex, so threads that wait in a cycle without a timeout do so for ever.
bool waits_for_itself(const Claim* claim) {
  for (std::size_t left = step.node->threads.size(); left > 0 && claim != nullptr && claim->owner != nullptr; --left) {
    if (claim->owner == step.thread) return true;
    if (claim->owner->awaited == nullptr || claim->owner->has_timer) return false;
    claim = obstacle_to(claim->owner->awaited, {.is_shared = true});
  }
  return false;
}

// Outside a node there is only one thread. A view only looks whether the lock is free.
int acquire(const void* lock, const Wish& wish) {
  if (step.thread == nullptr) return 0;
  while (const Claim* obstacle = obstacle_to(lock, wish)) {
    if (step.is_viewing) abandon_thread();
    if (!wish.waits) {
      poll_again(lock);
      return EBUSY;
    }
    if (obstacle->owner == step.thread && wish.relock == Relock::kFails) return EDEADLK;
    if (wish.deadline.time == nullptr && waits_for_itself(obstacle))
      fail("a deadlock: a thread waits for a lock whose holder can never unlock it");
    if (!await(lock, "lock", time_until(wish.deadline))) return ETIMEDOUT;
  }
  if (!step.is_viewing) step.node->claims.push_back({lock, step.thread, wish.is_shared});
  return 0;
}

[[gnu::noinline]] int lock_at_point(const void* lock, const Wish& wish) {
  if (step.thread != nullptr && step.thread->number != 0) watch_call(__builtin_frame_address(0));
  point_at(lock);
  return acquire(lock, wish);
}

// Some programs let one thread unlock a plain mutex for another.
int release(const void* lock) {
  if (step.thread == nullptr || step.is_viewing) return 0;
  std::vector<Claim>& claims = step.node->claims;
  auto claim =
      std::ranges::find_if(claims, [&](const Claim& one) { return one.lock == lock && one.owner == step.thread; });
  if (claim == claims.end()) claim = std::ranges::find(claims, lock, &Claim::lock);
  if (claim == claims.end()) return EPERM;
  claims.erase(claim);
  wake(lock);
  return 0;
}

// What follows may be an effect, or a use of what the lock has guarded.
int unlock_at_point(const void* lock) {
  const int error = release(lock);
  point_at(lock);
  return error;
}

Wish wish_for(const pthread_mutex_t* mutex, bool waits = true, Deadline deadline = {}) {
  constexpr std::array kRelocks{Relock::kWaits, Relock::kSucceeds, Relock::kFails, Relock::kWaits};  // by glibc's kind
  return {false, kRelocks[static_cast<std::size_t>(mutex->__data.__kind) % kRelocks.size()], waits, deadline};
}

clockid_t clock_of(const pthread_cond_t* condition) {
  constexpr unsigned kIsMonotonic = 2;  // as glibc's pthread_cond_init sets it
  return (condition->__data.__wrefs & kIsMonotonic) != 0 ? CLOCK_MONOTONIC : CLOCK_REALTIME;
}

int wait_for_signal(pthread_cond_t* condition, pthread_mutex_t* mutex, Deadline deadline) {
  point_at(mutex);  // a signal that is sent without the mutex can be lost here
  release(mutex);
  const bool was_signalled = await(condition, "condition", time_until(deadline));
  acquire(mutex, wish_for(mutex));
  return was_signalled ? 0 : ETIMEDOUT;
}

int failed_with(int error) {
  errno = error;
  return -1;
}

unsigned& count_of(sem_t* semaphore) {
  return *reinterpret_cast<unsigned*>(semaphore);
}

int lower(sem_t* semaphore, Deadline deadline) {
  point_at(semaphore);
  while (count_of(semaphore) == 0)
    if (!await(semaphore, "semaphore", time_until(deadline))) return failed_with(ETIMEDOUT);
  --count_of(semaphore);
  return 0;
}

// Futures, latches and atomic waits use these. Waking is no scheduling point, since a global table decides on it.
long use_futex(const int* word, long operation, int value, const timespec* time) {
  const long command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET) return wake(word, value < 0 ? INT32_MAX : value);
  if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET) refuse_call("futex, with neither wait nor wake");
  if (*word != value) return failed_with(EAGAIN);
  const bool is_relative = command == FUTEX_WAIT && time != nullptr;
  const Deadline deadline{time, (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC};
  return await(word, "futex", is_relative ? nanoseconds_of(*time) : time_until(deadline)) ? 0 : failed_with(ETIMEDOUT);
}

struct FirstUse {
  FirstUse() { begin_first_use(); }
  ~FirstUse() { end_first_use(); }
  FirstUse(const FirstUse&) = delete;
  FirstUse& operator=(const FirstUse&) = delete;
};

// The same in every process, and not 0.
pthread_t id_of(const Thread& thread) {
  return thread.number + 1;
}

// A sanitizer makes its key before any constructor runs, and needs one value for the real thread.
constinit bool are_keys_noted = false;
[[gnu::constructor(101)]] void begin_to_note_keys() {
  are_keys_noted = true;
}

}  // namespace

extern "C" {

int pthread_create(pthread_t* id, const pthread_attr_t* /*attributes*/, void* (*work)(void*), void* argument) noexcept {
  if (step.thread == nullptr || step.is_viewing || quiet_depth > 0)
    refuse("pthread_create makes a thread that belongs to no node, at " + places_in(stack_here()) +
           "; let each node's constructor start its own");
  *id = id_of(spawn(work, argument));
  scheduling_point();
  return 0;
}

int pthread_join(pthread_t id, void** result) {
  if (step.thread == nullptr) return ESRCH;
  if (id == id_of(*step.thread)) return EDEADLK;
  const auto thread = std::ranges::find(step.node->threads, id, &id_of);
  if (thread != step.node->threads.end()) await(&*thread, "join");
  if (result != nullptr) *result = step.node->results[id - 1];
  return 0;
}

pthread_t pthread_self() noexcept {
  return step.thread != nullptr ? id_of(*step.thread) : replaced<pthread_t()>("pthread_self")();
}

void pthread_exit(void* result) {
  if (step.thread == nullptr || step.thread->number == 0) refuse_call("pthread_exit in a handler or in main");
  if (step.thread->cleanups > 0) refuse_call("pthread_exit within pthread_cleanup_push");
  exit_thread(result);
}

int pthread_key_create(pthread_key_t* key, void (*destructor)(void*)) noexcept {
  const int error = replaced<int(pthread_key_t*, void (*)(void*))>("pthread_key_create")(key, destructor);
  if (error == EAGAIN && step.thread != nullptr)
    refuse("each node makes a key at " + places_in(stack_here()) +
           ", and none is left, since a node's destructor never runs; make it once, with pthread_once");
  if (error == 0 && are_keys_noted) note_key(*key, destructor);
  return error;
}

int pthread_once(pthread_once_t* once, void (*work)()) {
  constexpr pthread_once_t kDone = 2;  // as in glibc
  if (*once == kDone) return 0;
  std::optional<FirstUse> first_use;
  if (step.thread == nullptr || is_global(once)) first_use.emplace();
  lock_at_point(once, {});
  const std::unique_ptr<void, int (*)(const void*)> held(once, &release);
  if (*once != kDone) work();
  *once = kDone;
  return 0;
}

int sched_yield() noexcept {
  poll_again(&step);
  return 0;
}

// clang-format off
int pthread_mutex_lock(pthread_mutex_t* m) noexcept { return lock_at_point(m, wish_for(m)); }
int pthread_mutex_trylock(pthread_mutex_t* m) noexcept { return lock_at_point(m, wish_for(m, false)); }
int pthread_mutex_timedlock(pthread_mutex_t* m, const timespec* t) noexcept {
  return lock_at_point(m, wish_for(m, true, {t}));
}
int pthread_mutex_clocklock(pthread_mutex_t* m, clockid_t k, const timespec* t) noexcept {
  return lock_at_point(m, wish_for(m, true, {t, k}));
}
int pthread_mutex_unlock(pthread_mutex_t* m) noexcept { return unlock_at_point(m); }

int pthread_rwlock_rdlock(pthread_rwlock_t* l) noexcept { return lock_at_point(l, {true, Relock::kFails}); }
int pthread_rwlock_wrlock(pthread_rwlock_t* l) noexcept { return lock_at_point(l, {}); }
int pthread_rwlock_tryrdlock(pthread_rwlock_t* l) noexcept {
  return lock_at_point(l, {.is_shared = true, .waits = false});
}
int pthread_rwlock_trywrlock(pthread_rwlock_t* l) noexcept { return lock_at_point(l, {.waits = false}); }
int pthread_rwlock_timedrdlock(pthread_rwlock_t* l, const timespec* t) noexcept {
  return pthread_rwlock_clockrdlock(l, CLOCK_REALTIME, t);
}
int pthread_rwlock_timedwrlock(pthread_rwlock_t* l, const timespec* t) noexcept {
  return pthread_rwlock_clockwrlock(l, CLOCK_REALTIME, t);
}
int pthread_rwlock_clockrdlock(pthread_rwlock_t* l, clockid_t k, const timespec* t) noexcept {
  return lock_at_point(l, {.is_shared = true, .deadline = {t, k}});
}
int pthread_rwlock_clockwrlock(pthread_rwlock_t* l, clockid_t k, const timespec* t) noexcept {
  return lock_at_point(l, {.deadline = {t, k}});
}
int pthread_rwlock_unlock(pthread_rwlock_t* l) noexcept { return unlock_at_point(l); }

int pthread_spin_lock(pthread_spinlock_t* l) noexcept { return lock_at_point((const void*)l, {}); }
int pthread_spin_trylock(pthread_spinlock_t* l) noexcept { return lock_at_point((const void*)l, {.waits = false}); }
int pthread_spin_unlock(pthread_spinlock_t* l) noexcept { return unlock_at_point((const void*)l); }

int pthread_cond_wait(pthread_cond_t* c, pthread_mutex_t* m) { return wait_for_signal(c, m, {}); }
int pthread_cond_timedwait(pthread_cond_t* c, pthread_mutex_t* m, const timespec* t) {
  return wait_for_signal(c, m, {t, clock_of(c)});
}
int pthread_cond_clockwait(pthread_cond_t* c, pthread_mutex_t* m, clockid_t k, const timespec* t) {
  return wait_for_signal(c, m, {t, k});
}
int pthread_cond_signal(pthread_cond_t* c) noexcept { point_at(c); wake(c, 1); return 0; }
int pthread_cond_broadcast(pthread_cond_t* c) noexcept { point_at(c); wake(c); return 0; }

int sem_init(sem_t* s, int, unsigned count) noexcept { count_of(s) = count; return 0; }
int sem_post(sem_t* s) noexcept { point_at(s); ++count_of(s); wake(s); point_at(s); return 0; }
int sem_wait(sem_t* s) { return lower(s, {}); }
int sem_timedwait(sem_t* s, const timespec* t) { return lower(s, {t}); }
int sem_clockwait(sem_t* s, clockid_t k, const timespec* t) { return lower(s, {t, k}); }
int sem_trywait(sem_t* s) noexcept { const timespec past{}; return lower(s, {&past}) == 0 ? 0 : failed_with(EAGAIN); }
int sem_getvalue(sem_t* s, int* count) noexcept { *count = static_cast<int>(count_of(s)); return 0; }

// These change nothing that a node can see.
int pthread_detach(pthread_t) noexcept { return 0; }
int pthread_setname_np(pthread_t, const char*) noexcept { return 0; }
int pthread_getname_np(pthread_t, char* name, std::size_t) noexcept { *name = '\0'; return 0; }
int pthread_setaffinity_np(pthread_t, std::size_t, const cpu_set_t*) noexcept { return 0; }
int pthread_setschedparam(pthread_t, int, const sched_param*) noexcept { return 0; }
int pthread_setschedprio(pthread_t, int) noexcept { return 0; }
pid_t gettid() noexcept { return step.thread != nullptr ? static_cast<pid_t>(id_of(*step.thread)) : getpid(); }

// The C library would take the id of a thread for an address.
int pthread_cancel(pthread_t) { refuse_call("pthread_cancel"); }
int pthread_kill(pthread_t, int) noexcept { refuse_call("pthread_kill"); }
int pthread_sigqueue(pthread_t, int, sigval) noexcept { refuse_call("pthread_sigqueue"); }
int pthread_tryjoin_np(pthread_t, void**) noexcept { refuse_call("pthread_tryjoin_np"); }
int pthread_timedjoin_np(pthread_t, void**, const timespec*) { refuse_call("pthread_timedjoin_np"); }
int pthread_clockjoin_np(pthread_t, void**, clockid_t, const timespec*) { refuse_call("pthread_clockjoin_np"); }
int pthread_getschedparam(pthread_t, int*, sched_param*) noexcept { refuse_call("pthread_getschedparam"); }
int pthread_getaffinity_np(pthread_t, std::size_t, cpu_set_t*) noexcept { refuse_call("pthread_getaffinity_np"); }
int pthread_getcpuclockid(pthread_t, clockid_t*) noexcept { refuse_call("pthread_getcpuclockid"); }
// clang-format on

// A sanitizer asks this about the real threads.
int pthread_getattr_np(pthread_t id, pthread_attr_t* attributes) noexcept {
  if (step.thread != nullptr && id <= step.node->threads_made) refuse_call("pthread_getattr_np");
  return replaced<int(pthread_t, pthread_attr_t*)>("pthread_getattr_np")(id, attributes);
}

long syscall(long number, ...) noexcept {
  std::va_list list;
  va_start(list, number);
  std::array<void*, 6> words{};
  for (void*& word : words) word = va_arg(list, void*);
  va_end(list);
  const auto value = [&](std::size_t at) { return static_cast<int>(reinterpret_cast<std::intptr_t>(words[at])); };
  if (number == SYS_futex)
    return use_futex(static_cast<int*>(words[0]), value(1), value(2), static_cast<timespec*>(words[3]));
  if (number == SYS_gettid) return gettid();
  if (number == SYS_getpid) return getpid();
  if (number == SYS_getrandom) return getrandom(words[0], static_cast<std::size_t>(value(1)), 0);
  if (number == SYS_clock_gettime) return clock_gettime(value(0), static_cast<timespec*>(words[1]));
  return replaced<long(long, ...)>("syscall")(number, words[0], words[1], words[2], words[3], words[4], words[5]);
}

}  // extern "C"

// A static variable that nodes share is initialised in one step of a process, and not in the repetitions of that step.
int acquire_guard(const char* guard) asm("__cxa_guard_acquire");
void release_guard(char* guard) asm("__cxa_guard_release");
void abort_guard(char* guard) asm("__cxa_guard_abort");
int at_thread_exit(void (*destructor)(void*), void* object, void* module) asm("__cxa_thread_atexit_impl");
void push_cleanup(void* buffer) asm("__pthread_register_cancel");
void pop_cleanup(void* buffer) asm("__pthread_unregister_cancel");

int acquire_guard(const char* guard) {
  if (*guard != 0) return 0;
  if (!is_node_global(guard)) {
    begin_first_use();
    return 1;
  }
  acquire(guard, {});
  if (*guard == 0) return 1;
  release(guard);
  return 0;
}

void release_guard(char* guard) {
  *guard = 1;
  abort_guard(guard);
}

void abort_guard(char* guard) {
  is_node_global(guard) ? void(release(guard)) : end_first_use();
}

int at_thread_exit(void (*destructor)(void*), void* object, void* /*module*/) {
  if (step.thread != nullptr) step.thread->destructors.emplace_back(destructor, object);
  return 0;
}

void push_cleanup(void* /*buffer*/) {
  if (step.thread != nullptr) ++step.thread->cleanups;
}

void pop_cleanup(void* /*buffer*/) {
  if (step.thread != nullptr) --step.thread->cleanups;
}

}  // namespace parley::kit::detail
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
