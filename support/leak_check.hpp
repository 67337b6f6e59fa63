// For builds of Parley itself with AddressSanitizer (docs/sanitizers.md).
#pragma once

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/lsan_interface.h>
#endif

namespace parley {

// Looks for leaks now instead of at exit, because what follows is known to leak.
inline void finish_leak_check() {
#ifdef __SANITIZE_ADDRESS__
  __lsan_do_leak_check();
#endif
}

}  // namespace parley
