// The frame that every result has, on the terminal, on pages, in JUnit and in the testing API: the verdict, its
// strength, its scope and its origin. A result is the object that --json writes, and may come from a file of any
// release. The rest of the folder renders what goes into it: text (trace_text.hpp), diagrams (diagram.hpp) and SVG
// charts (chart.hpp).
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace parley::experiment {
struct VerbResult;
}  // namespace parley::experiment

namespace parley::explain {

struct ResultFrame {
  std::string verdict;   // holds, violated, unknown, or "nothing new" beside known findings; empty without verdicts
  std::string headline;  // that, with its strength or with the properties that do not hold
  std::string caveat;    // of a shallow pass, with its separator
  std::vector<std::string> scope;
  std::vector<std::string> gaps;  // what was asked for and did not happen
  std::string command;
  std::string origin;  // the seed and the version
};

ResultFrame frame_of(const nlohmann::json& result);

// Every part, one per line.
std::string frame_text(const ResultFrame& frame);
std::string frame_html(const nlohmann::json& result);

// For a terminal: breaks a long line after its semicolons.
std::string wrapped_line(std::string_view line);

// The result's own lines, without those that its frame has.
std::string own_lines(const experiment::VerbResult& result);

}  // namespace parley::explain
