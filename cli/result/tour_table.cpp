#include "cli/result/tour_table.hpp"

#include <algorithm>
#include <cstdlib>
#include <unistd.h>

#include "cli/report/matrix/verdict_matrix.hpp"
#include "cli/result/brief_scope.hpp"
#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "explain/views/frame.hpp"
#include "support/streams.hpp"

namespace parley::cli {
namespace {

void print_matrix(const std::vector<VerbResult>& steps, bool is_brief) {
  std::vector<nlohmann::json> results;
  results.reserve(steps.size());
  for (const VerbResult& result : steps) results.push_back(experiment::to_json(result));
  support::say("{}", matrix_text(verdict_matrix(results), secure_getenv("NO_COLOR") == nullptr));
  for (const VerbResult& result : steps)
    for (const std::string& line : experiment::gap_lines(result)) support::say("{}: {}\n", result.verb, line);
  std::vector<ScopeOfStep> scopes;
  for (const VerbResult& result : steps) {
    scopes.push_back({result.verb, experiment::scope_of(result)});
    if (!is_brief)
      for (const std::string& line : experiment::scope_lines(result)) support::say("{}: {}\n", result.verb, line);
  }
  if (is_brief)
    for (const std::string& line : brief_scope(scopes)) support::say_text(explain::wrapped_line(line));
}

}  // namespace

// Programs read the rows, and a study's findings are in their notes.
void print_tour(const std::vector<VerbResult>& steps, bool is_study, bool is_brief) {
  if (isatty(STDOUT_FILENO) != 0 && !is_study) return print_matrix(steps, is_brief);
  for (const VerbResult& result : steps)
    if (is_study)
      for (const std::string& line : result.lines) support::say("{}\n", line);
  std::size_t width = std::string_view("property").size();
  for (const VerbResult& result : steps)
    for (const PropertyVerdict& verdict : result.verdicts) width = std::max(width, verdict.property.size());
  support::say("{:<10} {:<{}} {:<9} {:>9}  {}\n", "verb", "property", width, "verdict", "seconds", "note");
  for (const VerbResult& result : steps) {
    const auto left_out = result.facts.find("not_applicable");
    if (left_out != result.facts.end()) support::say("{:<10} not applicable: {}\n", result.verb, left_out->second);
    for (const PropertyVerdict& verdict : result.verdicts)
      support::say("{:<10} {:<{}} {:<9} {:>9.3f}  {}\n", result.verb, verdict.property, width,
                   to_string(verdict.verdict), verdict.seconds, verdict.note);
    for (const std::string& line : experiment::gap_lines(result)) support::say("{:<10} {}\n", result.verb, line);
    for (const std::string& line : experiment::scope_lines(result)) support::say("{:<10} {}\n", "", line);
  }
}

}  // namespace parley::cli
