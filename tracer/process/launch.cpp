#include "tracer/process/launch.hpp"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <iostream>
#include <linux/fs.h>
#include <linux/sockios.h>
#include <seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <vector>

#include "tracer/x86/shortcuts.hpp"

namespace parley::tracer {
namespace {

// Only shared maps, cloned files and opens that change a file concern the disk.
// Go's polls without a timeout are a third of a server's calls.
// A call is trapped if it has no conditions, or meets one.
std::vector<scmp_arg_cmp> conditions_of(int call, bool is_server) {
  const auto is = [](unsigned argument, scmp_datum_t value) {
    return scmp_arg_cmp{argument, SCMP_CMP_MASKED_EQ, UINT32_MAX, value};
  };
  if (call == SYS_fcntl) return {is(1, F_GETLK), is(1, F_OFD_GETLK), is(1, F_SETOWN), is(1, F_SETOWN_EX)};
  if (call == SYS_mmap) return {{3, SCMP_CMP_MASKED_EQ, MAP_SHARED, MAP_SHARED}};
  if (call == SYS_ioctl && is_server)
    return {is(1, FICLONE),        is(1, SIOCOUTQ),       is(1, SIOCOUTQNSD),   is(1, SIOCGIFADDR),
            is(1, SIOCGIFDSTADDR), is(1, SIOCGIFBRDADDR), is(1, SIOCGIFNETMASK)};
  if (call == SYS_ioctl) return {is(1, FICLONE)};
  if (call == SYS_epoll_pwait && is_server) return {{3, SCMP_CMP_NE, 0, 0}};
  if ((call == SYS_open || call == SYS_openat) && is_server) {
    const auto has = [&](scmp_datum_t flags) {
      return scmp_arg_cmp{call == SYS_open ? 1U : 2U, SCMP_CMP_MASKED_EQ, flags, flags};
    };
    return {has(O_CREAT), has(O_TRUNC), has(O_TMPFILE)};
  }
  constexpr std::array kWithShortcuts{SYS_read, SYS_write, SYS_writev, SYS_recvfrom, SYS_sendto, SYS_poll, SYS_fstat};
  if (is_server && std::ranges::count(kWithShortcuts, call) > 0) return {{5, SCMP_CMP_NE, kUntrappedMark, 0}};
  return {};
}

void install_filter(std::span<const int> trapped, bool is_server) {
  scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
  const auto require = [](int result) {
    errno = -result;
    granted(result, "a seccomp filter");
  };
  require(seccomp_attr_set(filter, SCMP_FLTATR_API_SYSRAWRC, 1));
  for (const int call : trapped) {
    const std::vector<scmp_arg_cmp> conditions = conditions_of(call, is_server);
    if (conditions.empty()) require(seccomp_rule_add(filter, SCMP_ACT_TRACE(0), call, 0));
    for (const scmp_arg_cmp& one : conditions)
      require(seccomp_rule_add_array(filter, SCMP_ACT_TRACE(0), call, 1, &one));
  }
  require(seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SYS_rseq, 0));  // it would show the real core
  require(seccomp_rule_add(filter, SCMP_ACT_ERRNO(0), SYS_sched_setaffinity, 0));
  require(seccomp_load(filter));
}

[[noreturn]] void become_node(char* const* command, std::span<const int> trapped, bool is_server) {
  constexpr int kCannotExecute = 127;
  try {
    // The parent writes a byte once it traces this process.
    if (char byte = 0; read(STDIN_FILENO, &byte, 1) != 1) _exit(kCannotExecute);
    std::signal(SIGPIPE, SIG_DFL);
    granted(personality(ADDR_NO_RANDOMIZE), "a fixed address layout");
    install_filter(trapped, is_server);
    // Last, because an allocator may read the real clock, which spins for seconds on a simulated counter.
    granted(prctl(PR_SET_TSC, PR_TSC_SIGSEGV), "PR_SET_TSC");
    execvp(command[0], command);
    std::cerr << "cannot start " << command[0] << ": " << std::generic_category().message(errno) << '\n';
  } catch (const EnvironmentError& error) {
    std::cerr << error.what() << '\n';
  }
  _exit(kCannotExecute);
}

}  // namespace

Launched launch(char* const* command, std::span<const int> trapped, const Clock& clock,
                const std::function<void()>& enter_host) {
  Launched node;
  const std::array<Descriptor, 3> theirs = open_streams(node.pipes);
  node.pid = granted(fork(), "fork");
  if (node.pid == 0) {
    for (std::size_t stream = 0; stream < theirs.size(); ++stream) dup2(theirs[stream].get(), static_cast<int>(stream));
    if (enter_host) enter_host();
    dup2(clock.descriptor(), Clock::kInheritedAs);
    for (int other = STDERR_FILENO + 1; other < Clock::kInheritedAs; ++other) close(other);
    become_node(command, trapped, enter_host != nullptr);
  }
  constexpr long kOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                            PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL | PTRACE_O_TRACESYSGOOD;
  granted(ptrace(PTRACE_SEIZE, node.pid, nullptr, kOptions), "ptrace");
  granted(ptrace(PTRACE_INTERRUPT, node.pid, nullptr, nullptr), "ptrace");
  granted(TEMP_FAILURE_RETRY(waitpid(node.pid, nullptr, __WALL)), "waitpid");
  granted(write(node.pipes[STDIN_FILENO].get(), "", 1), "a write to a pipe");
  return node;
}

}  // namespace parley::tracer
