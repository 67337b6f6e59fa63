// Options for nodes that are other programs. Their names are Maelstrom's, where it has them.
#pragma once

#include <CLI/CLI.hpp>

#include "cli/foreign/verbs.hpp"

namespace parley::cli {

// REQUIRES: `app` has the verbs attack, check, conform, export, replay, test and new.
void add_foreign_options(CLI::App& app, ForeignCommand& given);

}  // namespace parley::cli
