#include "experiment/machine.hpp"

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <new>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "experiment/result.hpp"
#include "support/contained_step.hpp"
#include "support/resources.hpp"

namespace parley::experiment {

namespace {

// What RLIMIT_DATA counts. A sanitizer maps terabytes that it never touches.
std::uint64_t mapped_bytes() {
  std::uint64_t size = 0, resident = 0, shared = 0, text = 0, library = 0, data = 0;
  std::ifstream("/proc/self/statm") >> size >> resident >> shared >> text >> library >> data;
  return data * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

[[noreturn]] void exit_out_of_memory() {
  std::fputs(
      "parley: out of memory, which states and messages in flight have filled; use fewer processes (/n), shorter "
      "latencies or fewer threads (--threads), each of which makes a run\n",
      stderr);
  _exit(kExitUndecided);
}

// If so, a refused request was for three times all memory in use, which no container that doubles asks for.
bool is_memory_mostly_free() {
  rlimit limit{};
  if (getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return false;
  const std::size_t bytes = limit.rlim_cur / 4 * 3;
  void* const block = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  return block != MAP_FAILED && munmap(block, bytes) == 0;
}

}  // namespace

std::uint64_t memory_bytes() {
  const long pages = sysconf(_SC_PHYS_PAGES);
  const long page_size = sysconf(_SC_PAGESIZE);
  std::uint64_t bytes =
      pages > 0 && page_size > 0 ? static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page_size) : 0;
  if (const auto allowed = support::cgroup_limits().memory_bytes)
    bytes = bytes == 0 ? *allowed : std::min(bytes, *allowed);
  if (rlimit limit{}; getrlimit(RLIMIT_AS, &limit) == 0) bytes = std::min<std::uint64_t>(bytes, limit.rlim_cur);
  return bytes;
}

void end_when_memory_is_full() {
  const std::uint64_t bytes = memory_bytes();
  rlimit limit{};
  if (bytes > mapped_bytes() && getrlimit(RLIMIT_DATA, &limit) == 0) {
    limit.rlim_cur = std::min<rlim_t>(limit.rlim_cur, bytes);
    setrlimit(RLIMIT_DATA, &limit);
  }
  std::set_new_handler(&exit_out_of_memory);
}

void fail_steps_that_overallocate() {
  std::set_new_handler([] {
    if (is_in_contained_step() && is_memory_mostly_free()) throw std::bad_alloc();
    exit_out_of_memory();
  });
}

}  // namespace parley::experiment
