// Faults of a disk at planned times: what a node does then is to be tried before it happens.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "net/tcp/rate.hpp"

namespace parley::tcp {

enum class DiskFaultKind : std::uint8_t {
  kFull,       // no write finds room
  kSyncError,  // what is written may or may not be there, and fdatasync says so
  kTornWrite,  // half of a write is there, and the machine is gone: the process is killed
};

struct DiskFault {
  DiskFaultKind kind = DiskFaultKind::kFull;
  Duration from{};   // since the node's first step
  Duration until{};  // exclusive
};

// Thread safety: const after construction.
class DiskFaults {
 public:
  explicit DiskFaults(std::vector<DiskFault> plan = {}) : plan_(std::move(plan)), opened_(Clock::now()) {}

  std::optional<DiskFaultKind> now() const {
    if (plan_.empty()) return std::nullopt;
    const Duration since = Clock::now() - opened_;
    const auto found = std::find_if(plan_.begin(), plan_.end(),
                                    [&](const DiskFault& fault) { return fault.from <= since && since < fault.until; });
    return found == plan_.end() ? std::nullopt : std::optional(found->kind);
  }

 private:
  std::vector<DiskFault> plan_;
  TimePoint opened_;
};

}  // namespace parley::tcp
