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

namespace parley::cli {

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
  const auto mapped = std::make_shared<MappedModel>(on_all_ranks(
      [&] { return read_mapped_model(experiment.protocol, command.own<ConformCommand>().model, command.source); }));
  require_same_file("the model", mapped->model.file);
  const ModelStanding standing = plugin<FirstOrderEngines>().standing(mapped->model, command.threads, stop);
  return [mapped, standing](const Experiment& asked, const VerbOptions& options) {
    return with_standing(plugin<FirstOrderEngines>().attack(asked, options, *mapped), standing);
  };
}

// Each point of a sweep gets the whole budget, and keeps its own findings.
VerbResult attack_points(const VerbCall& call, const std::vector<SweepPoint>& points) {
  const auto& [command, stop, listener] = call;
  Campaigns& campaigns = listener.open_campaigns(command, stop);
  if (const Experiment& only = points.front().experiment; points.front().at.empty())
    return attack_instance(campaigns, only, verb_options(command, only, stop));
  campaigns.end_with("campaign-point" + std::to_string(points.size()));
  std::vector<VerbResult> results;
  double seconds = 0;
  for (const SweepPoint& point : points) {
    VerbOptions options = verb_options(command, point.experiment, stop);
    // Else the first uses up --timeout.
    if (!options.runs && !options.effort && !command.own<AttackCommand>().time_limit) options.effort = kDefaultEffort;
    require_same_job(point.experiment, true);
    const std::string tag = "-point" + std::to_string(results.size() + 1);
    seconds += results.emplace_back(attack_instance(campaigns, point.experiment, options, tag)).seconds;
  }
  VerbResult all = summarise_sweep(points, results, seconds);
  all.verb = command.verb;
  all.seed = results.front().seed;
  const auto shown = std::ranges::find_if(results, [](const VerbResult& one) { return !one.traces.empty(); });
  if (shown != results.end()) all.files = shown->files;  // of the point whose trace the summary has
  for (const char* name : {"messages", "messages_per_second"}) all.metrics.erase(name);
  return all;
}

void refuse_campaign_options(const Command& command) {
  const AttackCommand& given = command.own<AttackCommand>();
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
  const HostedProtocol* hosted = hosted_protocol();
  return hosted != nullptr && hosted->run_symbolically != nullptr && !experiment.is_plain &&
         experiment.explore.timer_firings > 0 &&
         experiment.explore.faulty.value_or(experiment.faults.byzantine.size()) > 0;
}

VerbOutcome explore_instance(const VerbCall& call) {
  const Experiment experiment = on_all_ranks([&] { return read_instances(call.command); }).front().experiment;
  require_same_job(experiment, false);
  const VerbOptions options = verb_options(call.command, experiment, call.stop);
  if (experiment.is_study) return answer_study(call, experiment, StudyVerb::kExplore, options);
  const ProtocolEntry* entry = experiment.is_plain ? nullptr : &find_protocol(experiment);
  call.listener.make_room(experiment, call.command.verb);
  if (takes_quorums(call.command, experiment))
    return with_file_in_refusals(experiment.file, [&] { return explore_by_quorums(call); });
  if (entry == nullptr) return {plugin<PlainPlugin>().explore(experiment, options)};
  return with_file_in_refusals(
      experiment.file, [&] { return VerbOutcome{with_scenarios(explore_faulty_sets(*entry, experiment, options))}; });
}

}  // namespace

VerbResult attack_instance(Campaigns& campaigns, const Experiment& experiment, const VerbOptions& options,
                           const std::string& tag) {
  const Command& command = campaigns.command();
  const AttackCommand& given = command.own<AttackCommand>();
  driver::Route route = driver::search_route(
      experiment, options,
      given.conform ? attack_against_model(command, experiment, *options.stop) : find_protocol(experiment).attack);
  route.prefix += tag;
  Campaigns::Subject subject{experiment.file.filename(), {}, "campaign" + tag};
  if (campaigns.are_recorded()) subject.digests = digests_of_job(experiment);
  const ConformCommand& asked = command.own<ConformCommand>();
  subject.digests["the choice of --conform or --from"] = given.conform ? "model " + asked.model.string() : "";
  if (campaigns.are_recorded()) subject.surroundings[kLibrariesDigest] = libraries_of_protocol(experiment.protocol);
  if (given.conform && is_regular_file(asked.model)) subject.surroundings["the model"] = digest_of_file(asked.model);
  probe_of(experiment.protocol);  // building it is no part of the budget
  VerbResult result = campaigns.run(route, driver::search_budget(experiment, options, given.time_limit), subject);
  result.file = experiment.file.string();
  result.seed = options.seed;
  return result;
}

VerbOutcome explore_protocol(const VerbCall& call) {
  if (call.command.own<ExploreCommand>().serve && ranks() != nullptr)
    throw InputError("command line", "--serve", "expected one process; --serve does not support MPI ranks");
  if (call.command.own<ExploreCommand>().serve)
    return with_file_in_refusals(call.command.files.front(), [&] { return plugin<WalkPlugin>().of_file(call); });
  VerbOutcome outcome = explore_instance(call);
  if (ranks() != nullptr)  // all end with the status of the rank that speaks
    outcome.finally = [](int status) { return std::stoi(ranks()->gather(std::to_string(status)).front()); };
  return outcome;
}

VerbOutcome attack_protocol(const VerbCall& call) {
  guard_memory_of_steps(call);
  if (!call.command.own<AttackCommand>().from.empty()) return attack_from_scenario(call);
  const std::vector<SweepPoint> points = on_all_ranks([&] { return read_instances(call.command); });
  const Experiment& experiment = points.front().experiment;
  require_same_job(experiment, true);
  if (experiment.is_study) {
    refuse_campaign_options(call.command);
    return answer_study(call, experiment, StudyVerb::kAttack, verb_options(call.command, experiment, call.stop));
  }
  find_protocol(experiment);  // its errors come before the output folder is taken
  return with_file_in_refusals(experiment.file, [&] { return VerbOutcome{attack_points(call, points)}; });
}

}  // namespace parley::cli
