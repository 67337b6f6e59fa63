#include "verbs/sweep/earlier_sweep.hpp"

#include <fstream>

#include "experiment/glance.hpp"
#include "experiment/kept_files.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::verbs {
namespace {

nlohmann::json stored_sweep_in(const std::filesystem::path& out) {
  if (std::error_code absent; !is_regular_file(out / kSweepObject, absent)) return {};
  nlohmann::json found = nlohmann::json::parse(std::ifstream(out / kSweepObject), nullptr, false);
  if (!found.contains("points") || !found["verb"].is_string()) return {};
  return found;
}

}  // namespace

std::string verb_of_sweep_in(const std::filesystem::path& out) {
  const nlohmann::json sweep = stored_sweep_in(out);
  return sweep.is_null() ? "" : sweep.value("verb", "");
}

void move_sweep_aside(const std::filesystem::path& out, bool measures) {
  constexpr const char* kOfAnySweep = "sweep.@(csv|json|html)";
  constexpr const char* kOfMeasured =
      "@(@(timeline|faults|nodes|prediction).csv|@(completed|throughput|bytes|latency_by_n).svg|"
      "@(latency_p@(50|99)?(-n+([0-9]))|prediction-+([0-9])).svg)";
  const bool has_measured = stored_sweep_in(out).contains("hosts");
  std::vector<std::filesystem::path> paths = experiment::files_named(out, kOfAnySweep);
  if (measures || has_measured) std::ranges::move(experiment::files_named(out, kOfMeasured), std::back_inserter(paths));
  if (std::error_code absent; has_measured && !exists(out / kUnfinishedRuns, absent)) paths.push_back(out / "runs");
  experiment::move_aside_within(out, paths);
}

}  // namespace parley::verbs
