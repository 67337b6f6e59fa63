#include "gpu/work.hpp"

#include <algorithm>
#include <bit>

#include "gpu/workload.hpp"

namespace parley::gpu {

namespace {

// An assumption, not a measurement: a core is as fast as so many threads of a device.
constexpr std::size_t kThreadsPerCore = 256;

// Roughly, the random draws or flips of one replica.
struct ReplicaSteps {
  std::size_t operator()(const Race& race) const { return 2 * (std::size_t{race.confirmations} + race.give_up); }
  std::size_t operator()(const Majority& majority) const {
    return std::size_t{4} * majority.agents * static_cast<std::size_t>(std::bit_width(majority.agents));
  }
  std::size_t operator()(const ColouringSearch& search) const {
    const auto symbols = static_cast<std::size_t>(search.symbols);
    return 16 * symbols * symbols * symbols;
  }
};

struct Work {
  WorkloadOptions usual;

  std::size_t operator()(const DigestBatch& batch) const {
    return batch.size() == 0 ? 0 : std::max(batch.size(), batch.messages.ends.back() / usual.message_bytes);
  }
  std::size_t operator()(const MaskBatch& batch) const { return batch.size() * batch.masks.size() / usual.masks; }
  std::size_t operator()(const CodeBatch& batch) const {
    const std::size_t products = batch.length * batch.coefficients.size();
    return products * (batch.field == CodeField::kBinary16 ? 2 : 1) / (usual.data_blocks * usual.parity_blocks);
  }
  std::size_t operator()(const ReplicaBatch& batch) const {
    return batch.size() * std::visit(ReplicaSteps{}, batch.model) / std::visit(ReplicaSteps{}, usual.model);
  }
  std::size_t operator()(const CommitBatch& batch) const { return batch.values.size() / usual.arity; }
  std::size_t operator()(const auto& of_equal_items) const { return of_equal_items.size(); }
};

}  // namespace

std::size_t work_of(const Batch& batch) {
  return std::visit(Work{}, batch);
}

bool reaches_crossover(const Batch& batch, std::size_t least_work) {
  return work_of(batch) >= least_work && size_of(batch) >= std::min(least_work, kThreadsPerCore);
}

}  // namespace parley::gpu
