// A failed assert or bounds check in a handler becomes a finding that names its place and condition, whether the
// handler is in a module or linked into a test. The loader finds these definitions before those of the standard
// libraries, which still get every failure outside a handler.
#include <dlfcn.h>

#include "support/check.hpp"

namespace parley::modules {
namespace {

template <class... Arguments>
[[noreturn]] void fail_as_usual(const char* symbol, Arguments... arguments) {
  if (void* usual = dlsym(RTLD_NEXT, symbol)) reinterpret_cast<void (*)(Arguments...)>(usual)(arguments...);
  std::abort();
}

}  // namespace
}  // namespace parley::modules

// NOLINTBEGIN(*-reserved-identifier,cert-dcl*,readability-*,*-std-namespace-modification,misc-use-internal-linkage)
extern "C" void __assert_fail(const char* condition, const char* file, unsigned line, const char* function) noexcept {
  parley::leave_contained_code(condition, file, static_cast<int>(line));
  parley::modules::fail_as_usual("__assert_fail", condition, file, line, function);
}

namespace std {
void __glibcxx_assert_fail(const char* file, int line, const char* function, const char* condition) noexcept {
  parley::leave_contained_code(condition == nullptr ? "" : condition, file == nullptr ? "" : file, line);
  parley::modules::fail_as_usual("_ZSt21__glibcxx_assert_failPKciS0_S0_", file, line, function, condition);
}
}  // namespace std
// NOLINTEND(*-reserved-identifier,cert-dcl*,readability-*,*-std-namespace-modification,misc-use-internal-linkage)
