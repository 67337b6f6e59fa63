// Finds the enumerators of a protocol's enumerations, which C++23 cannot list (protocols/core/names.hpp). Only their
// names are read from the source. The compiler matches each list to its type and computes the values.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace parley::modules {

struct EnumDefinition {
  std::string name;                     // unqualified; empty if it has none
  std::vector<std::string> candidates;  // all enumerators, and perhaps template arguments from their initialisers
  friend auto operator<=>(const EnumDefinition&, const EnumDefinition&) = default;  // NOLINT(modernize-use-nullptr)
};

// Those with a fixed underlying type, in the preprocessor's output. Takes any text.
std::set<EnumDefinition> find_enum_definitions(std::string_view preprocessed);

// A header that specialises names::Definition, to be included before the protocol.
std::string enum_definitions_header(const std::set<EnumDefinition>& definitions);

}  // namespace parley::modules
