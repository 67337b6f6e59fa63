// How much memory a simulated run takes, before it starts: what its processes hold. A protocol may know better and say
// so by `static std::uint64_t state_bytes(const Config&)`, for one process beyond sizeof(State). For others every set
// of processes that a state has by its type is taken to be full, once: n/8 bytes each.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "modules/instance.hpp"
#include "net/sim/timers.hpp"
#include "net/world/step.hpp"

namespace parley::verbs {

std::uint64_t process_bytes(const ErasedConfig& config);

// Of one run. Throws InputError as honest_config does.
template <Process P>
std::uint64_t run_bytes(const Experiment& experiment) {
  const ErasedConfig config = erase_config<P>(modules::honest_config<P>(experiment));
  return process_count(config) * process_bytes(config) + experiment.network.topology.memory_bytes();
}

}  // namespace parley::verbs
