// `list --kernels`: each batch kernel, its backends, and the rate they reach here and now.
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "experiment/result.hpp"
#include "modules/plugin.hpp"

namespace parley::verbs {

// Tells each line as soon as it is known. When stopped, the result is undecided and has what was measured.
VerbResult measure_kernels(unsigned threads, const std::atomic<bool>& stop,
                           const std::function<void(const std::string&)>& tell);

struct KernelsPlugin : modules::Plugin {
  static constexpr const char* kName = "kernels";
  decltype(&measure_kernels) measure = measure_kernels;
};

}  // namespace parley::verbs
