// Options for nodes that are other programs. Their names are Maelstrom's, where it has them.
#pragma once

#include <CLI/CLI.hpp>

#include "cli/foreign/verbs.hpp"
#include "cli/servers/verbs.hpp"

namespace parley::cli {

// REQUIRES: `app` has the verbs attack, check, conform, export, replay, test and new.
void add_foreign_options(CLI::App& app, ForeignCommand& given);
// REQUIRES: add_foreign_options() came first.
void add_servers_options(CLI::App& app, ServersCommand& given);

}  // namespace parley::cli
