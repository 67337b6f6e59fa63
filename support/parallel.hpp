// Fork/join loops. The calling thread takes part, and the first exception is rethrown once all threads have ended.
#pragma once

#include <cstdint>

#include "support/function_ref.hpp"

namespace parley {

// Calls work(0) .. work(threads - 1) concurrently; work(0) always runs, on the calling thread.
void fork_join(unsigned threads, FunctionRef<void(unsigned)> work);

// Calls body(0) .. body(count - 1), each once, started in that order. Starts no more after an exception.
void parallel_for(std::uint64_t count, unsigned threads, FunctionRef<void(std::uint64_t)> body);

}  // namespace parley
