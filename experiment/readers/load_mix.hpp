// The operations that a load asks for.
#pragma once

#include "experiment/readers/load_reader.hpp"
#include "net/store/load/workload.hpp"

namespace parley::experiment {

// Throws InputError.
store::Mix read_mix(const LoadSection& load);

}  // namespace parley::experiment
