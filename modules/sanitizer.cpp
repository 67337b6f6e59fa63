#include "modules/sanitizer.hpp"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

#include "modules/installation.hpp"
#include "modules/tool.hpp"
#include "modules/toolchain.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/failure_place.hpp"

namespace parley::modules {
namespace {

constexpr const char* kSavedPreload = "PARLEY_SAVED_PRELOAD";
constexpr int kSanitizerFrames = 64;

std::string sanitized_folder;  // process-wide, as the runtime is; empty until it is started

// Parley is not linked against the runtime.
template <class Function>
Function* in_runtime(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_DEFAULT, name));
}

void set_variable(const char* name, const std::string& value) {
  setenv(name, value.c_str(), 1);  // NOLINT(concurrency-mt-unsafe): no thread has started
}

std::string innermost_own_line(std::span<void* const> stack) {
  const auto symbolize = in_runtime<void(void*, const char*, char*, std::size_t)>("__sanitizer_symbolize_pc");
  for (void* const address : stack) {
    std::array<char, 8192> places{};  // one for each inlined call
    symbolize(address, "%s:%l", places.data(), places.size() - 1);
    for (const char* place = places.data(); *place != '\0'; place += std::strlen(place) + 1)
      if (std::string_view(place).starts_with(sanitized_folder)) return place + sanitized_folder.size();
  }
  return {};
}

std::string where_freed() {
  std::array<void*, kSanitizerFrames> stack{};
  int thread = 0;
  const std::size_t depth = in_runtime<std::size_t(void*, void**, std::size_t, int*)>("__asan_get_free_stack")(
      in_runtime<void*()>("__asan_get_report_address")(), stack.data(), stack.size(), &thread);
  // This stack has the addresses of calls, and not return addresses.
  for (void*& address : std::span(stack).first(depth)) address = static_cast<char*>(address) + 1;
  const std::string line = innermost_own_line({stack.data(), depth});
  return line.empty() ? "" : "(freed at " + line + ")";
}

[[noreturn]] void exit_after_sanitizer_error(const std::string& what) {
  std::array<void*, kSanitizerFrames> stack{};
  const auto depth = static_cast<std::size_t>(backtrace(stack.data(), kSanitizerFrames));
  const std::string line = innermost_own_line({stack.data(), depth});
  std::fputs(("parley: the protocol " + what + (line.empty() ? "" : " at " + line) + "\n").c_str(), stderr);
  _exit(1);
}

void on_sanitizer_report(const char*) {
  // The first report has gone to standard error. Shrinking would repeat it hundreds of times.
  static const std::intptr_t nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
  in_runtime<void(std::intptr_t)>("__sanitizer_set_report_fd")(nowhere);
  const std::string what = std::string("has a ") + in_runtime<const char*()>("__asan_get_report_description")();
  if (!note_failure(what, where_freed())) exit_after_sanitizer_error(what);
}

[[noreturn]] void restart_with_runtime(char** argv) {
  const std::string compiler = compiler_command().front();
  std::string runtime = tool_output({compiler, "-print-file-name=libasan.so"}, "--sanitize needs GCC");
  runtime.resize(std::min(runtime.size(), runtime.find('\n')));
  if (!runtime.starts_with('/')) throw EnvironmentError("--sanitize needs GCC's libasan.so, which is not installed");
  set_variable(kSavedPreload, variable_or("LD_PRELOAD", ""));
  set_variable("LD_PRELOAD", runtime + " " + variable_or("LD_PRELOAD", ""));
  // Failed runs leak on purpose, and contain() has a signal stack of its own.
  set_variable("ASAN_OPTIONS", "print_legend=0:" + variable_or("ASAN_OPTIONS", "") +
                                   ":halt_on_error=0:suppress_equal_pcs=0:detect_leaks=0:use_sigaltstack=0");
  execv(std::filesystem::read_symlink("/proc/self/exe").c_str(), argv);
  throw EnvironmentError("cannot start the program again with " + runtime);
}

}  // namespace

void start_sanitizer(char** argv, const std::string& folder) {
  if (secure_getenv(kSavedPreload) == nullptr) restart_with_runtime(argv);
  set_variable("LD_PRELOAD", variable_or(kSavedPreload, ""));  // the compiler is not under test
  unsetenv(kSavedPreload);                                     // NOLINT(concurrency-mt-unsafe): no thread has started
  const auto set_callback = in_runtime<void(void (*)(const char*))>("__asan_set_error_report_callback");
  if (set_callback == nullptr) throw EnvironmentError("cannot load AddressSanitizer's runtime");
  sanitized_folder = std::filesystem::path(folder) / "";
  locate_failures_with(&innermost_own_line);
  set_callback(&on_sanitizer_report);
}

bool is_sanitizing() {
  return !sanitized_folder.empty();
}

void fail_sanitized_code(const std::string& what) {
  if (note_failure(what, "")) leave_if_failed();
  exit_after_sanitizer_error(what);
}

}  // namespace parley::modules
