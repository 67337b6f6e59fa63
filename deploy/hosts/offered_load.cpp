#include "deploy/hosts/offered_load.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "deploy/cluster/run_figures.hpp"
#include "deploy/hosts/driver.hpp"
#include "deploy/simulated/offer_report.hpp"
#include "deploy/store/load.hpp"
#include "modules/instance.hpp"
#include "modules/parameters_in_effect.hpp"
#include "support/error.hpp"

namespace parley::deploy::hosts {
namespace {

// As in the papers' benchmarks, no client uses a faulty server. So the rate stays what it is without faults.
std::vector<std::uint32_t> faultless_servers(const Experiment& experiment) {
  ProcessSet servers = ProcessSet::first(experiment.n);
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine) servers.erase(fault.process);
  for (const faults::CrashFault& crash : experiment.faults.crashes) servers.erase(crash.process);
  for (const sim::Join& join : experiment.joins) servers.erase(join.process);
  experiment.faults.churned.for_each([&](ProcessId id) { servers.erase(id); });
  std::vector<std::uint32_t> ids;
  servers.for_each([&](ProcessId id) { ids.push_back(id.value); });
  return ids;
}

void check_hook(const Experiment& experiment, const ErasedConfig& config) {
  const Place root = experiment.place();
  if (request_type(config.table()) == nullptr)
    root.fail_at("protocol",
                 fmt::format("expected a replicated store, or a protocol with a message {}; see docs/offered-load.md",
                             kRequestType));
  if (completion_of(config) == Completion::kUndefined)
    root.fail_at("protocol", fmt::format("expected a problem that says when a request is done: an output that holds "
                                         "the {} with its number, or operation_of; see docs/offered-load.md",
                                         kRequestType));
}

void check_offered_section(const Experiment& experiment, const ErasedConfig& config) {
  constexpr double kMostRequests = 1e7;  // the launcher keeps some 200 bytes of each
  const experiment::LoadSection load = experiment::read_load(experiment.place());
  if (load.rate <= 0)
    experiment.place().fail_at("load", "expected a rate, such as --rate 100: only a store has a closed loop");
  const Place section = experiment.place().require("load");
  for (const char* name : {"sessions", "mix", "keys", "skew", "generators"})
    if (section.has(name)) section.fail_at(name, "expected none: only a store has this setting");
  if (section.has("value_bytes") && !has_payload(*request_type(config.table())))
    section.fail_at("value_bytes", fmt::format("expected none: the protocol's {} has no field payload", kRequestType));
  if (load.rate * (load.warm_up + load.seconds) > kMostRequests)
    section.fail_at("rate", "expected at most ten million requests in a run");
  if (load.processes.empty() && faultless_servers(experiment).empty())
    section.fail("expected member processes, as every server has a planned fault");
  for (const std::uint32_t id : load.processes) {
    if (id >= process_count(config))
      section.fail_at("processes", fmt::format("expected ids below {}, found {}", process_count(config), id));
    if (std::ranges::count(experiment.faults.byzantine, ProcessId{id}, &faults::ByzantineFault::process) > 0)
      section.fail_at("processes", fmt::format("expected correct ones, found {}, whose outputs prove nothing", id));
  }
}

void note_failures(const OfferReport& offered, VerbResult& result) {
  add_failed(offered.failed, result);
  if (!offered.only_failing.empty())
    result.lines.push_back(fmt::format("note: all requests failed at process {}; load/processes names who takes them",
                                       fmt::join(offered.only_failing, ", ")));
}

}  // namespace

void prepare_offer(Experiment& experiment) {
  constexpr const char* kSwitch = "awaits_requests";
  if (experiment.is_plain || experiment.is_study)
    experiment.place().fail_at("protocol", "expected a protocol that runs on real nodes");
  if (modules::parameters_in_effect(experiment).contains(kSwitch))
    experiment.document["parameters"].emplace(kSwitch, true);
  const ErasedConfig config = modules::honest_config<Erased>(experiment);
  check_hook(experiment, config);
  check_offered_section(experiment, config);
}

Offer offer_of(const Experiment& experiment, std::uint64_t seed) {
  const experiment::LoadSection load = experiment::read_load(experiment.place());
  return {load.rate, load.warm_up + load.seconds, seed, load.value_bytes,
          load.processes.empty() ? faultless_servers(experiment) : load.processes};
}

// The traces are not looked at before the end, since a replay would take the nodes' cores.
void await_offer(LifeCycle& life, const RemoteCluster& cluster, const Job& job, UsageLog& usage) {
  std::uint64_t offered = 0;
  for (RequestArrivals arrivals(*job.offer); arrivals.next(); arrivals.advance()) ++offered;
  const auto is_over = [&] {
    std::uint64_t ended = 0;
    for (const nlohmann::json& status : cluster.statuses())
      if (status.is_object()) ended += status.value("requests", std::uint64_t{0});
    return cluster.seconds() >= job.offer->seconds + (ended < offered ? kOfferPatience : 0);
  };
  while (!is_over() && life.pump()) usage.sample();
  const auto given = static_cast<double>(job.experiment().deploy.seconds);
  if (job.traces) life.run({.seconds = std::max(given, cluster.seconds() + kSecondsToDecide)});
}

VerbResult result_of_offer(const Job& job, const FinishedRun& run) {
  const ClusterTally tally = read_tallies(run.files.path, run.files.processes);
  Offer offer = *job.offer;
  offer.seconds = std::min(offer.seconds, run.seconds);  // a signal or a failure may have cut it short
  const double warm_up = job.load->warm_up;
  const OfferReport offered = report_offer(offer, warm_up, tally.requests);
  const store::LoadReport& report = offered.report;
  VerbResult result;
  add_answers(load_command(*job.load), report, result);
  add_success(static_cast<double>(report.answered), static_cast<double>(report.unanswered + offered.failed), result);
  for (const char* name : {"sent", "bytes_out", "outputs"})
    if (const auto counter = tally.counters.find(name); counter != tally.counters.end())
      result.metrics.insert(*counter);
  note_failures(offered, result);
  add_repeated(offered.repeated, result);
  note_short_warm_up(offer, warm_up, result);
  result.details = {{"timeline", load_timeline(report, 0, warm_up + report.seconds)},
                    {"operations", describe_load(report, 0, warm_up)},
                    {"measured_from", warm_up},
                    {"traffic", nlohmann::json::object()},
                    {"generator_share", 0},
                    {"has_spare_capacity", false}};
  return result;
}

}  // namespace parley::deploy::hosts
