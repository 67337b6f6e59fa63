// How every verb that gives verdicts ends.
#pragma once

#include "cli/command.hpp"

namespace parley::cli {

// Below the output folder. It has the last result of each verb and input, for `report`.
inline constexpr const char* kResultsFolder = "results";

// An earlier result in that file moves aside if it is a finding, a measurement of real nodes, or of another command.
// Throws EnvironmentError.
void keep_result(const std::filesystem::path& file, const nlohmann::json& result);

// Whether the output is a table for scripts, which take each line with a verdict for a row.
bool prints_only_rows(const Command& command);

// What a verb adds to its last lines.
struct ClosingRemarks {
  std::string summary = {};  // on the line of the verdict
  std::string causes = {};   // whole lines, before the scope
  std::string advice = {};   // whole lines, at the end
};

// The result's own lines, without those that the ending has.
std::string own_lines(const VerbResult& result);

// Calls `save` to write the verb's files, settles the result, prints its frame and stores it as JSON. A write that
// fails costs no verdict. Returns the exit status.
int end_verb(const Command& command, VerbResult& result, const std::function<void()>& save = {},
             const ClosingRemarks& remarks = {});

// The line of the verdict, and why --require refuses it.
std::string verdict_lines(const VerbResult& result, const std::string& summary = {});

}  // namespace parley::cli
