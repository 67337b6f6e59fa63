// Refuses every system call that the kit neither replaces nor knows to be harmless. A seccomp filter sees them all,
// also those within the C library. It guards verdicts, and is no defence against hostile code.
#include <csignal>
#include <cstddef>
#include <cstring>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "files.hpp"
#include "places.hpp"

namespace parley::kit::detail {
namespace {

// clang-format off
// Memory, signal masks, the end of the process, and facts about the machine. If a step depends on one that varies, such
// as the free memory, its repetition shows that.
constexpr std::uint32_t kHarmless[] = {
    SYS_rt_sigprocmask, SYS_brk, SYS_munmap, SYS_mprotect, SYS_madvise, SYS_mremap, SYS_rt_sigaction, SYS_rt_sigreturn,
    SYS_sigaltstack, SYS_tgkill, SYS_exit_group, SYS_restart_syscall, SYS_getpid, SYS_gettid, SYS_getuid, SYS_geteuid,
    SYS_getgid, SYS_getegid, SYS_uname, SYS_sysinfo, SYS_sched_getaffinity, SYS_prlimit64, SYS_prctl, SYS_getrandom,
    SYS_getcwd};
// The kit makes these itself, once it has seen that they only read the machine's files.
constexpr std::uint32_t kReadingPaths[] = {
    SYS_openat, SYS_newfstatat, SYS_statx, SYS_readlinkat, SYS_faccessat, SYS_faccessat2};
// Harmless on a real descriptor, since no file of the machine can be opened for writing.
constexpr std::uint32_t kOnRealDescriptors[] = {
    SYS_read, SYS_write, SYS_writev, SYS_pread64, SYS_lseek, SYS_close, SYS_fstat, SYS_fcntl, SYS_ioctl,
    SYS_getdents64};
// clang-format on

class Filter {
 public:
  Filter() { load(offsetof(seccomp_data, nr)); }

  void allow(std::uint32_t call) {
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, call});
    end_with(SECCOMP_RET_ALLOW);
  }

  // If `test` gives the result `wanted` for an argument and `operand`.
  void allow(std::uint32_t call, std::size_t argument, std::uint16_t test, std::uint32_t operand, bool wanted = false) {
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 4, call});
    load(offsetof(seccomp_data, args) + argument * sizeof(std::uint64_t));
    code_.push_back({static_cast<std::uint16_t>(BPF_JMP | test | BPF_K), 0, 1, operand});
    end_with(wanted ? SECCOMP_RET_ALLOW : SECCOMP_RET_TRAP);
    end_with(wanted ? SECCOMP_RET_TRAP : SECCOMP_RET_ALLOW);
  }

  // Of no file, or of a real one.
  void allow_mappings() {
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 6, SYS_mmap});
    load(offsetof(seccomp_data, args) + 3 * sizeof(std::uint64_t));
    code_.push_back({BPF_JMP | BPF_JSET | BPF_K, 3, 0, MAP_ANONYMOUS});
    load(offsetof(seccomp_data, args) + 4 * sizeof(std::uint64_t));
    code_.push_back({BPF_JMP | BPF_JGE | BPF_K, 0, 1, kFirstDescriptor});
    end_with(SECCOMP_RET_TRAP);
    end_with(SECCOMP_RET_ALLOW);
  }

  bool install() {
    end_with(SECCOMP_RET_TRAP);
    const sock_fprog whole{static_cast<unsigned short>(code_.size()), code_.data()};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &whole) == 0;
  }

 private:
  void load(std::size_t offset) {
    code_.push_back({BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)});
  }
  void end_with(std::uint32_t action) { code_.push_back({BPF_RET | BPF_K, 0, 0, action}); }

  std::vector<sock_filter> code_;
};

// The function of a shared library that the program has called. The stack begins in the signal's handler.
std::string called_function(const Stack& stack) {
  std::string name;
  for (const std::uintptr_t address : stack) {
    if (own_code.contains(address) && !name.empty()) break;
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    if (Dl_info symbol{}; !own_code.contains(address) && dladdr(reinterpret_cast<void*>(address - 1), &symbol) != 0 &&
                          symbol.dli_sname != nullptr)
      name = symbol.dli_sname;
  }
  if (name.starts_with("_Z")) return demangled(name.c_str());
  for (const std::string_view prefix : {"__interceptor_", "__libc_", "_IO_", "__"})
    if (name.starts_with(prefix)) name.erase(0, prefix.size());
  return name.empty() ? "a function" : name;
}

