// Ends a verb with the explanations of its traces: prints them before the result, and writes their viewers.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/command.hpp"
#include "cli/report/page.hpp"
#include "explain/explanation.hpp"

namespace parley::cli {

struct ExplainedTrace {
  const world::Trace* trace = nullptr;
  std::filesystem::path file;
  std::string replay;  // a shell command
  explain::Explanation explanation;
};
using ExplainedTraces = std::vector<ExplainedTrace>;

// `files` hold the trace, which must outlive the result. `property` is the violated one, or empty.
ExplainedTrace explain_file(const Command& command, const world::Trace& trace,
                            const std::vector<std::filesystem::path>& files, const std::string& property);

std::string replay_command(const Command& command, const std::vector<std::filesystem::path>& files);
// As the member `explanations` of a result has it.
nlohmann::json explained_json(const ExplainedTrace& one);
std::string explained_page(const ExplainedTrace& one, const VerbResult& result);
const char* label_of_file(const std::filesystem::path& path);

// Leaves out the traces of real nodes, which have no texts until they are replayed.
ExplainedTraces explain_counterexamples(const Command& command, const VerbResult& result);

// Prints and stores everything, and returns the exit status. `replay` also lists the steps.
int finish_explained(const Command& command, const VerbResult& result, const ExplainedTraces& traces);

// Writes to `out` the viewers of the page's traces, which lie in `folder`, and adds their links and explanations.
void add_viewers(const Command& command, const std::filesystem::path& folder, const std::filesystem::path& out,
                 Page& page);

}  // namespace parley::cli
