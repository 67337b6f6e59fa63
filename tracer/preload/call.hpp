// A library that is preloaded into dynamically linked nodes. library.cpp covers what makes no system call, and
// shortcuts.cpp offers a server's reads and writes to its vDSO. This header is the system call by which the library
// offers the tracer a thread switch. Linux never implemented it.
#pragma once

#include <sys/syscall.h>

namespace parley::tracer {

inline constexpr int kBeforeLock = SYS_tuxcall;

}  // namespace parley::tracer
