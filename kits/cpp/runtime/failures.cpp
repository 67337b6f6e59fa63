// Turns exceptions, assertions, crashes and the sanitizer's reports into findings. Their texts name no line that needs
// addr2line, which would slow shrinking. An explanation prints the stack.
#include <csignal>
#include <cstdio>
#include <cstring>
#include <exception>
#include <unistd.h>

#include "../context.hpp"
#include "places.hpp"
#include "threads.hpp"

[[gnu::weak]] const char* sanitizer_description() asm("__asan_get_report_description");

namespace parley::kit {
namespace detail {
namespace {

void print_stack() {
  if (!is_explained) return;
  for (const std::uintptr_t address : stack_here())
    for (const Frame& frame : frames_at(address))
      std::fprintf(stderr, "in %s at %s:%zu\n", plain_name(frame.function).c_str(), frame.file.c_str(), frame.line);
}

// Parley shows the output from this line on.
void print_last_words(const char* first, const char* second = "") {
  std::fflush(stdout);
  std::fprintf(stderr, "fatal error: %s%s\n", first, second);
}

void on_crash(int number) {
  fatal_signal = number;
  print_last_words(sigdescr_np(number));
  print_stack();
  std::raise(number);
}

[[noreturn]] void on_terminate() {
  try {
    if (const std::exception_ptr thrown = std::current_exception()) std::rethrow_exception(thrown);
  } catch (const std::bad_alloc&) {
    print_last_words("out of memory");
    _exit(1);
  } catch (const std::exception& error) {
    fail(demangled(typeid(error).name()) + ": " + error.what());
  } catch (...) {
    fail("an exception that is no std::exception");
  }
  fail("std::terminate was called");
}

}  // namespace

void catch_failures() {
  static std::array<char, 1 << 18> spare_stack;  // for an overflow
  std::set_terminate(&on_terminate);
  struct sigaction action {};
  action.sa_handler = &on_crash;
  action.sa_flags = static_cast<int>(SA_ONSTACK | SA_RESETHAND | SA_NODEFER);
  sigaction(SIGABRT, &action, nullptr);
  if (sanitizer_description != nullptr) return;
  const stack_t stack{spare_stack.data(), 0, spare_stack.size()};
  sigaltstack(&stack, nullptr);
  for (const int number : {SIGSEGV, SIGBUS, SIGFPE, SIGILL}) sigaction(number, &action, nullptr);
}

[[noreturn]] void on_assertion(const char* test, const char* file, unsigned line,
                               const char* function) asm("__assert_fail");
[[noreturn]] void on_exit(int status) asm("exit");
void on_sanitizer_error() asm("__asan_on_error");
const char* sanitizer_options() asm("__asan_default_options");

void on_assertion(const char* test, const char* file, unsigned line, const char* /*function*/) {
  const std::string_view path = file;
  fail("the assertion " + std::string(test) + " fails at " + std::string(path.substr(path.rfind('/') + 1)) + ":" +
       std::to_string(line));
}

// The destructors of globals would run while nodes still use them.
void on_exit(int status) {
  std::fflush(stdout);
  print_stack();
  _exit(status);
}

// The whole report takes long, so only an explanation gets it.
void on_sanitizer_error() {
  print_last_words("AddressSanitizer: ", sanitizer_description());
  if (!is_explained) _exit(1);
  print_stack();
}

// Dropped nodes leak on purpose, and Parley renews a process that has grown.
const char* sanitizer_options() {
  return "detect_leaks=0:quarantine_size_mb=32:print_legend=0";
}

}  // namespace detail

// A global that is half initialised would spoil later steps, so that ends the process.
void fail(const std::string& why) {
  if (detail::step.thread == nullptr) detail::refuse("a monitor, an invariant or main fails: " + why);
  if (detail::quiet_depth > 0 || detail::is_debugged) {
    detail::print_last_words(why.c_str());
    detail::print_stack();
    if (detail::is_debugged) std::raise(SIGTRAP);
    _exit(1);
  }
  detail::print_stack();
  detail::add_item(detail::Item::kThrow, 0, 0, why);
  detail::step.has_failed = true;
  detail::abandon_thread();
}

}  // namespace parley::kit
