// What the library of cuda_on_host.cpp offers beside the backend's own entry (gpu/cuda/library.hpp).
#pragma once

#include <cstdint>

extern "C" {
// The call after so many from now on fails, once; 0: none.
void cuda_on_host_fail(std::uint64_t call);
// That could have failed, so far.
std::uint64_t cuda_on_host_calls();
// Bytes of device memory that were overwritten, so far.
std::uint64_t cuda_on_host_wiped();
}
