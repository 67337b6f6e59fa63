// What the library of cuda_on_host.cpp offers beside the backend's own entry (gpu/cuda/library.hpp).
#pragma once

#include <cstdint>
#include <string>

#include "tests/gpu/device/program.hpp"

namespace parley::gpu::device {

struct Settings {
  std::string ptx = {};            // what a launch interprets; empty: it runs the kernel's C++, which is far quicker
  std::uint64_t schedule = 0;      // the seed of Streams
  std::uint64_t ignored_wait = 0;  // this wait for a stream from now on does nothing, as if it were missing; 0: none
  bool overtake = false;           // the next thread to allocate stops at its launch until another's kernel has run
};

}  // namespace parley::gpu::device

extern "C" {
// The PTX that the backend's object holds.
const char* cuda_on_host_ptx();
// Finishes pending work and forgets any fault. Throws device::Fault if it cannot read the PTX.
void cuda_on_host_set(const parley::gpu::device::Settings* settings);
// Of the last launch that was interpreted.
const parley::gpu::device::Counts* cuda_on_host_counts();
// The call after so many from now on fails, once; 0: none.
void cuda_on_host_fail(std::uint64_t call);
// That could have failed, so far.
std::uint64_t cuda_on_host_calls();
// Bytes of device memory that were overwritten, so far.
std::uint64_t cuda_on_host_wiped();
}
