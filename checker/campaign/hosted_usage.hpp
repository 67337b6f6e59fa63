// What the processes of a hosted protocol (docs/hosted.md) use, for budgets to count beside Parley's own use.
#pragma once

#include <atomic>
#include <cstdint>

#include "protocols/core/scratch.hpp"

namespace parley::faults {

// On the requests of one thread, which keeps it in its thread_scratch.
struct HostedCpu {
  double seconds = 0;
};

inline std::atomic<std::uint64_t> hosted_resident_bytes = 0;

}  // namespace parley::faults
