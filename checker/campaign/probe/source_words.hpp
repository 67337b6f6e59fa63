// Finds the strings that compiled handlers may compare with those of a message.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "checker/campaign/probe/notes.hpp"

namespace parley::faults {

// The literals on the handlers' `lines`, and from each `constexpr` to its semicolon in their files and the folder's
// headers. The default of a parameter is neither, so it can be a password.
std::vector<std::string> words_in_source(const std::filesystem::path& folder,
                                         const std::map<SourceLine, std::vector<std::uint32_t>>& lines);

}  // namespace parley::faults
