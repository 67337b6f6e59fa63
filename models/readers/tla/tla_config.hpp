// TLC's configuration file: which definitions are the specification, the invariants and the properties.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "models/readers/tla/tla_syntax.hpp"

namespace parley {

// Each token is the name of a definition of the module, at its place in the module.
struct TlaConfig {
  struct Constant {
    std::string_view name;
    std::int64_t value = 0;
  };

  std::optional<Token> specification;
  std::optional<Token> init;
  std::optional<Token> next;
  std::vector<Token> invariants;
  std::vector<Token> properties;
  std::vector<Constant> constants;  // a set of Processes is given as its size, NbOfCorrProc
};

// Throws InputError for unsupported keywords and for names that the module lacks.
TlaConfig parse_tla_config(std::string_view text, std::string_view file_name, const TlaModule& module);

}  // namespace parley
