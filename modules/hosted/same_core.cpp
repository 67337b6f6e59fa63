#include "modules/hosted/same_core.hpp"

#include <atomic>
#include <pthread.h>
#include <sched.h>
#include <utility>

#include "protocols/core/scratch.hpp"

namespace parley::hosted {
namespace {

constexpr unsigned kHeldTurns = 1024;  // then the kernel may wake the thread on an idle core

struct CoreHold {
  cpu_set_t allowed{};
  bool is_held = false;
  unsigned turns = 0;  // that are left. Holding is needless while the other cores are busy
};

std::atomic<int> lasting_holds = 0;

bool confine_to_core(pid_t process, int core) {
  cpu_set_t only{};
  CPU_SET(static_cast<std::size_t>(core), &only);
  return sched_setaffinity(process, sizeof only, &only) == 0;
}

// Null: each thread inherits the cores of its maker.
void set_cores_of_new_threads(const cpu_set_t* cores) {
  const cpu_set_t none{};
  pthread_attr_t defaults;
  if (pthread_getattr_default_np(&defaults) != 0) return;
  pthread_attr_setaffinity_np(&defaults, cores != nullptr ? sizeof none : 0, cores != nullptr ? cores : &none);
  pthread_setattr_default_np(&defaults);
  pthread_attr_destroy(&defaults);
}

}  // namespace

SameCore::SameCore(pid_t process, int& its_core) : core_(sched_getcpu()) {
  if (core_ < 0) return;
  if (its_core != core_ && confine_to_core(process, core_)) its_core = core_;
  if (auto& hold = thread_scratch<CoreHold>(); hold.turns > 0 && !hold.is_held)
    hold.is_held = sched_getaffinity(0, sizeof hold.allowed, &hold.allowed) == 0 && confine_to_core(0, core_);
}

SameCore::~SameCore() {
  auto& hold = thread_scratch<CoreHold>();
  hold.turns = hold.turns > 0 ? hold.turns - 1 : sched_getcpu() != core_ ? kHeldTurns : 0;
  if (hold.turns == 0 || lasting_holds == 0) leave_core();
}

LastingHolds::LastingHolds() {
  cpu_set_t all{};
  if (lasting_holds++ > 0 || sched_getaffinity(0, sizeof all, &all) != 0) return;
  // Where a sandbox forbids this call, a thread with such a default could not start.
  if (sched_setaffinity(0, sizeof all, &all) == 0) set_cores_of_new_threads(&all);
}

LastingHolds::~LastingHolds() {
  leave_core();
  if (--lasting_holds == 0) set_cores_of_new_threads(nullptr);
}

void leave_core() {
  if (auto& hold = thread_scratch<CoreHold>(); std::exchange(hold.is_held, false))
    sched_setaffinity(0, sizeof hold.allowed, &hold.allowed);
}

}  // namespace parley::hosted
