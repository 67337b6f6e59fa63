// Runs the languages' own parsers. Both throw InputError with the parser's message, and EnvironmentError.
#pragma once

#include "models/finite/pluscal/modules.hpp"
#include "models/finite/spec.hpp"
#include "targets/specs/options.hpp"

namespace parley::targets {

// The tree as SANY, the parser in the TLA+ tools, exports it. SANY itself runs only where Parley's own parser fails,
// or if PARLEY_TLA_PARSER is sany.
std::string tree_of_tla(const std::filesystem::path& file, const std::string& class_path,
                        finite::pluscal::Modules& algorithms, const std::atomic<bool>& stop);

// The same for the module that is made from a .launch file, and extends the one in `file`. SANY cannot read it.
std::string tree_of_model(const std::string& text, const std::filesystem::path& file, const std::string& class_path,
                          finite::pluscal::Modules& algorithms, const finite::Spec& spec);

struct QuintOutput {
  std::string tree;
  std::string source_map;
};

// Also checks the types and effects. `added` has definitions for the main module. The output is cached.
QuintOutput parse_with_quint(const std::filesystem::path& file, const FiniteCommand& given, const std::string& added,
                             const std::atomic<bool>& stop);

}  // namespace parley::targets
