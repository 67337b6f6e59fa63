#include "cli/testing/verbs.hpp"

#include <list>
#include <set>

#include "cli/output.hpp"
#include "cli/report/trace/explained.hpp"
#include "cli/verbs/earlier_findings.hpp"
#include "experiment/engines/scope.hpp"
#include "experiment/machine.hpp"
#include "experiment/ranks.hpp"
#include "experiment/same_job.hpp"
#include "experiment/scenarios/engines.hpp"
#include "experiment/scenarios/findings.hpp"
#include "experiment/scenarios/keep_going.hpp"
#include "experiment/scenarios/scenario_scope.hpp"

namespace parley::cli {
namespace {

void add_test(const VerbResult& one, VerbResult& all) {
  const auto append = [](auto& whole, const auto& part) { whole.insert(whole.end(), part.begin(), part.end()); };
  append(all.verdicts, one.verdicts);
  append(all.lines, one.lines);
  append(all.traces, one.traces);
  append(all.files, one.files);
  for (const auto& [name, value] : one.metrics) all.metrics[name] += value;
  all.seconds += one.seconds;
}

}  // namespace

int run_test(const Command& command, const std::atomic<bool>& stop, const AttachNodes& attach,
             const ExplainNodes& explain_nodes) {
  end_when_memory_is_full();
  fail_steps_that_overallocate();
  std::vector<LoadedScenario> scenarios;
  for (const std::filesystem::path& file : scenario_files(command.files)) {
    const Experiment& experiment =
        scenarios.emplace_back(load_scenario(read_scenario(file), {}, command.settings)).experiment;
    refuse_missing_links(find_protocol(experiment), experiment);
  }
  VerbResult all;
  all.verb = command.verb;
  all.file = command.files.front().string();
  all.seed = command.seed.value_or(1);
  std::list<VerbResult> results;  // the explanations point into them
  ExplainedTraces explained;
  std::set<std::string> names;
  std::vector<world::Scope> scopes;
  for (const LoadedScenario& loaded : scenarios) {
    VerbOptions options = verb_options(command, loaded.experiment, stop);
    options.seed = all.seed;
    options.effort = command.effort;
    VerbResult& one = results.emplace_back(
        test_scenario(loaded, options, command.strict, attach ? attach(loaded.experiment, options) : nullptr));
    if (explain_nodes) explain_nodes(one);
    std::string name = "test-" + loaded.experiment.file.stem().string();
    while (!names.insert(name).second) name += fmt::format("-{}", results.size());
    rename_finding(name, one);
    if (!one.traces.empty()) one.verdicts.front().evidence = (command.out / one.traces.front().name).string();
    std::ranges::move(explain_counterexamples(command, one), std::back_inserter(explained));
    add_test(one, all);
    scopes.push_back(scope_of(one));
  }
  add_scope(joint_scenario_scope(scopes), all);
  return finish_explained(command, all, explained);
}

int run_attack_from(const Command& command, const std::atomic<bool>& stop, const AttachNodes& attach) {
  const LoadedScenario loaded = on_all_ranks([&] {
    nlohmann::json base;
    if (!command.files.empty()) base = read_experiment(command.files.front()).document;
    return load_scenario(read_scenario(command.from), std::move(base), command.settings);
  });
  refuse_missing_links(find_protocol(loaded.experiment), loaded.experiment);
  require_same_file("the scenario", command.from);
  require_same_job(loaded.experiment, true);
  const VerbOptions options = verb_options(command, loaded.experiment, stop);
  const AdaptCampaign adapt = attach ? attach(loaded.experiment, options) : nullptr;
  const auto attack = [&](const Experiment& experiment, const VerbOptions& verb) {
    return attack_from({loaded.scenario, experiment}, verb, adapt);
  };
  VerbResult result =
      command.keep_going ? keep_attacking(loaded.experiment, options, attack) : attack(loaded.experiment, options);
  Command reading = command;
  reading.files = {command.from};
  remove_earlier_findings(reading, loaded.experiment, command.verb);
  // The scenario that the user gave is never overwritten.
  std::error_code error;
  const auto is_given = [&](const KeptFile& kept) {
    return std::filesystem::equivalent(command.out / kept.name, command.from, error);
  };
  if (std::ranges::any_of(result.files, is_given)) tag_findings("onward", result);
  return finish(command, result);
}

}  // namespace parley::cli
