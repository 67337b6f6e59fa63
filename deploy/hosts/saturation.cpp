#include "deploy/hosts/saturation.hpp"

#include <fmt/format.h>

namespace parley::deploy::hosts {

bool was_ended_by_violation(const VerbResult& run) {
  return experiment::exit_status(run) == experiment::kExitViolated && !run.metrics.contains("latency_ms_p50");
}

bool is_beyond_capacity(const VerbResult& run) {
  return !run.metrics.contains("latency_ms_p50") || run.metrics.at("overloaded") > 0;
}

// No queue shows that requests were given up, and that of a run with few requests is too short to show overload.
bool has_served(const VerbResult& run, const experiment::LoadSection& load) {
  constexpr double kLeastPercent = 95;
  constexpr double kEnoughRequests = 100;
  constexpr double kLeastShare = 0.75;  // of the rate; the search is no more exact
  const auto completed = run.metrics.find("completed_percent");
  if (completed != run.metrics.end() && completed->second < kLeastPercent) return false;
  return load.rate * load.seconds >= kEnoughRequests ||
         run.metrics.at("operations_per_second") >= kLeastShare * load.rate;
}

std::string saturation_line(const nlohmann::json& found) {
  const double overloaded = found.at("overloaded");
  if (found.contains("violated"))
    return fmt::format("{}: a violation has ended the search at {} requests per second", found.value("series", ""),
                       found.value("violated", 0.0));
  return fmt::format("{} serves {} requests per second, and is overloaded at {}", found.value("series", ""),
                     found.value("served", 0.0), overloaded > 0 ? fmt::to_string(overloaded) : "none of the rates");
}

}  // namespace parley::deploy::hosts
