// What the CUDA backend needs of a driver and a device, and what to tell a user who lacks it.
#pragma once

#include <string>

namespace parley::gpu::cuda {

// Versions are CUDA's: 1000 * major + 10 * minor, and 0 for no driver.
inline std::string driver_problem(int driver, int runtime) {
  const auto text = [](int version) {
    return std::to_string(version / 1000) + "." + std::to_string(version % 1000 / 10);
  };
  const std::string advice = "install an NVIDIA driver for CUDA " + text(runtime) + " or later";
  if (driver == 0) return "no driver (" + advice + ")";
  return "the driver is too old: it supports CUDA " + text(driver) + " (" + advice + ")";
}

// Empty if the backend has code for the device. The oldest architecture is that of gpu/cuda.cmake.
inline std::string device_problem(const std::string& name, int major, int minor, bool has_memory_pools) {
  const int architecture = 10 * major + minor;
  if (architecture >= 75 && has_memory_pools) return {};
  return name + (architecture < 75 ? " is sm_" + std::to_string(architecture) : " has no memory pools") +
         " (select a device of sm_75 or later with CUDA_VISIBLE_DEVICES)";
}

}  // namespace parley::gpu::cuda
