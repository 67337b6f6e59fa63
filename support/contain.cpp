#include "support/contain.hpp"

#include <array>
#include <atomic>
#include <csetjmp>
#include <csignal>
#include <cstring>
#include <ctime>
#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <mutex>
#include <new>
#include <stdexcept>
#include <ucontext.h>
#include <unistd.h>
#include <vector>

#include "support/check.hpp"
#include "support/contained_step.hpp"
#include "support/error.hpp"
#include "support/failure_place.hpp"
#include "support/leak_check.hpp"

namespace parley {
namespace {

constexpr long kWatchdogNanoseconds = 10'000'000;
constexpr long kHurriedPatience = 3;
constexpr int kWatchdogSignal = SIGVTALRM;
constexpr int kHeapDeadline = 1;  // a value of that signal; the watchdog's is 0

struct Containment {
  sigjmp_buf landing{};
  const volatile std::uint32_t* progress = nullptr;
  long patience = 0;  // in periods of the watchdog
  volatile bool is_hurried = false;
  std::uint32_t last_progress = 0;
  long stalled = 0;
  int signal = 0;
  std::string failed_check = {};
  std::string noted = {};  // by note_failure
  std::array<void*, 48> stack = {};
  int depth = 0;
};

// A signal handler can be passed nothing.
[[gnu::tls_model("initial-exec")]] thread_local Containment* innermost_containment = nullptr;
[[gnu::tls_model("initial-exec")]] thread_local bool is_thread_in_handler = false;
std::array<struct sigaction, NSIG> earlier_actions{};
std::pair<std::uintptr_t, std::uintptr_t> libc_code;
int (*is_sanitizer_reporting)() = nullptr;  // if AddressSanitizer is loaded
std::string (*failure_locator)(std::span<void* const>) = nullptr;

void keep_stack(Containment& contained) {
  if (failure_locator != nullptr)
    contained.depth = backtrace(contained.stack.data(), static_cast<int>(contained.stack.size()));
}

std::string place_of_failure(const Containment& contained) {
  if (contained.depth == 0) return {};
  const std::string line = failure_locator({contained.stack.data(), static_cast<std::size_t>(contained.depth)});
  return line.empty() ? line : " at " + line;
}

int find_libc_code(dl_phdr_info* library, std::size_t, void*) {
  if (std::strstr(library->dlpi_name, "/libc.so") == nullptr) return 0;
  for (int index = 0; index < library->dlpi_phnum; ++index) {
    const ElfW(Phdr)& segment = library->dlpi_phdr[index];
    const std::uintptr_t begin = library->dlpi_addr + segment.p_vaddr;
    if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0) libc_code = {begin, begin + segment.p_memsz};
  }
  return 1;
}

// To jump out of the C library could leave the allocator locked.
bool interrupts_libc([[maybe_unused]] const ucontext_t& context) {
#if defined(__x86_64__)
  const auto address = static_cast<std::uintptr_t>(context.uc_mcontext.gregs[REG_RIP]);
#elif defined(__aarch64__)
  const auto address = static_cast<std::uintptr_t>(context.uc_mcontext.pc);
#else
  const std::uintptr_t address = 0;
#endif
  return libc_code.first <= address && address < libc_code.second;
}

bool has_stalled(Containment& contained) {
  // A report can read debug information for seconds, and one that is cut short makes the next one fatal.
  if (is_sanitizer_reporting != nullptr && is_sanitizer_reporting() != 0) return false;
  const std::uint32_t now = *contained.progress;
  contained.stalled = std::exchange(contained.last_progress, now) == now ? contained.stalled + 1 : 0;
  return contained.stalled > (contained.is_hurried ? kHurriedPatience : contained.patience);
}

// A timer that signals the calling thread.
bool create_timer(clockid_t clock, int value, timer_t& timer) {
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = kWatchdogSignal;
  event.sigev_value.sival_int = value;
  event._sigev_un._tid = gettid();
  return timer_create(clock, &event, &timer) == 0;
}

// A crash inside the allocator leaves it locked, and the next allocation would wait for ever.
void require_usable_heap() {
  constexpr std::size_t kUncachedBytes = 4096;
  timer_t timer{};
  if (!create_timer(CLOCK_MONOTONIC, kHeapDeadline, timer)) return;
  const itimerspec deadline{{0, 0}, {5, 0}};
  timer_settime(timer, 0, &deadline, nullptr);
  void* const volatile block = ::operator new(kUncachedBytes);
  ::operator delete(block);
  timer_delete(timer);
}

// No destructor runs on the way, so what the abandoned frames own is lost.
[[noreturn]] void jump_to_landing(Containment& contained) {
  innermost_containment = nullptr;  // the watchdog must not interrupt the check
  finish_leak_check();
  siglongjmp(contained.landing, 1);
}

void on_contained_signal(int signal, siginfo_t* info, void* context) {
  Containment* contained = innermost_containment;
  if (signal == kWatchdogSignal) {
    if (info->si_code == SI_TIMER && info->si_value.sival_int == kHeapDeadline) exit_with_corrupted_heap();
    if (contained == nullptr || !has_stalled(*contained) || interrupts_libc(*static_cast<ucontext_t*>(context))) return;
  } else if (contained == nullptr) {
    sigaction(signal, &earlier_actions[static_cast<std::size_t>(signal)], nullptr);
    raise(signal);
    return;
  }
  if (signal != kWatchdogSignal) keep_stack(*contained);
  contained->signal = signal;
  // ThreadSanitizer blocks all signals in a handler, and the jump would leave them so.
  pthread_sigmask(SIG_SETMASK, &static_cast<ucontext_t*>(context)->uc_sigmask, nullptr);
  jump_to_landing(*contained);
}

void install_containment() {
  dl_iterate_phdr(&find_libc_code, nullptr);
  is_sanitizer_reporting = reinterpret_cast<int (*)()>(dlsym(RTLD_DEFAULT, "__asan_report_present"));
  struct sigaction action {};
  action.sa_sigaction = &on_contained_signal;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER | SA_RESTART;
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT, kWatchdogSignal})
    sigaction(signal, &action, &earlier_actions[static_cast<std::size_t>(signal)]);
}

