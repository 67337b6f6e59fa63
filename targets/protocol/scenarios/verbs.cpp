#include "targets/protocol/scenarios/verbs.hpp"

#include <set>

#include "experiment/ranks.hpp"
#include "experiment/scope.hpp"
#include "modules/build_cache.hpp"
#include "modules/libraries.hpp"
#include "modules/loaded.hpp"
#include "targets/core/search_route.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/command/same_job.hpp"
#include "verbs/test/engines.hpp"
#include "verbs/test/scenario_scope.hpp"
#include "verbs/test/test_command.hpp"

namespace parley::targets {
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

VerbOutcome test_scenarios(const VerbCall& call, const AttachNodes& attach, const ExplainNodes& explain_nodes) {
  const auto& [command, stop, listener] = call;
  guard_memory_of_steps(call);
  std::vector<verbs::LoadedScenario> scenarios;
  for (const std::filesystem::path& file : verbs::scenario_files(command.files)) {
    const Experiment& experiment =
        scenarios.emplace_back(verbs::load_scenario(verbs::read_scenario(file), {}, command.settings)).experiment;
    verbs::refuse_missing_links(verbs::find_protocol(experiment), experiment);
  }
  VerbResult all = verbs::empty_result(command);
  ExplainedTraces explained;
  std::set<std::string> names;
  std::vector<world::Scope> scopes;
  for (const verbs::LoadedScenario& loaded : scenarios) {
    VerbOptions options = verbs::verb_options(command, loaded.experiment, stop);
    options.seed = all.seed;
    options.effort = command.effort;
    VerbResult one = verbs::test_scenario(loaded, options, command.own<verbs::TestCommand>().strict,
                                          attach ? attach(loaded.experiment, options) : nullptr);
    if (explain_nodes) explain_nodes(one);
    std::string name = "test-" + loaded.experiment.file.stem().string();
    while (!names.insert(name).second) name += fmt::format("-{}", scopes.size() + 1);
    verbs::rename_finding(name, one);
    if (!one.traces.empty()) one.verdicts.front().evidence = (command.out / one.traces.front().name).string();
    std::ranges::move(explain_counterexamples(command, one), std::back_inserter(explained));
    add_test(one, all);
    scopes.push_back(experiment::scope_of(one));
  }
  experiment::add_scope(verbs::joint_scenario_scope(scopes), all);
  return {.result = std::move(all), .explained = std::move(explained)};
}

VerbResult play_scenario(const Command& command, const std::atomic<bool>& stop) {
  const verbs::LoadedScenario loaded =
      verbs::load_scenario(verbs::read_scenario(command.files.front()), {}, command.settings);
  VerbOptions options = verbs::verb_options(command, loaded.experiment, stop);
  options.effort.reset();
  VerbResult result = verbs::test_scenario(loaded, options);
  if (result.traces.empty()) result.traces.push_back(verbs::trace_of_scenario(loaded, options));
  return result;
}

VerbOutcome attack_from_scenario(const VerbCall& call, const AttachNodes& attach) {
  const Command& command = call.command;
  const verbs::AttackCommand& asked = command.own<verbs::AttackCommand>();
  const verbs::LoadedScenario loaded = experiment::on_all_ranks([&] {
    nlohmann::json base;
    if (!command.files.empty()) base = experiment::read_experiment(command.files.front()).document;
    return verbs::load_scenario(verbs::read_scenario(asked.from), std::move(base), command.settings);
  });
  verbs::refuse_missing_links(verbs::find_protocol(loaded.experiment), loaded.experiment);
  verbs::require_same_file("the scenario", asked.from);
  verbs::require_same_job(loaded.experiment, true);
  const VerbOptions options = verbs::verb_options(command, loaded.experiment, call.stop);
  const verbs::AdaptCampaign adapt = attach ? attach(loaded.experiment, options) : nullptr;
  const auto attack = [&](const Experiment& experiment, const VerbOptions& verb) {
    return verbs::attack_from({loaded.scenario, experiment}, verb, adapt);
  };
  verbs::Campaigns& campaigns = call.listener.open_campaigns(command, call.stop);
  driver::Route route = search_route(loaded.experiment, options, attack);
  // The scenario that the user gave stays in its place.
  const std::string given = asked.from.filename();
  std::error_code error;
  if (equivalent(command.out / given, asked.from, error) && given.starts_with("attack-") &&
      !given.starts_with("attack-onward-"))
    route.prefix += "-onward";
  verbs::Campaigns::Subject subject{given, verbs::digests_of_job(loaded.experiment)};
  subject.digests["the choice of --conform or --from"] =
      is_regular_file(asked.from) ? modules::digest_of_file(asked.from) : given;
  subject.surroundings[modules::kLibrariesDigest] = modules::libraries_of_protocol(loaded.experiment.protocol);
  VerbResult result = campaigns.run(route, search_budget(loaded.experiment, options, asked.time_limit), subject);
  result.file = loaded.experiment.file.string();
  result.seed = options.seed;
  return {std::move(result)};
}

}  // namespace parley::targets
