// `up` for a QUANTAS document: every test of every experiment is a local cluster, and the results form a sweep.
#include <fmt/format.h>
#include <utility>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/run_cluster.hpp"
#include "protocols/core/random.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/repetitions.hpp"
#include "verbs/sweep/run_sweep.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {

namespace {

VerbResult run_tests(const VerbCall& call, const SweepPoint& point) {
  const auto& [command, stop, listener] = call;
  const Experiment& experiment = point.experiment;
  const ProtocolEntry& entry = verbs::find_protocol(experiment);
  VerbOptions options = verbs::verb_options(command, experiment, stop);
  deploy::LocalClusterOptions cluster;
  cluster.log_level = point.log_level;
  cluster.length = point.length;
  if (command.own<deploy::ClusterCommand>().seconds > 0)
    cluster.length->seconds = std::min(command.own<deploy::ClusterCommand>().seconds, point.length.seconds);
  const std::uint64_t seed = options.seed;
  const std::string obstacle = deploy::why_too_large(experiment, entry);
  const std::uint64_t planned = command.runs.value_or(experiment.runs);
  std::vector<VerbResult> tests;
  bool has_trace = false;
  while (obstacle.empty() && tests.size() < planned && !stop) {
    VerbResult& test = tests.emplace_back(
        deploy::run_cluster(experiment, entry, options, command.out / "up", 0, cluster, listener.watch_cluster()));
    if (std::exchange(has_trace, has_trace || !test.traces.empty())) test.traces.clear();
    options.seed = Rng::stream(seed, tests.size()).next();
  }
  const bool is_complete = tests.size() == planned;
  VerbResult result = verbs::summarise_repetitions(std::move(tests), "test");
  result.seed = seed;
  if (!is_complete)
    result.verdicts.push_back(
        {"all_tests_ran", Verdict::kUnknown, 0, obstacle.empty() ? "stopped before the last test" : obstacle});
  return result;
}

void check_quantas_point(const SweepPoint& point, bool quiet) {
  const ProtocolEntry& entry = verbs::find_protocol(point.experiment);
  verbs::check_at_point(point, [&] { verbs::refuse_missing_links(entry, point.experiment); });
  if (quiet) return;
  for (const std::string& note : point.notes) support::complain("warning: " + note);
  if (const std::string obstacle = deploy::why_too_large(point.experiment, entry); !obstacle.empty())
    support::complain(fmt::format("warning: {} will not run: {}", point.label(), obstacle));
}

}  // namespace

VerbOutcome up_quantas(const VerbCall& call, const nlohmann::json& document) {
  const Command& command = call.command;
  const deploy::ClusterCommand& given = command.own<deploy::ClusterCommand>();
  if (given.ssh || given.netns || !given.metrics.empty())
    throw InputError("command line", "",
                     "--ssh, --netns and --metrics need a Parley experiment; a QUANTAS document runs on 127.0.0.1");
  std::vector<SweepPoint> points = verbs::read_quantas(document, command.files.front(), verbs::QuantasMode::kConcrete);
  verbs::select_points(command.own<verbs::SweepCommand>().only, points);
  for (const SweepPoint& point : points) check_quantas_point(point, command.quiet);
  std::vector<VerbResult> results;
  double seconds = 0;
  for (const SweepPoint& point : points) {
    if (!call.stop) call.tell("running {}\n", point.label());
    seconds += results.emplace_back(run_tests(call, point)).seconds;
  }
  VerbResult result = verbs::summarise_sweep(points, results, seconds);
  result.verb = command.verb;
  result.seed = results.front().seed;
  verbs::add_quantas_metrics(points, result);
  return {.result = std::move(result), .page = VerbOutcome::Page::kSweep};
}

}  // namespace parley::targets
