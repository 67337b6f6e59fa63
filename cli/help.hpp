// What `parley VERB --help` prints.
#pragma once

#include <CLI/CLI.hpp>

#include "targets/kinds.hpp"

namespace parley::cli {

// Hides the common options that a verb accepts but has no use for. Call it after all verbs are added.
void simplify_help(CLI::App& app);

// Describes the options for that kind of file, or for the verb's usual one. `is_whole` describes all.
std::string help_of(const CLI::App& verb, const targets::InputKind* kind, bool is_whole);

// Lets each target declare its options. REQUIRES: `app` has its verbs and their common options.
void add_options_of_targets(CLI::App& app, Command& command);

// An option that no target owns or shares is for all.
bool is_option_for(const targets::TargetType& target, const CLI::Option& option);

}  // namespace parley::cli
