// How every verb that gives verdicts ends. explained.hpp prints the explanations of its traces before the result,
// brief_scope.hpp shortens the scope for a terminal, and pages.hpp draws the result's pages.
#pragma once

#include "verbs/command/command.hpp"

namespace parley::cli {

// An earlier result in that file moves aside if it is a finding, a measurement of real nodes, or of another command.
// Throws EnvironmentError.
void keep_result(const std::filesystem::path& file, const nlohmann::json& result);

// Whether the output is a table for scripts, which take each line with a verdict for a row.
bool prints_only_rows(const Command& command);
// A log keeps the full scope, since nobody can ask for it later.
bool prints_brief_scope(const Command& command);

// What a verb adds to its last lines.
struct ClosingRemarks {
  std::string summary = {};    // on the line of the verdict
  std::string causes = {};     // whole lines, before the scope
  std::string advice = {};     // whole lines, at the end
  bool has_only_rows = false;  // then there are no last lines
};

// Calls `save` to write the verb's files, settles the result, prints its frame and stores it as JSON. A write that
// fails costs no verdict. Returns the exit status.
int end_verb(const Command& command, VerbResult& result, const std::function<void()>& save = {},
             const ClosingRemarks& remarks = {});

// The line of the verdict, and why --require refuses it.
std::string verdict_lines(const VerbResult& result, const std::string& summary = {});

// The exit status of a verb whose results have been told and are yet to be stored: where that fails, says so on
// standard error, and only a violation counts for more.
int status_after_storing(experiment::ExitStatus status, const std::function<void()>& store);

}  // namespace parley::cli
