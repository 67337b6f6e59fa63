// Writing and replacing findings so that none is lost.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

namespace parley::cli {

// The file has its old content or all of the new, however the program ends. With `syncs`, also if the machine does.
// Makes the folder. Throws EnvironmentError.
void write_atomically(const std::filesystem::path& path, std::string_view text, bool syncs);

// Moves those that exist, which lie in one folder, to a new folder earlier/N there. Returns it, or an empty path if
// none exists. Throws EnvironmentError.
std::filesystem::path move_aside(std::vector<std::filesystem::path> files);

// The files below a folder whose names end so, in order, without hidden ones and those that have moved aside.
std::vector<std::filesystem::path> findings_below(const std::filesystem::path& folder, std::string_view ending);

// For NAME.trace.jsonl: that file, and the names of its page, scenario and history.
std::vector<std::filesystem::path> files_of_trace(const std::filesystem::path& trace);

}  // namespace parley::cli
