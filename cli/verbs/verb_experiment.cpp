// The verbs over one experiment: explore, attack.
#include <string>

#include "cli/campaign/campaigns.hpp"
#include "cli/command.hpp"
#include "cli/serve/serve.hpp"
#include "cli/sweeps/instances.hpp"
#include "cli/sweeps/run_sweep.hpp"
#include "cli/testing/verbs.hpp"
#include "cli/verbs/earlier_findings.hpp"
#include "cli/verbs/run_study.hpp"
#include "experiment/conformance/campaign/campaign_conformance.hpp"
#include "experiment/conformance/model_standing.hpp"
#include "experiment/engines/findings.hpp"
#include "experiment/exploration/explore_plain.hpp"
#include "experiment/exploration/faulty_sets.hpp"
#include "experiment/machine.hpp"
#include "experiment/modules/probes.hpp"
#include "experiment/ranks.hpp"
#include "support/error.hpp"
#include "targets/search/search_route.hpp"
#include "targets/source/same_job.hpp"

namespace parley::cli {

namespace {

// An engine that refuses an instance knows no files.
template <class Run>
int with_file_in_refusals(const std::filesystem::path& file, Run run) {
  try {
    return run();
  } catch (const NotApplicable& refusal) {
    if (refusal.file() == file) throw;
    throw NotApplicable(file.string(), refusal.file().starts_with('/') ? refusal.file() : "/explore",
                        refusal.file().starts_with('/') ? refusal.expectation() : refusal.what());
  }
}

OneAttack attack_against_model(const Command& command, const Experiment& experiment, const std::atomic<bool>& stop) {
  const auto mapped = std::make_shared<MappedModel>(
      on_all_ranks([&] { return read_mapped_model(experiment.protocol, command.model, command.source); }));
  require_same_file("the model", mapped->model.file);
  const ModelStanding standing = prove_or_watch(mapped->model, command.threads, stop);
  return [mapped, standing](const Experiment& asked, const VerbOptions& options) {
    return with_standing(attack_with_conformance(asked, options, *mapped), standing);
  };
}

// `tag` is part of the names of its files.
VerbResult attack_instance(CommandCampaigns& campaigns, const Experiment& experiment, const VerbOptions& options,
                           const std::string& tag) {
  const Command& command = campaigns.command();
  driver::Route route = driver::search_route(
      experiment, options,
      command.conform ? attack_against_model(command, experiment, *options.stop) : find_protocol(experiment).attack);
  route.prefix += tag;
  CommandCampaigns::Target target{experiment.file.filename(), digests_of_job(experiment), "campaign" + tag};
  target.digests["the choice of --conform or --from"] = command.conform ? "model " + command.model.string() : "";
  probe_of(experiment.protocol);  // building it is no part of the budget
  VerbResult result = campaigns.run(route, driver::search_budget(experiment, options, command.time_limit), target);
  result.file = experiment.file.string();
  result.seed = options.seed;
  return result;
}

// Each point of a sweep gets the whole budget, and keeps its own findings.
int attack_points(const Command& command, const std::vector<SweepPoint>& points, const std::atomic<bool>& stop) {
  CommandCampaigns campaigns(command, stop);
  if (const Experiment& only = points.front().experiment; points.front().at.empty())
    return campaigns.finish(attack_instance(campaigns, only, verb_options(command, only, stop), ""));
  campaigns.end_with("campaign-point" + std::to_string(points.size()));
  std::vector<VerbResult> results;
  double seconds = 0;
  for (const SweepPoint& point : points) {
    VerbOptions options = verb_options(command, point.experiment, stop);
    // Else the first uses up --timeout.
    if (!options.runs && !options.effort && !command.time_limit) options.effort = kDefaultEffort;
    require_same_job(point.experiment, true);
    const std::string tag = "-point" + std::to_string(results.size() + 1);
    seconds += results.emplace_back(attack_instance(campaigns, point.experiment, options, tag)).seconds;
  }
  VerbResult all = summarise_sweep(points, results, seconds);
  all.seed = results.front().seed;
  for (const char* name : {"messages", "messages_per_second"}) all.metrics.erase(name);
  return campaigns.finish(std::move(all));
}

int run_engine(const Command& command, const std::atomic<bool>& stop, StudyVerb study_verb) {
  const bool explores = study_verb == StudyVerb::kExplore;
  const std::vector<SweepPoint> points = on_all_ranks([&] { return read_instances(command); });
  const Experiment& experiment = points.front().experiment;
  require_same_job(experiment, !explores);
  if (experiment.is_plain && explores) {
    remove_earlier_findings(command, experiment, command.verb);
    return finish(command, explore_plain(experiment, verb_options(command, experiment, stop)));
  }
  for (const auto& [option, is_given] : {std::pair{"--conform", command.conform}, {"--keep-going", command.keep_going},
                                         {"--resume", command.resume}, {"--known", !command.known.empty()},
                                         {"--time-limit", command.time_limit.has_value()}})
    if (experiment.is_study && is_given) throw InputError(option, "", "expected a protocol, found a study");
  if (experiment.is_study)
    return finish_study(command, experiment, study_verb, verb_options(command, experiment, stop));
  const ProtocolEntry& entry = find_protocol(experiment);
  return with_file_in_refusals(experiment.file, [&] {
    if (!explores) return attack_points(command, points, stop);
    remove_earlier_findings(command, experiment, command.verb);
    const VerbOptions options = verb_options(command, experiment, stop);
    return finish(command, with_scenarios(explore_faulty_sets(entry, experiment, options)));
  });
}

}  // namespace

int run_explore(const Command& command, const std::atomic<bool>& stop) {
  if (command.serve && ranks() != nullptr)
    throw InputError("command line", "--serve", "expected one process; --serve does not support MPI ranks");
  if (command.serve) return with_file_in_refusals(command.files.front(), [&] { return serve_walk(command, stop); });
  const int status = run_engine(command, stop, StudyVerb::kExplore);
  if (ranks() == nullptr) return status;
  return std::stoi(ranks()->gather(std::to_string(status)).front());  // of the rank that speaks
}

int run_attack(const Command& command, const std::atomic<bool>& stop) {
  end_when_memory_is_full();
  fail_steps_that_overallocate();
  return command.from.empty() ? run_engine(command, stop, StudyVerb::kAttack) : run_attack_from(command, stop);
}

}  // namespace parley::cli
