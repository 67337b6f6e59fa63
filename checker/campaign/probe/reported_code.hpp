// The coverage of handlers that report it themselves, as those of a hosted protocol may.
#pragma once

#include <filesystem>
#include <vector>

#include "protocols/core/erased.hpp"

namespace parley::faults {

struct ReportedFunction {
  std::string file;  // relative to the folder
  std::string name;
  std::uint32_t first = 0;
  std::uint32_t last = 0;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> sites = {};  // each with its line
};

struct ReportedCode {
  std::filesystem::path folder;
  std::vector<ReportedFunction> functions;
  ProtocolTable table;  // whose handlers count
  // Tells and forgets how often this thread has run each site, unless never.
  void (*drain)(FunctionRef<void(std::uint32_t site, std::uint64_t times)>) = nullptr;
};

}  // namespace parley::faults
