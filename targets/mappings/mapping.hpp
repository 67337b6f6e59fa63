// A mapping from the actions and variables of a model to the lines of a scenario (docs/quint.md).
#pragma once

#include <map>

#include "checker/scenario/scenario.hpp"

namespace parley::mappings {

// A `for` or `if` before a line. The texts contain references, such as $vote[$n].
struct Qualifier {
  enum class Kind : std::uint8_t { kFor, kForNew, kIfIs, kIfIn };

  Kind kind = Kind::kFor;
  std::string left;  // of a loop: its variable
  std::string right;
  bool is_negated = false;
};

struct MappingLine {
  std::size_t number = 0;
  std::vector<Qualifier> qualifiers;
  std::string text;
};

struct ModelMapping {
  scenario::Scenario declarations;  // with the mapping's file name and line numbers
  MappingLine action;               // the reference that names a state's action; number 0: Quint's own
  std::map<std::string, scenario::Term> renamed;
  std::map<std::string, std::vector<MappingLine>> on;
  std::vector<MappingLine> compare;
};

// References are checked only when they are applied to a trace. Throws InputError with the line.
ModelMapping parse_mapping(std::string_view text, const std::string& file);

// The key of a word or string in ModelMapping::renamed, which keeps 7 and "7" apart.
std::string renaming_key(const scenario::Term& leaf);

// The first place of `wanted` outside strings and brackets, or npos.
std::size_t find_outside(std::string_view text, std::string_view wanted);

// Letters, digits and underscores, beginning with a letter.
bool is_identifier(std::string_view text);

}  // namespace parley::mappings
