// Depth-first search for a linearization of one key. It refines the generic search of linearizability.hpp with what
// is known about reads, writes and appends.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "checker/history/key_model.hpp"
#include "protocols/core/verdict.hpp"

namespace parley::history {

struct SearchLimits {
  std::uint64_t max_steps = kNever;
  std::uint64_t max_bytes = std::uint64_t{1} << 30;
  std::function<bool()> must_stop = {};

  bool is_stopped() const { return must_stop && must_stop(); }
};

// kHolds if there is a linearization from any of the initial values; kUnknown at a limit.
Verdict search_key(const KeyModel& model, const std::vector<KeyValue>& initial, const SearchLimits& limits);

}  // namespace parley::history
