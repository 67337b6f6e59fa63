// The section `load` of an experiment: the options of the verb `load`, in a place where they can be swept.
#pragma once

#include <cstdint>
#include <vector>

#include "experiment/document.hpp"

namespace parley::experiment {

struct LoadSection {
  double rate = 0;             // requests per second; 0: a closed loop
  std::uint32_t sessions = 0;  // 0: the experiment's clients, or by the rate
  double seconds = 10;
  double warm_up = 1;
  std::uint64_t runs = 1;
  std::string mix = "50:40:10";
  std::uint32_t keys = 1000;
  double skew = 0;
  std::uint32_t value_bytes = 100;
  bool simulated = false;                     // no real node is started
  std::uint32_t generators = 1;               // processes that share the rate, the sessions and the keys
  bool saturate = false;                      // the rate rises until the store is overloaded
  std::uint64_t max_steps = 5'000'000;        // a simulated run is not extended beyond them
  std::vector<std::uint32_t> processes = {};  // that take the requests, unless it is a store; none: the faultless
};

// The defaults if `experiment`, a whole document, has no such section. Throws InputError.
LoadSection read_load(const Place& experiment);

}  // namespace parley::experiment
