// What `parley VERB --help` prints.
#pragma once

#include <CLI/CLI.hpp>

#include "targets/kinds.hpp"

namespace parley::cli {

// Hides the common options that a verb accepts but has no use for. Call it after all verbs and options are added.
void simplify_help(CLI::App& app);

// Describes the options for that kind of file, or for the verb's usual one. `is_whole` describes all.
std::string help_of(const CLI::App& verb, const InputKind* kind, bool is_whole);

bool is_option_for(Target target, const CLI::Option& option, const CLI::App& verb);

}  // namespace parley::cli
