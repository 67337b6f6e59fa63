// What protocols ask of their parameters that cut payloads into one fragment a process.
#pragma once

#include <optional>
#include <string>

#include "protocols/broadcast/streams.hpp"

namespace parley::broadcast {

// As for every stream of payloads, and no more processes than the code can tell (crypto::Code).
template <class Config>
std::optional<ConfigProblem> check_coded_payloads(const Config& config) {
  if (config.n == 0 || config.n > 65'536)
    return ConfigProblem{"n", "must be from 1 to 65,536, the erasure code's limit"};
  if (config.t >= config.n) return ConfigProblem{"t", "must be below n = " + std::to_string(config.n)};
  return check_payloads(config);
}

}  // namespace parley::broadcast
