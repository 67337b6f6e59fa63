// The syntax of TLC's configuration files. Threshold automata and finite instances each give it their meaning.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "models/readers/ta_lexer.hpp"

namespace parley {

struct CfgValue {
  enum class Form : std::uint8_t { kNumber, kBoolean, kString, kName, kSet };

  Form form = Form::kNumber;
  std::int64_t number = 0;
  std::string_view text = {};
  std::vector<CfgValue> elements = {};
};

// One item of a section, such as an invariant's name or `N = 3`.
struct CfgEntry {
  std::string keyword;  // in the singular
  Token start;
  std::string name;  // after CHECK_DEADLOCK, TRUE or FALSE
  // The rest is for CONSTANT: `name = value`, or `name <- [module] replacement`.
  CfgValue value = {};
  std::string module = {};
  std::string replacement = {};
};

// The entries refer to the text. Throws InputError.
std::vector<CfgEntry> read_cfg(std::string_view text, std::string_view file);

}  // namespace parley