// Returns whether the call was one on a file, and has got its result.
bool answer_from_disk(int number, mcontext_t& registers) {
#ifdef __x86_64__
  auto* const all = registers.gregs;
  constexpr std::array kArguments{REG_RDI, REG_RSI, REG_RDX, REG_R10, REG_R8, REG_R9};
  constexpr int kResult = REG_RAX;
#else
  auto* const all = registers.regs;
  constexpr std::array kArguments{0, 1, 2, 3, 4, 5};
  constexpr int kResult = 0;
#endif
  SystemCall call{number};
  for (std::size_t at = 0; at < kArguments.size(); ++at) call.words[at] = static_cast<long>(all[kArguments[at]]);
  const int error = errno;
  const std::optional<long> result = answer_file_call(call);
  errno = error;
  if (result) all[kResult] = static_cast<std::remove_pointer_t<decltype(all)>>(*result);
  return result.has_value();
}

void on_forbidden_call(int /*number*/, siginfo_t* call, void* context) {
  if (answer_from_disk(call->si_syscall, static_cast<ucontext_t*>(context)->uc_mcontext)) return;
  if (fatal_signal != 0) std::raise(fatal_signal);  // the report of a crash in malloc waits for its lock
  refuse_call(called_function(stack_here()) + " (system call " + std::to_string(call->si_syscall) + ")");
}

}  // namespace

void refuse_call(const std::string& name) {
  refuse("Parley does not control " + name + ", which is called at " + places_in(stack_here()) +
         "; give the library a transport, storage and logger that do without it");
}

// Pools of threads often block all signals, and a call that the filter stops would then end the process.
int set_signal_mask(int how, const sigset_t* signals, sigset_t* before) asm("pthread_sigmask");
int set_process_signal_mask(int how, const sigset_t* signals, sigset_t* before) asm("sigprocmask");

int set_signal_mask(int how, const sigset_t* signals, sigset_t* before) {
  sigset_t others{};
  if (signals != nullptr) sigdelset(&(others = *signals), SIGSYS);
  return replaced<int(int, const sigset_t*, sigset_t*)>("pthread_sigmask")(how, signals != nullptr ? &others : nullptr,
                                                                           before);
}

int set_process_signal_mask(int how, const sigset_t* signals, sigset_t* before) {
  const int error = set_signal_mask(how, signals, before);
  if (error != 0) errno = error;
  return error != 0 ? -1 : 0;
}

// Before these start a process or a thread, the C library blocks all signals or takes the locks of malloc. The filter
// would then end the program, which looks like a crash.
#define PARLEY_REFUSES(name)                      \
  [[gnu::weak]] void refused_##name() asm(#name); \
  void refused_##name() {                         \
    refuse_call(#name);                           \
  }
PARLEY_REFUSES(fork)
PARLEY_REFUSES(daemon)
PARLEY_REFUSES(system)
PARLEY_REFUSES(popen)
PARLEY_REFUSES(posix_spawn)
PARLEY_REFUSES(posix_spawnp)
PARLEY_REFUSES(timer_create)
PARLEY_REFUSES(getaddrinfo_a)
PARLEY_REFUSES(aio_read)
PARLEY_REFUSES(aio_read64)
PARLEY_REFUSES(aio_write)
PARLEY_REFUSES(aio_write64)
PARLEY_REFUSES(aio_fsync)
PARLEY_REFUSES(aio_fsync64)
PARLEY_REFUSES(lio_listio)
PARLEY_REFUSES(lio_listio64)
#undef PARLEY_REFUSES

void forbid_other_calls() {
  struct sigaction action {};
  action.sa_sigaction = &on_forbidden_call;
  action.sa_flags = SA_SIGINFO | SA_NODEFER;  // a thread may give up its turn within a sync
  sigaction(SIGSYS, &action, nullptr);
  Filter filter;
  for (const std::uint32_t call : kOnRealDescriptors) filter.allow(call, 0, BPF_JGE, kFirstDescriptor);
  for (const std::uint32_t call : kHarmless) filter.allow(call);
  filter.allow(SYS_futex, 1, BPF_JEQ, FUTEX_WAKE_PRIVATE,
               true);  // by the C library itself; a wait would stop all nodes
  filter.allow_mappings();
  for (const std::uint32_t call : kReadingPaths) filter.allow(call, 5, BPF_JEQ, kOnTheMachine, true);
  if (!filter.install()) refuse("the kit needs seccomp, to refuse the system calls that it does not control");
}

}  // namespace parley::kit::detail
