// Reads a threshold automaton in any of its languages.
#pragma once

#include "models/readers/ta_reader.hpp"
#include "models/readers/tla/tla_reader.hpp"
#include "modules/plugin.hpp"

namespace parley::verbs {

// By extension: .ta, .eta, .tla. Throws InputError, also when the file is missing, a folder, or above 64 MiB.
ThresholdAutomaton read_model_file(const std::filesystem::path& path);

struct TlaReader : modules::Plugin {
  static constexpr const char* kName = "specs";
  decltype(&read_configured_tla) read = read_configured_tla;
};

}  // namespace parley::verbs
