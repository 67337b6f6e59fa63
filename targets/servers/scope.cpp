#include "targets/servers/scope.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "targets/servers/calendar.hpp"
#include "targets/servers/outages.hpp"
#include "verbs/command/verb_table.hpp"

namespace parley::servers {
namespace {

constexpr std::string_view kByOperation = "successes_of_";
constexpr std::string_view kByNode = "successes_at_";
constexpr const char* kShrunk = "shrunk_faults";
constexpr const char* kShrunkByKind = "shrunk_faults_of_";
constexpr const char* kUnsupported = "unsupported_";
constexpr const char* kError = "error_of_";

// An operation that has never succeeded has not been tested, unless the client says that it has none.
void add_successes(VerbResult& result, world::Scope& scope) {
  std::vector<std::string> counts;
  std::vector<std::string> lacking;
  for (const auto& [metric, count] : result.metrics) {
    if (!metric.starts_with(kByOperation) && !metric.starts_with(kByNode)) continue;
    const std::string name = metric.substr(kByOperation.size());
    const bool is_unsupported = count == 0 && result.metrics.contains(kUnsupported + name);
    counts.push_back(is_unsupported ? name + " not supported" : fmt::format("{} {}", name, count));
    const auto error = result.facts.extract(kError + name);
    if (count == 0 && !is_unsupported && metric.starts_with(kByOperation))
      lacking.push_back(fmt::format("no {} succeeded; {}", name, error ? error.mapped() : "none was answered"));
  }
  scope.limit("successes", !counts.empty(), fmt::format("successes: {}", fmt::join(counts, ", ")));
  if (!lacking.empty() && experiment::exit_status(result) == experiment::kExitHolds)
    result.verdicts.push_back(experiment::unknown_verdict("progress", experiment::VerdictReason::kNotWitnessed,
                                                          fmt::to_string(fmt::join(lacking, "; "))));
}

// The rest of their names, and their values.
std::map<std::string, double> metrics_after(std::string_view prefix, const std::map<std::string, double>& metrics) {
  std::map<std::string, double> found;
  for (const auto& [name, value] : metrics)
    if (name.starts_with(prefix)) found[name.substr(prefix.size())] = value;
  return found;
}

void add_bound(const TestSettings& settings, VerbResult& result, world::Scope& scope) {
  std::ranges::move(outage_lines(result.metrics), std::back_inserter(result.lines));
  if (!settings.max_outage)
    return scope.limit("outages", result.metrics.contains(kQuorumOutage), "no bound on outages (--max-outage)");
  std::vector<std::string> kinds;
  for (const auto& [kind, count] : metrics_after(kBoundTestsByKind, result.metrics)) kinds.push_back(kind);
  if (kinds.empty()) kinds = {"no fault"};
  scope.limit(
      "outages", true,
      fmt::format("{} outlasted --max-outage {} with a healthy quorum", fmt::join(kinds, ", "), *settings.max_outage));
}

// Faults are counted in all runs, and before shrinking takes them out of a finding.
std::string struck_text(const std::string& kind, double count, const std::map<std::string, double>& metrics) {
  const std::map<std::string, double> kept = metrics_after(kShrunkByKind, metrics);
  const bool knows_kept = !kept.empty() || (metrics.contains(kShrunk) && metrics.at(kShrunk) == 0);
  return fmt::format("{} ({}{})", kind, count, knows_kept && !kept.contains(kind) ? ", needed by no finding" : "");
}

}  // namespace

std::vector<std::string> outage_lines(const std::map<std::string, double>& metrics) {
  std::vector<std::string> parts;
  for (const auto& [kind, seconds] : metrics_after(kOutageByKind, metrics))
    parts.push_back(fmt::format("{} {:.1f} s", kind, seconds));
  if (parts.empty()) return {};
  return {fmt::format("longest outage: {}; with a healthy quorum {:.1f} s", fmt::join(parts, ", "),
                      metrics.at(kQuorumOutage))};
}

std::string drawn_kind(const Fault& fault) {
  return fault.at_boot ? "boot" : fault.kind;
}

void count_for_scope(const Run& run, VerbResult& result) {
  for (const auto& [name, outcomes] : run.operations) {
    result.metrics[std::string(kByOperation) + name] = static_cast<double>(outcomes.served);
    if (outcomes.unsupported > 0) result.metrics[kUnsupported + name] = static_cast<double>(outcomes.unsupported);
    if (!outcomes.last_error.empty()) result.facts[kError + name] = outcomes.last_error;
  }
  std::map<std::uint32_t, double> served;
  for (const Event& event : run.events) served[event.node] += event.kind == Event::Kind::kServed ? 1 : 0;
  for (const auto& [node, count] : served) result.metrics[fmt::format("{}n{}", kByNode, node)] = count;
  result.metrics["longest_run_seconds"] = run.metrics.at("cluster_seconds");
  result.metrics["longest_run_successes"] = run.metrics.contains("successes") ? run.metrics.at("successes") : 0;
  double& longest = result.metrics["longest_fault_seconds"];
  for (std::size_t index = 0; index < run.faults.size(); ++index) {
    if (!run.faults[index].has_effect) continue;
    const Fault& fault = run.plan.faults[index];
    ++result.metrics["faults_of_" + drawn_kind(fault)];
    longest = std::max(longest, fault.seconds);
  }
}

void count_in_finding(const Run& run, VerbResult& shown) {
  shown.metrics[kShrunk] = static_cast<double>(run.faults.size());
  for (const Fault& fault : std::span(run.plan.faults).first(run.faults.size()))
    ++shown.metrics[kShrunkByKind + drawn_kind(fault)];
}

void add_campaign_scope(const Testbed& testbed, VerbResult& result) {
  const Description& description = testbed.description;
  const auto metric = [&](const std::string& name) { return result.metrics.contains(name) ? result.metrics[name] : 0; };
  std::vector<std::string> kinds = built_in_kinds();
  for (const auto& [name, command] : description.nodes[0].actions)
    if (std::ranges::count(kinds, name) == 0) kinds.push_back(name);
  world::Scope scope;
  for (const std::string& kind : kinds) {
    const double count = metric("faults_of_" + kind);
    scope.fault(kind, count > 0, struck_text(kind, count, result.metrics), kind);
    const auto& asked = description.settings.nemesis;
    if (count > 0 || !verbs::verb_row(result.verb).has(verbs::VerbRow::kCampaign) || metric("findings") > 0) continue;
    if (!asked || std::ranges::count(*asked, kind) == 0) continue;
    experiment::add_missed_faults({fmt::format("--nemesis {} never struck, so the verdicts do not cover it", kind)},
                                  result);
    result.details["faults_never_struck"].push_back(kind);
  }
  scope.limit(
      "length", metric("runs") > 0,
      fmt::format("faults of up to {} s, in runs of up to {:.0f} s and {} served requests",
                  metric("longest_fault_seconds"), metric("longest_run_seconds"), metric("longest_run_successes")));
  scope.limit("date", testbed.is_virtual, "new runs began on PARLEY_DATE=" + date_text(testbed.date));
  add_successes(result, scope);
  add_bound(description.settings, result, scope);
  experiment::add_scope(scope, result);
  if (metric("actions_failed") > 0 && metric("actions") == 0)
    result.lines.emplace_back("every action failed; try one alone with --nemesis NAME, and read the page");
}

}  // namespace parley::servers
