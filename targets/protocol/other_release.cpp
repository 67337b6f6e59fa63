#include "targets/protocol/other_release.hpp"

#include <fmt/format.h>
#include <string>

#include "experiment/glance.hpp"

namespace parley::targets {

// Releases up to 0.2 do not name themselves. A pipe cannot be read again.
bool is_of_other_release(const std::filesystem::path& trace_file) {
  nlohmann::json header = experiment::header_of_trace(trace_file);
  return header.is_object() && header["release"] != world::header_to_json({}).at("release");
}

void report_as_recorded(const world::Trace& recorded, VerbResult& result) {
  result.metrics["recorded_steps"] = static_cast<double>(recorded.steps.size());
  result.lines.push_back(
      fmt::format("Another release wrote it, so all {} steps are shown as recorded, with {}.", recorded.steps.size(),
                  recorded.violation.empty() ? "no violation" : "a violation of " + recorded.violation));
  for (PropertyVerdict& verdict : result.verdicts)
    if (verdict.property == recorded.violation && verdict.verdict != Verdict::kViolated)
      verdict = {verdict.property, Verdict::kViolated, verdict.seconds, "as recorded; this code departs from the run"};
}

}  // namespace parley::targets
