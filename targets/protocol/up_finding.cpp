#include "targets/protocol/up_finding.hpp"

#include "checker/scenario/scenario.hpp"
#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/run_cluster.hpp"
#include "experiment/evidence.hpp"
#include "experiment/glance.hpp"
#include "support/error.hpp"
#include "support/lenient_json.hpp"
#include "targets/protocol/scenarios/verbs.hpp"
#include "verbs/replay/read_traces.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {
namespace {

bool names_scenario(const Command& command) {
  return command.files.front().extension() == scenario::kExtension;
}

// The nodes follow the run that `test` makes of a scenario. So they can pass only where `test` does.
void add_played_scenario(const VerbResult& played, VerbResult& result) {
  const PropertyVerdict& tested = played.verdicts.front();
  const bool has_passed = tested.verdict == Verdict::kHolds;
  // A fix often takes the outputs away. `test` has then found its evidence in runs around the scenario.
  for (const PropertyVerdict& verdict : std::vector(result.verdicts))
    if (has_passed && experiment::is_untested(verdict)) experiment::set_aside(verdict.property, result);
  if (experiment::exit_status(result) != experiment::kExitViolated)
    result.verdicts.push_back(
        {"scenario", has_passed ? Verdict::kHolds : Verdict::kUnknown, 0, "in the interpreter: " + tested.note});
  std::vector<std::string> skipped = played.lines;
  std::erase_if(skipped, [](const std::string& line) { return line.find("--strict") != std::string::npos; });
  if (played.metrics.at("skipped_lines") > 0) experiment::add_missed_faults(skipped, result);
}

}  // namespace

bool names_finding(const Command& command) {
  if (command.own<deploy::ClusterCommand>().ssh) return false;
  if (names_scenario(command)) return true;
  if (!command.files.front().string().ends_with(".trace.jsonl")) return false;
  const nlohmann::json header = experiment::header_of_trace(command.files.front());
  const std::string engine = support::text_or_empty(header, "engine");
  const bool is_planned_run = engine.empty() || engine == "simulate" || engine == "node";
  return !is_planned_run || header.contains("violation") || header.contains("failure");
}

VerbResult run_up_finding(const Command& command, const std::atomic<bool>& stop,
                          const std::function<VerbResult(const deploy::StagedFinding&)>& follow) {
  for (const auto& [option, is_given] : {std::pair("--runs", command.runs.has_value()),
                                         {"--only", !command.own<verbs::SweepCommand>().only.empty()},
                                         {"--metrics", !command.own<deploy::ClusterCommand>().metrics.empty()}})
    if (is_given) throw InputError("command line", option, "expected an experiment; a finding is followed once");
  const std::filesystem::path& file = command.files.front();
  std::optional<VerbResult> played;
  if (names_scenario(command)) played = play_scenario(command, stop);
  const deploy::StagedFinding finding =
      played ? deploy::stage_finding(played->traces.front().trace, file, {})
             : deploy::stage_finding(verbs::read_traces({file}).trace, file, command.settings);
  verbs::refuse_missing_links(verbs::find_protocol(finding.cluster), finding.cluster);
  VerbResult result = follow(finding);
  result.file = file.string();
  if (played) add_played_scenario(*played, result);
  return result;
}

VerbResult run_up_finding(const Command& command, const std::atomic<bool>& stop) {
  return run_up_finding(command, stop, [&](const deploy::StagedFinding& finding) {
    const ProtocolEntry& entry = verbs::find_protocol(finding.cluster);
    if (const std::string obstacle = deploy::why_too_large(finding.cluster, entry); !obstacle.empty())
      throw InputError(command.files.front().string(), "/n", obstacle);
    deploy::LocalClusterOptions options;
    options.netns = command.own<deploy::ClusterCommand>().netns;
    options.trace = false;
    options.follows = true;
    deploy::LocalCluster cluster(finding.cluster, entry.processes(finding.cluster), command.out / "up",
                                 finding.trace.seed, options);
    deploy::FaultyKeys keys = deploy::load_faulty_keys(cluster.files().path, finding.faulty);
    VerbResult result =
        deploy::follow_finding(cluster, finding, std::move(keys), command.own<deploy::ClusterCommand>().seconds, stop);
    cluster.stop();
    return result;
  });
}

}  // namespace parley::targets
