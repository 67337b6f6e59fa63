#include "cli/sweeps/earlier_sweep.hpp"

#include <fnmatch.h>
#include <fstream>

#include "cli/sweeps/run_sweep.hpp"
#include "experiment/kept_files.hpp"

namespace parley::cli {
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
      "@(@(timeline|faults|nodes|prediction).csv|@(latency_p@(50|99)?(-n+([0-9]))|prediction-+([0-9])).svg)";
  const bool has_measured = stored_sweep_in(out).contains("hosts");
  std::vector<std::filesystem::path> paths;
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(out, absent)) {
    const auto is = [&](const char* names) {
      return fnmatch(names, entry.path().filename().c_str(), FNM_EXTMATCH) == 0;
    };
    if (entry.is_regular_file(absent) && (is(kOfAnySweep) || ((measures || has_measured) && is(kOfMeasured))))
      paths.push_back(entry.path());
  }
  if (has_measured && !exists(out / kUnfinishedRuns, absent)) paths.push_back(out / "runs");
  move_aside_within(out, paths);
}

}  // namespace parley::cli
