// Where a server verifies signatures: the member `kernels` of a cluster file, and of an experiment's `deploy`.
#pragma once

#include <cstdint>
#include <optional>

#include "support/place.hpp"

namespace parley::tcp {

struct KernelSettings {
  std::optional<std::uint64_t> threads;      // beside the event loop; none: by the spare cores
  std::optional<std::uint64_t> device_from;  // the least batch that goes to an accelerator; none: as measured
};

// Throws InputError.
inline KernelSettings read_kernel_settings(const support::Place& place) {
  place.only({"threads", "device_from"});
  KernelSettings settings;
  if (const auto threads = place.find("threads")) settings.threads = threads->whole(0, 1024);
  if (const auto least = place.find("device_from")) settings.device_from = least->whole(1);
  return settings;
}

}  // namespace parley::tcp
