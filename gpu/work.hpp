// How much a batch asks of a backend. Items differ: a digest may be of ten bytes or of a million.
#pragma once

#include "gpu/batch.hpp"

namespace parley::gpu {

// The size of the default Workload that costs about as much. Crossovers are measured on those.
std::size_t work_of(const Batch& batch);

// Whether the batch has that much work, and enough items to spread it over the threads of a device.
bool reaches_crossover(const Batch& batch, std::size_t least_work);

}  // namespace parley::gpu
