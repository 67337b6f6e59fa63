// What a node sees of its machine, which is the same everywhere: its process, its processors and three devices.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the C library's names are reserved
#include <cerrno>
#include <cstring>
#include <sched.h>
#include <span>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/uio.h>
#include <unistd.h>

#include "files.hpp"
#include "state.hpp"

namespace parley::kit::detail {
namespace {

// A pool with a thread for each, for all but one, or for half of them then has threads that can race.
constexpr int kProcessors = 4;

// Between the descriptors of events.cpp and those of files. They have no state, so all nodes can share them.
constexpr int kNullDevice = 1 << 15;
constexpr int kRandomDevice = kNullDevice + 1;

long transfer_with_device(int device, std::span<const iovec> parts, bool reads) {
  std::size_t count = 0;
  for (const iovec& part : parts) {
    if (reads && device == kNullDevice) break;
    if (reads) fill_randomly(part.iov_base, part.iov_len);
    count += part.iov_len;
  }
  return static_cast<long>(count);
}

}  // namespace

std::optional<long> open_device(const char* path) {
  const std::string_view name = path != nullptr ? path : "";
  if (name == "/dev/null") return kNullDevice;
  if (name == "/dev/urandom" || name == "/dev/random") return kRandomDevice;
  return std::nullopt;
}

std::optional<long> answer_device_call(const SystemCall& call) {
  const int device = static_cast<int>(call.words[0]);
  if (device != kNullDevice && device != kRandomDevice) return std::nullopt;
  const iovec one{pointer_at<void>(call, 1), static_cast<std::size_t>(call.words[2])};
  switch (call.number) {
    case SYS_read:
    case SYS_write:
      return transfer_with_device(device, {&one, 1}, call.number == SYS_read);
    case SYS_readv:
    case SYS_writev:
      return transfer_with_device(device, {pointer_at<const iovec>(call, 1), one.iov_len}, call.number == SYS_readv);
    case SYS_fstat:
    case SYS_newfstatat:
      (*pointer_at<struct stat>(call, call.number == SYS_fstat ? 1 : 2) = {}).st_mode = S_IFCHR | S_IRUSR | S_IWUSR;
      return 0;
    case SYS_close:
    case SYS_fcntl:
    case SYS_lseek:
      return 0;
    case SYS_ioctl:
      return -ENOTTY;
    case SYS_fsync:
    case SYS_fdatasync:
      return -EINVAL;
    default:
      return std::nullopt;
  }
}

long machine_setting(int name) asm("__sysconf");

extern "C" {

// Libraries seed their generators with it, and name their files after it.
pid_t getpid() noexcept {
  constexpr pid_t kFirstProcess = 10'000;
  if (step.thread != nullptr && quiet_depth == 0) return kFirstProcess + static_cast<pid_t>(step.node->id.value);
  return static_cast<pid_t>(replaced<long(long, ...)>("syscall")(SYS_getpid));
}

int sched_getaffinity(pid_t /*thread*/, std::size_t size, cpu_set_t* processors) noexcept {
  CPU_ZERO_S(size, processors);
  for (std::size_t at = 0; at < kProcessors; ++at) CPU_SET_S(at, size, processors);
  return 0;
}

long sysconf(int name) noexcept {
  return name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF ? kProcessors : machine_setting(name);
}

// clang-format off
int get_nprocs() noexcept { return kProcessors; }
int get_nprocs_conf() noexcept { return kProcessors; }
int sched_getcpu() noexcept { return 0; }
// clang-format on

}  // extern "C"

}  // namespace parley::kit::detail
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
