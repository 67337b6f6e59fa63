// Loads --source for a sanitizer, a debugger or an editor.
#pragma once

#include "targets/protocol/options/source.hpp"
#include "targets/protocol/verbs.hpp"

namespace parley::cli {

// May start the program again, so it comes before threads, MPI and any output.
void prepare_source_tools(const Command& command, const targets::SourceCommand& given);

void load_source(const Command& command, const targets::SourceCommand& given);

}  // namespace parley::cli
