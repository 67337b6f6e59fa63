#include "experiment/servers/scope.hpp"

#include <fmt/format.h>

#include "experiment/engines/scope.hpp"

namespace parley::servers {

std::string drawn_kind(const Fault& fault) {
  return fault.at_boot ? "boot" : fault.kind;
}

void count_for_scope(const Run& run, cli::VerbResult& result) {
  result.metrics["longest_run_seconds"] = run.metrics.at("cluster_seconds");
  double& longest = result.metrics["longest_fault_seconds"];
  for (const Fault& fault : std::span(run.plan.faults).first(run.faults.size())) {
    ++result.metrics["faults_of_" + drawn_kind(fault)];
    longest = std::max(longest, fault.seconds);
  }
}

void add_campaign_scope(const Testbed& testbed, cli::VerbResult& result) {
  const Description& description = testbed.description;
  const auto metric = [&](const std::string& name) { return result.metrics.contains(name) ? result.metrics[name] : 0; };
  std::vector<std::string> kinds(kFaultKinds.begin(), kFaultKinds.end());
  for (const auto& [name, command] : description.nodes[0].actions) kinds.push_back(name);
  world::Scope scope;
  for (const std::string& kind : kinds) {
    const double count = metric("faults_of_" + kind);
    scope.fault(kind, count > 0, fmt::format("{} ({})", kind, count), kind);
    const auto& asked = description.settings.nemesis;
    if (count > 0 || result.verb != "attack" || metric("findings") > 0) continue;
    if (!asked || std::ranges::count(*asked, kind) == 0) continue;
    result.lines.push_back(fmt::format("--nemesis {} never struck, so the verdicts do not cover it", kind));
    result.details["faults_never_struck"].push_back(kind);
  }
  scope.limit("length", metric("runs") > 0,
              fmt::format("faults of up to {} s, in runs of up to {:.0f} s", metric("longest_fault_seconds"),
                          metric("longest_run_seconds")));
  scope.limit("workload", true,
              fmt::format("{} of {} requests succeeded, on n={}", metric("successes"), metric("requests"),
                          description.settings.nodes));
  add_scope(scope, result);
  if (metric("actions_failed") > 0 && metric("actions") == 0)
    result.lines.emplace_back("every action failed; try one alone with --nemesis NAME, and read the page");
}

}  // namespace parley::servers
