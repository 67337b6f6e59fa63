// The rule of an output folder: a finding or a measurement that is in the way moves to earlier/N. Only what a seed
// makes again, such as a sample run, and a page that is drawn from other files are ever deleted or overwritten.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

namespace parley::experiment {

struct VerbResult;

// The file has its old content or all of the new, however the program ends. With `syncs`, also if the machine does.
// Makes the folder. Throws EnvironmentError.
void write_atomically(const std::filesystem::path& path, std::string_view text, bool syncs);

// Moves the files that exist, which lie in one folder, to a new folder earlier/N there. Returns it, or an empty path if
// none exists. Throws EnvironmentError.
std::filesystem::path move_aside(std::vector<std::filesystem::path> files);
// The same for files and folders anywhere below `out`.
std::filesystem::path move_aside_within(const std::filesystem::path& out, std::vector<std::filesystem::path> paths);

// Whether writing `text` there would destroy anything.
bool has_other_text(const std::filesystem::path& file, std::string_view text);

// Whether it is a trace that a seed makes again, and that shows no violation.
bool is_sample_trace(const std::filesystem::path& file);

// Moves aside what storing the result in `folder` would destroy. Throws EnvironmentError.
void make_way_for(const VerbResult& result, const std::filesystem::path& folder);

// The files below a folder whose names end so, in order, without hidden ones and those that have moved aside. The
// program inherits their privacy (support/privacy.hpp).
std::vector<std::filesystem::path> findings_below(const std::filesystem::path& folder, std::string_view ending);

// For NAME.trace.jsonl: that file, and the names of its page, scenario and history.
std::vector<std::filesystem::path> files_of_trace(const std::filesystem::path& trace);

}  // namespace parley::experiment
