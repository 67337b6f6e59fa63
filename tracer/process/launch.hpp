// Starts the node's first process, traced and under a seccomp filter. All its descendants inherit both.
#pragma once

#include <array>
#include <functional>
#include <span>

#include "tracer/x86/clock.hpp"

namespace parley::tracer {

// Our preloaded library comes before the sanitizer's, and the leak check makes a traced program fail when it exits.
inline constexpr const char* kAsanOptions = "verify_asan_link_order=0:detect_leaks=0";

struct Launched {
  pid_t pid = 0;
  std::array<Descriptor, 3> pipes;  // our ends, which never block, by the node's descriptor
};

// The process is stopped before it executes `command`. It will stop again before each of the `trapped` calls.
// A server has `enter_host`, which its process calls first.
Launched launch(char* const* command, std::span<const int> trapped, const Clock& clock,
                const std::function<void()>& enter_host = {});

}  // namespace parley::tracer
