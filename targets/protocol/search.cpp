// The verbs over one experiment: explore, attack.
#include <string>

#include "experiment/ranks.hpp"
#include "modules/build_cache.hpp"
#include "modules/libraries.hpp"
#include "modules/loaded.hpp"
#include "modules/probes.hpp"
#include "support/error.hpp"
#include "targets/core/search_route.hpp"
#include "targets/core/walk/serve.hpp"
#include "targets/protocol/proofs/verbs.hpp"
#include "targets/protocol/scenarios/verbs.hpp"
#include "targets/protocol/verbs.hpp"
#include "targets/studies/run_study.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/attack/findings.hpp"
#include "verbs/command/instances.hpp"
#include "verbs/command/same_job.hpp"
#include "verbs/conform/conform_command.hpp"
#include "verbs/conform/first_order/plugin.hpp"
#include "verbs/conform/model_standing.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/explore/faulty_sets.hpp"
#include "verbs/explore/plain/explore_plain.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::targets {

namespace {

// An engine that refuses an instance knows no files.
template <class Run>
VerbOutcome with_file_in_refusals(const std::filesystem::path& file, Run run) {
  try {
    return run();
  } catch (const NotApplicable& refusal) {
    if (refusal.file() == file) throw;
    throw NotApplicable(file.string(), refusal.file().starts_with('/') ? refusal.file() : "/explore",
                        refusal.file().starts_with('/') ? refusal.expectation() : refusal.what());
  }
}

OneAttack attack_against_model(const Command& command, const Experiment& experiment, const std::atomic<bool>& stop) {
  const auto mapped = std::make_shared<verbs::MappedModel>(experiment::on_all_ranks([&] {
    return verbs::read_mapped_model(experiment.protocol, command.own<verbs::ConformCommand>().model, command.source);
  }));
  verbs::require_same_file("the model", mapped->model.file);
  const verbs::ModelStanding standing =
      modules::plugin<verbs::FirstOrderEngines>().standing(mapped->model, command.threads, stop);
  return [mapped, standing](const Experiment& asked, const VerbOptions& options) {
    return verbs::with_standing(modules::plugin<verbs::FirstOrderEngines>().attack(asked, options, *mapped), standing);
  };
}

// Each point of a sweep gets the whole budget, and keeps its own findings.
VerbResult attack_points(const VerbCall& call, const std::vector<SweepPoint>& points) {
  const auto& [command, stop, listener] = call;
  verbs::Campaigns& campaigns = listener.open_campaigns(command, stop);
  if (const Experiment& only = points.front().experiment; points.front().at.empty())
    return attack_instance(campaigns, only, verbs::verb_options(command, only, stop));
  campaigns.end_with("campaign-point" + std::to_string(points.size()));
  std::vector<VerbResult> results;
  double seconds = 0;
  for (const SweepPoint& point : points) {
    VerbOptions options = verbs::verb_options(command, point.experiment, stop);
    // Else the first uses up --timeout.
    if (!options.runs && !options.effort && !command.own<verbs::AttackCommand>().time_limit)
      options.effort = verbs::kDefaultEffort;
    verbs::require_same_job(point.experiment, true);
    const std::string tag = "-point" + std::to_string(results.size() + 1);
    seconds += results.emplace_back(attack_instance(campaigns, point.experiment, options, tag)).seconds;
  }
  VerbResult all = verbs::summarise_sweep(points, results, seconds);
  all.verb = command.verb;
  all.seed = results.front().seed;
  const auto shown = std::ranges::find_if(results, [](const VerbResult& one) { return !one.traces.empty(); });
  if (shown != results.end()) all.files = shown->files;  // of the point whose trace the summary has
  for (const char* name : {"messages", "messages_per_second"}) all.metrics.erase(name);
  return all;
}

void refuse_campaign_options(const Command& command) {
  const verbs::AttackCommand& given = command.own<verbs::AttackCommand>();
  for (const auto& [option, is_given] : {std::pair{"--conform", given.conform},
                                         {"--keep-going", given.keep_going},
                                         {"--resume", given.resume},
                                         {"--known", !given.known.empty()},
                                         {"--time-limit", given.time_limit.has_value()}})
    if (is_given) throw InputError(option, "", "expected a protocol, found a study");
}

// With Byzantine servers and timeouts, a search by single messages ends only for the smallest protocols.
bool takes_quorums(const Command& command, const Experiment& experiment) {
  if (!command.engine.empty()) return command.engine == "quorums";
  const verbs::HostedProtocol* hosted = verbs::hosted_protocol();
  return hosted != nullptr && hosted->run_symbolically != nullptr && !experiment.is_plain &&
         experiment.explore.timer_firings > 0 &&
         experiment.explore.faulty.value_or(experiment.faults.byzantine.size()) > 0;
}

VerbOutcome explore_instance(const VerbCall& call) {
  const Experiment experiment =
      experiment::on_all_ranks([&] { return verbs::read_instances(call.command); }).front().experiment;
  verbs::require_same_job(experiment, false);
  const VerbOptions options = verbs::verb_options(call.command, experiment, call.stop);
  if (experiment.is_study) return answer_study(call, experiment, StudyVerb::kExplore, options);
  const ProtocolEntry* entry = experiment.is_plain ? nullptr : &verbs::find_protocol(experiment);
  call.listener.make_room(experiment, call.command.verb);
  if (takes_quorums(call.command, experiment))
    return with_file_in_refusals(experiment.file, [&] { return explore_by_quorums(call); });
  if (entry == nullptr) return {modules::plugin<verbs::PlainPlugin>().explore(experiment, options)};
  return with_file_in_refusals(experiment.file, [&] {
    return VerbOutcome{verbs::with_scenarios(verbs::explore_faulty_sets(*entry, experiment, options))};
  });
}

}  // namespace

