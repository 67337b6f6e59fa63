// Prepares the words of the command line for parsing, and checks them afterwards.
#pragma once

#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "targets/foreign/options.hpp"

namespace parley::cli {

// One spelling for faults, sizes and durations on every verb. REQUIRES: `app` has its other options.
void add_shared_words(CLI::App& app, Command& command, targets::ForeignCommand& foreign);

// The words as CLI11 takes them, from last to first. "help" and "help VERB" are what other programs know them for.
std::vector<std::string> prepare_words(int argc, char** argv, const CLI::App& app);

// Options that the verb does not have, and the wrong number of files.
void check_words(const CLI::App& verb, const Command& command);

// Gives the words that all routes share their meaning on this one.
void interpret_attack_words(const CLI::App& verb, targets::ForeignCommand& foreign, Command& command);

}  // namespace parley::cli
