// The limit on a store's batches. It decides throughput more than the protocol does, so `load` makes it equal and names
// it.
#pragma once

#include <optional>
#include <string>

#include "experiment/experiment.hpp"

namespace parley::deploy {

// Gives a protocol with `block_requests` or `batch_requests` the common limit, unless the experiment states one. The
// protocols' own defaults cannot change: stored logs and traces depend on them.
Experiment with_equal_batches(Experiment store);

struct BatchLimit {
  std::string parameter;
  std::uint64_t requests = 0;
};

// None if a batch has room for a request of each session.
std::optional<BatchLimit> binding_batch_limit(const Experiment& store);

}  // namespace parley::deploy
