// What a command does about the PlusCal algorithms in the modules that it reads.
#pragma once

#include "models/finite/pluscal/modules.hpp"
#include "models/finite/tlc_config.hpp"
#include "targets/specs/options.hpp"

namespace parley::targets {

finite::pluscal::Modules algorithms_for(const FiniteCommand& given);

// Without a .cfg file. For an algorithm it is the one that the TLA+ tools would write, and otherwise it is empty.
finite::TlcConfig default_configuration(const Command& command, const finite::pluscal::Modules& algorithms,
                                        finite::Spec& spec);

// As tree_of_tla(). Adds the algorithms' warnings to `spec`, and a value of defaultInitValue to `config`.
std::string tree_with_algorithms(const Command& command, finite::pluscal::Modules& algorithms,
                                 finite::TlcConfig& config, finite::Spec& spec, const std::atomic<bool>& stop);

// Reads those of the folder's modules that SANY's tree has. Anything but a folder has none.
void read_algorithms_in(const std::filesystem::path& folder, std::string_view tree,
                        finite::pluscal::Modules& algorithms);

}  // namespace parley::targets
