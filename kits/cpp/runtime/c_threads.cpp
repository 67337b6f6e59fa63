// The threads of C11, and the barriers of POSIX. Within the C library they would get round pthreads.cpp.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the C library's names are reserved
#include <cerrno>
#include <pthread.h>
#include <sched.h>
#include <threads.h>

#include "threads.hpp"

namespace parley::kit::detail {
namespace {

struct Barrier {
  unsigned count;
  unsigned arrived;
};

struct Start {
  thrd_start_t work;
  void* argument;
};

void* as_result(int status) {
  return reinterpret_cast<void*>(std::intptr_t{status});  // NOLINT(performance-no-int-to-ptr)
}

void* run_start(void* given) {
  const std::unique_ptr<Start> start(static_cast<Start*>(given));
  return as_result(start->work(start->argument));
}

int status_in_c(int error) {
  if (error == ETIMEDOUT) return thrd_timedout;
  if (error == EBUSY) return thrd_busy;
  return error == 0 ? thrd_success : thrd_error;
}

// In glibc, each type of C11 has the layout of the one of POSIX.
pthread_mutex_t* of_posix(mtx_t* mutex) {
  return reinterpret_cast<pthread_mutex_t*>(mutex);
}

pthread_cond_t* of_posix(cnd_t* condition) {
  return reinterpret_cast<pthread_cond_t*>(condition);
}

}  // namespace

extern "C" {

int pthread_barrier_init(pthread_barrier_t* barrier, const pthread_barrierattr_t* /*attributes*/,
                         unsigned count) noexcept {
  *reinterpret_cast<Barrier*>(barrier) = {count, 0};
  return count == 0 ? EINVAL : 0;
}

int pthread_barrier_wait(pthread_barrier_t* barrier) noexcept {
  point_at(barrier);
  Barrier& state = *reinterpret_cast<Barrier*>(barrier);
  if (++state.arrived < state.count) {
    await(barrier, "barrier");
    return 0;
  }
  state.arrived = 0;
  wake(barrier);
  point_at(barrier);
  return PTHREAD_BARRIER_SERIAL_THREAD;
}

int thrd_join(thrd_t id, int* status) {
  void* result = nullptr;
  const int error = pthread_join(id, &result);
  if (status != nullptr) *status = static_cast<int>(reinterpret_cast<std::intptr_t>(result));
  return status_in_c(error);
}

// clang-format off
int pthread_barrier_destroy(pthread_barrier_t*) noexcept { return 0; }

int thrd_create(thrd_t* id, thrd_start_t work, void* argument) {
  return status_in_c(pthread_create(id, nullptr, &run_start, new Start{work, argument}));
}
int thrd_detach(thrd_t) { return thrd_success; }
thrd_t thrd_current() { return pthread_self(); }
void thrd_exit(int status) { pthread_exit(as_result(status)); }
int thrd_sleep(const timespec* time, timespec* left) { return nanosleep(time, left); }
void thrd_yield() { sched_yield(); }
void call_once(once_flag* once, void (*work)()) { pthread_once(reinterpret_cast<pthread_once_t*>(once), work); }
int tss_create(tss_t* key, tss_dtor_t destructor) { return status_in_c(pthread_key_create(key, destructor)); }

int mtx_lock(mtx_t* m) { return status_in_c(pthread_mutex_lock(of_posix(m))); }
int mtx_trylock(mtx_t* m) { return status_in_c(pthread_mutex_trylock(of_posix(m))); }
int mtx_timedlock(mtx_t* m, const timespec* t) { return status_in_c(pthread_mutex_timedlock(of_posix(m), t)); }
int mtx_unlock(mtx_t* m) { return status_in_c(pthread_mutex_unlock(of_posix(m))); }

int cnd_wait(cnd_t* c, mtx_t* m) { return status_in_c(pthread_cond_wait(of_posix(c), of_posix(m))); }
int cnd_timedwait(cnd_t* c, mtx_t* m, const timespec* t) {
  return status_in_c(pthread_cond_timedwait(of_posix(c), of_posix(m), t));
}
int cnd_signal(cnd_t* c) { return status_in_c(pthread_cond_signal(of_posix(c))); }
int cnd_broadcast(cnd_t* c) { return status_in_c(pthread_cond_broadcast(of_posix(c))); }
// clang-format on

}  // extern "C"

}  // namespace parley::kit::detail
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
