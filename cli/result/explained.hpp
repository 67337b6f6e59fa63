// Ends a verb with the explanations of its traces: prints them before the result, and writes their viewers.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/report/page.hpp"
#include "targets/core/explained.hpp"

namespace parley::cli {

// As the member `explanations` of a result has it.
nlohmann::json explained_json(const targets::ExplainedTrace& one);
std::string explained_page(const targets::ExplainedTrace& one, const VerbResult& result);
const char* label_of_file(const std::filesystem::path& path);

int finish_explained(const Command& command, const VerbResult& result, const targets::ExplainedTraces& traces);

// Writes to `out` the viewers of the page's traces, which lie in `folder`, and adds their links and explanations.
void add_viewers(const Command& command, const std::filesystem::path& folder, const std::filesystem::path& out,
                 Page& page);

// Prints and stores a finished verb; returns its exit status.

}  // namespace parley::cli