VerbResult attack_instance(verbs::Campaigns& campaigns, const Experiment& experiment, const VerbOptions& options,
                           const std::string& tag) {
  const Command& command = campaigns.command();
  const verbs::AttackCommand& given = command.own<verbs::AttackCommand>();
  driver::Route route = search_route(experiment, options,
                                     given.conform ? attack_against_model(command, experiment, *options.stop)
                                                   : verbs::find_protocol(experiment).attack);
  route.prefix += tag;
  verbs::Campaigns::Subject subject{experiment.file.filename(), {}, "campaign" + tag};
  if (campaigns.are_recorded()) subject.digests = verbs::digests_of_job(experiment);
  const verbs::ConformCommand& asked = command.own<verbs::ConformCommand>();
  subject.digests["the choice of --conform or --from"] = given.conform ? "model " + asked.model.string() : "";
  if (campaigns.are_recorded())
    subject.surroundings[modules::kLibrariesDigest] = modules::libraries_of_protocol(experiment.protocol);
  if (given.conform && is_regular_file(asked.model))
    subject.surroundings["the model"] = modules::digest_of_file(asked.model);
  modules::probe_of(experiment.protocol);  // building it is no part of the budget
  VerbResult result = campaigns.run(route, search_budget(experiment, options, given.time_limit), subject);
  result.file = experiment.file.string();
  result.seed = options.seed;
  return result;
}

VerbOutcome explore_protocol(const VerbCall& call) {
  if (call.command.own<verbs::ExploreCommand>().serve && experiment::ranks() != nullptr)
    throw InputError("command line", "--serve", "expected one process; --serve does not support MPI ranks");
  if (call.command.own<verbs::ExploreCommand>().serve)
    return with_file_in_refusals(call.command.files.front(),
                                 [&] { return modules::plugin<WalkPlugin>().of_file(call); });
  VerbOutcome outcome = explore_instance(call);
  if (experiment::ranks() != nullptr)  // all end with the status of the rank that speaks
    outcome.finally = [](int status) { return std::stoi(experiment::ranks()->gather(std::to_string(status)).front()); };
  return outcome;
}

VerbOutcome attack_protocol(const VerbCall& call) {
  guard_memory_of_steps(call);
  if (!call.command.own<verbs::AttackCommand>().from.empty()) return attack_from_scenario(call);
  const std::vector<SweepPoint> points = experiment::on_all_ranks([&] { return verbs::read_instances(call.command); });
  const Experiment& experiment = points.front().experiment;
  verbs::require_same_job(experiment, true);
  if (experiment.is_study) {
    refuse_campaign_options(call.command);
    return answer_study(call, experiment, StudyVerb::kAttack, verbs::verb_options(call.command, experiment, call.stop));
  }
  verbs::find_protocol(experiment);  // its errors come before the output folder is taken
  return with_file_in_refusals(experiment.file, [&] { return VerbOutcome{attack_points(call, points)}; });
}

}  // namespace parley::targets
