// Answers plausible mistakes on the command line with what would be right.
#pragma once

#include <set>

#include "cli/command.hpp"

namespace parley::cli {

// For a file that the command could not read: what it seems to be, and the command that takes it. Empty if this verb
// is the right one, or the file is of no known kind.
std::string advice_on_file(const Command& command, const std::filesystem::path& file);

// The shipped experiment of a protocol, if `word` is its name and no file; else `word`.
std::filesystem::path example_or_file(const std::filesystem::path& word);

// What --nemesis means for a protocol, as arguments of --set. Throws InputError for a fault that it cannot have.
std::vector<std::string> settings_of_nemesis(const std::vector<std::string>& faults, const Command& command);

// Warns if a word that goes to the user's program looks like a fault, or one of `options`, which have no dashes.
void warn_of_stray_word(const std::string& word, const std::set<std::string>& options);

}  // namespace parley::cli
