// The parameters of one instance of a hosted protocol.
#pragma once

#include "modules/module.hpp"

namespace parley::hosted {

struct Config {
  std::string bytes;
  std::uint32_t n = 0;
  std::uint64_t t = 0;
  std::uint64_t clients = 0;
  std::vector<std::uint64_t> stake = {};
};

inline const Config& config_at(const void* config) {
  return *static_cast<const Config*>(config);
}

ErasedConfig configure_hosted(const modules::ConfigSource& source, const ProtocolTable& table);
std::optional<ConfigProblem> validate_hosted(const void* erased);
std::vector<ProcessId> fallible_processes(const void* config);

}  // namespace parley::hosted
