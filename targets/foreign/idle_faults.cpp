#include "targets/foreign/idle_faults.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "experiment/evidence.hpp"

namespace parley::foreign {

void report_idle_faults(const Instance& instance, const std::set<std::string_view>& struck, VerbResult& result) {
  if (experiment::exit_status(result) == experiment::kExitViolated) return;  // a finding ends the test early
  for (const std::string& fault : instance.settings.nemesis) {
    const bool kills = fault.starts_with("kill") || fault == "power";
    if (struck.contains(kills ? std::string_view("kill") : fault)) continue;
    if (fault == "majorities-ring" && struck.contains("partition")) continue;
    experiment::add_missed_faults(
        {fmt::format("--nemesis {} never struck, so the verdicts do not cover it: it affected no {}", fault,
                     kills || fault == "pause" ? "node" : "message between nodes")},
        result);
    result.details["faults_never_struck"].push_back(fault);
  }
}

void add_byzantine_scope(const std::vector<std::string>& nodes, world::Scope& scope) {
  scope.limit("byzantine_nodes", !nodes.empty(), fmt::format("one Byzantine node per run: {}", fmt::join(nodes, ", ")));
}

}  // namespace parley::foreign
