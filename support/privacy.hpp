// A file that is derived from a private file is private. Any output may quote any input, so the rule is kept for the
// whole program, by its umask, which the programs that it starts inherit too.
#pragma once

#include <filesystem>
#include <fstream>

namespace parley::support {

// From now on, whoever may not read `source` can neither read nor write what this program writes. Nothing changes
// unless it is a regular file.
void inherit_privacy(const std::filesystem::path& source);
// The same for a source that only its owner may read.
void keep_outputs_private();

// Opens a file to replace its content. One that is there already becomes as private as a new one.
std::ofstream open_output(const std::filesystem::path& file);

}  // namespace parley::support