// A thread's timer of CPU time, and the stack on which it survives a stack overflow.
class Watchdog {
 public:
  Watchdog() {
    [[maybe_unused]] static const bool installed = (install_containment(), true);
    const stack_t own{stack_.data(), 0, stack_.size()};
    sigaltstack(&own, &earlier_stack_);
    const itimerspec period{{0, kWatchdogNanoseconds}, {0, kWatchdogNanoseconds}};
    has_timer_ = create_timer(CLOCK_THREAD_CPUTIME_ID, 0, timer_);
    if (has_timer_) timer_settime(timer_, 0, &period, nullptr);
  }
  ~Watchdog() {
    if (has_timer_) timer_delete(timer_);
    sigaltstack(&earlier_stack_, nullptr);
  }
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

 private:
  std::vector<std::byte> stack_ = std::vector<std::byte>(std::size_t{1} << 16);
  stack_t earlier_stack_{};
  timer_t timer_{};
  bool has_timer_ = false;
};

class ContainmentScope {
 public:
  ContainmentScope() = default;
  ~ContainmentScope() {
    innermost_containment = outer_;
    is_thread_in_handler = was_in_handler_;
  }
  ContainmentScope(const ContainmentScope&) = delete;
  ContainmentScope& operator=(const ContainmentScope&) = delete;

 private:
  Containment* outer_ = innermost_containment;
  bool was_in_handler_ = is_thread_in_handler;
};

[[gnu::noinline]] bool returns(FunctionRef<void()> work, Containment& contained) {
  const ContainmentScope scope;
  if (sigsetjmp(contained.landing, 0) != 0) return false;
  innermost_containment = &contained;
  work();
  return contained.noted.empty();
}

}  // namespace

std::optional<Failure> contain(FunctionRef<void()> work, const std::uint32_t& progress, double hang_seconds) {
  thread_local const Watchdog watchdog;
  Containment contained{.progress = &progress,
                        .patience = static_cast<long>(hang_seconds * 1e9) / kWatchdogNanoseconds};
  try {
    if (returns(work, contained)) return std::nullopt;
  } catch (const InputError&) {
    throw;
  } catch (const EnvironmentError&) {
    throw;
  } catch (const std::bad_alloc&) {
    if (hang_seconds >= kAnyResources) throw;
    return Failure{Failure::Kind::kException, "asked for more memory than is available (std::bad_alloc)"};
  } catch (const std::length_error& error) {  // its text names only a function, such as vector::reserve
    return Failure{Failure::Kind::kException, std::string("threw ") + error.what() + " (a size is too large)"};
  } catch (const std::exception& error) {
    return Failure{Failure::Kind::kException, std::string("threw ") + error.what()};
  } catch (...) {
    return Failure{Failure::Kind::kException, "threw a value that is no std::exception"};
  }
  if (!contained.noted.empty()) return Failure{Failure::Kind::kSignal, contained.noted};
  if (contained.signal == 0) return Failure{Failure::Kind::kCheck, "failed a check " + contained.failed_check};
  if (contained.signal == kWatchdogSignal) return Failure{Failure::Kind::kHang, "did not return"};
  require_usable_heap();
  return Failure{Failure::Kind::kSignal,
                 std::string("crashed with SIG") + sigabbrev_np(contained.signal) + place_of_failure(contained)};
}

void locate_failures_with(std::string (*locate)(std::span<void* const>)) {
  failure_locator = locate;
  Containment first;
  keep_stack(first);  // the first backtrace loads a library, which a signal handler must not
}

bool note_failure(std::string_view what, std::string_view detail) {
  Containment* contained = innermost_containment;
  if (contained == nullptr || !contained->noted.empty()) return contained != nullptr;
  is_thread_in_handler = false;  // the step has failed, and locating that runs other programs
  keep_stack(*contained);
  contained->noted.append(what).append(place_of_failure(*contained)).append(detail.empty() ? "" : " ").append(detail);
  return true;
}

void leave_if_failed() {
  Containment* contained = innermost_containment;
  if (contained != nullptr && !contained->noted.empty()) jump_to_landing(*contained);
}

void exit_with_corrupted_heap() {
  constexpr std::string_view kText =
      "parley: handlers_return is violated: a handler corrupted the heap, so no trace can be written; "
      "use --sanitize (AddressSanitizer) to find the place\n";
  [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, kText.data(), kText.size());
  _exit(1);
}

bool is_in_contained_step() {
  return innermost_containment != nullptr && *innermost_containment->progress != 0;
}

bool& is_in_handler() {
  return is_thread_in_handler;
}

void hurry_contained_step(bool is_on) {
  if (innermost_containment != nullptr) innermost_containment->is_hurried = is_on;
}

void leave_contained_code(std::string_view what, const char* file, int line) {
  Containment* contained = innermost_containment;
  if (contained == nullptr) return;
  const std::string_view path = file;
  contained->failed_check.append("at ").append(path.substr(path.rfind('/') + 1));
  contained->failed_check.append(":").append(std::to_string(line)).append(": ").append(what);
  jump_to_landing(*contained);
}

}  // namespace parley
