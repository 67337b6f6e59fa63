#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/run_cluster.hpp"
#include "deploy/store/store_command.hpp"
#include "targets/protocol/nemesis.hpp"
#include "targets/protocol/options.hpp"
#include "targets/protocol/scenarios/verbs.hpp"
#include "targets/protocol/up_finding.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {
namespace {

VerbOutcome up_here_or_on_hosts(const VerbCall& call) {
  return is_single_local_run(call.command) ? up_protocol(call) : modules::plugin<HostsVerbs>().run(call);
}

VerbOutcome load_protocol(const VerbCall& call) {
  const Command& command = call.command;
  const bool starts_nodes = !command.files.empty() && command.own<deploy::ClusterCommand>().cluster.empty() &&
                            command.own<deploy::StoreCommand>().judge.empty();
  return starts_nodes ? modules::plugin<HostsVerbs>().run(call) : modules::plugin<StoresPlugin>().load(call);
}

}  // namespace

bool is_single_local_run(const Command& command) {
  const deploy::HostsCommand& given = command.own<deploy::HostsCommand>();
  const bool is_load = command.verb_has(verbs::VerbRow::kOffersLoad);
  if (!given.hosts.empty() || !given.hosts_file.empty() || given.launcher != "ssh") return false;
  for (const std::string& setting : given.load_settings)
    if (setting.starts_with("load/saturate") || setting.starts_with("load/generators")) return false;
  if (is_load && (command.runs || !command.own<verbs::SweepCommand>().only.empty() || given.predict)) return false;
  if (command.files.empty()) return true;
  const std::filesystem::path& file = command.files.front();
  // A pipe can be read only once.
  if ((!command.experiment && !is_regular_file(file)) || file.string().ends_with(".trace.jsonl")) return true;
  if (!is_load && names_finding(command)) return true;
  const nlohmann::json document = verbs::document_of(command);
  if (experiment::is_quantas(document)) return true;
  // Any other load is reported as a sweep of one point.
  return !experiment::first_sweep(document) &&
         (!is_load || (!document.contains("load") && deploy::is_store(verbs::experiment_of(command))));
}

Target open_protocol(Command command) {
  static constexpr Target::Verb kVerbs[] = {
      {"attack", attack_protocol},
      {"conform", conform_protocol},
      {"explore", explore_protocol},
      {"gateway", [](const VerbCall& call) { return modules::plugin<StoresPlugin>().gateway(call); }},
      {"load", load_protocol},
      {"member", [](const VerbCall& call) { return modules::plugin<StoresPlugin>().member(call); }},
      {"replay", replay_protocol},
      {"simulate", simulate_protocol},
      {"test", [](const VerbCall& call) { return test_scenarios(call); }},
      {"tour", tour_protocol},
      {"up", up_here_or_on_hosts},
      {"verify", verify_handlers}};
  if (command.names_code_alone() && !command.verb_has(verbs::VerbRow::kTakesRuns)) {
    verbs::imply_experiment(command);
    if (command.verb_has(verbs::VerbRow::kRunsCode)) verbs::note_implied_size(command);
  }
  add_faults_of_nemesis(command.own<verbs::AttackCommand>().nemesis, command);
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets
