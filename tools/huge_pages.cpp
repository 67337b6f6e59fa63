// Preloaded into GCC during Parley's build (cmake/CompilerSpeed.cmake). GCC maps its garbage-collected heap itself, so
// glibc's tunable for transparent huge pages does not reach it.
#include <cstddef>
#include <sys/mman.h>

extern "C" void* mmap(void* addr, std::size_t len, int prot, int flags, int fd, off_t offset) noexcept {
  constexpr std::size_t kHugePageBytes = 2 << 20;
  void* mapped = mmap64(addr, len, prot, flags, fd, offset);
  if (mapped != MAP_FAILED && (flags & MAP_ANONYMOUS) != 0 && len >= kHugePageBytes)
    madvise(mapped, len, MADV_HUGEPAGE);  // a refusal costs only speed
  return mapped;
}
