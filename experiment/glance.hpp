// Cheap looks at files and folders. None of them throws for a file that is missing or malformed.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

namespace parley::experiment {

// The object in the first line of a file, as a trace has one; else null. It leaves pipes unread.
nlohmann::json header_of_trace(const std::filesystem::path& file);

// The words of `list` are separated by spaces.
bool lists_word(std::string_view list, std::string_view word);
bool file_mentions(const std::filesystem::path& file, std::string_view text);

// The regular files in a folder whose names match an extended pattern of fnmatch, in order.
std::vector<std::filesystem::path> files_named(const std::filesystem::path& folder, const std::string& pattern);

// The journals in a folder, by name.

}  // namespace parley::experiment
