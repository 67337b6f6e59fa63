#include "deploy/hosts/points.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/hosts/driver.hpp"
#include "deploy/hosts/offered_load.hpp"
#include "deploy/node/link_shape.hpp"
#include "deploy/node/process_groups.hpp"
#include "deploy/store/load.hpp"
#include "deploy/store/store_batches.hpp"
#include "deploy/store/store_command.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/run_sweep.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::deploy::hosts {
namespace {

// Parameters that are swept or set stay as they are when the experiment becomes that of a store.
std::vector<std::string> chosen_parameters(const Command& command, const SweepPoint& point) {
  std::vector<std::string> paths;
  paths.reserve(command.settings.size());
  for (const std::string& setting : command.settings) paths.push_back(setting.substr(0, setting.find('=')));
  for (const auto* swept : {&point.at, &point.with})
    for (const auto& [path, value] : *swept) paths.push_back(path);
  std::vector<std::string> settings;
  for (const auto& [name, value] : point.experiment.parameters().json().items())
    if (std::ranges::count(paths, "parameters/" + name) > 0)
      settings.push_back("parameters/" + name + "=" + value.dump());
  return settings;
}

void set_rate(SweepPoint& point, double rate) {
  const nlohmann::json value = rate > std::floor(rate) ? nlohmann::json(rate) : nlohmann::json(std::lround(rate));
  point.experiment.document["load"]["rate"] = value;
  for (auto* swept : {&point.at, &point.with})
    std::erase_if(*swept, [](const auto& one) { return one.first == "load/rate"; });
  if (point.at.empty()) point.at.emplace_back("protocol", point.experiment.protocol);
  point.at.emplace_back("load/rate", value);
}

// A search adds points that differ in their rate, so all points get that column.
void prepare_searches(const HostsCommand& given, std::vector<SweepPoint>& points) {
  constexpr double kFirstRate = 100;
  if (std::ranges::none_of(
          points, [](const SweepPoint& point) { return experiment::read_load(point.experiment.place()).saturate; }))
    return;
  if (given.predict) throw InputError("command line", "--predict", "expected given rates, not load/saturate");
  std::set<std::string> searched;
  for (SweepPoint& point : points) {
    const experiment::LoadSection load = experiment::read_load(point.experiment.place());
    if (load.saturate && !searched.insert(series_of(point)).second)
      point.experiment.place().require("load").fail_at(
          "saturate", "expected no sweep of rate or sessions beside it; --rate sets the first rate");
    set_rate(point, load.saturate && load.rate <= 0 ? kFirstRate : load.rate);
  }
}

void check_generators(const Command& command, const Experiment& store) {
  const experiment::LoadSection load = experiment::read_load(store.place());
  if (load.generators == 1) return;
  const Place place = store.place().require("load").require("generators");
  if (command.own<StoreCommand>().traces) place.fail("expected 1 with --traces, whose clients need one clock");
  if (load.generators > std::min(load.keys, store.parameters().json().value("clients", 1U)))
    place.fail("expected no more generators than sessions and keys");
}

// A prediction is calibrated with one number of sessions, so it does not have them `follow_rate`.
void make_store(const Command& command, bool follow_rate, SweepPoint& point) {
  StoreCommand store = load_command(experiment::read_load(point.experiment.place())).own<StoreCommand>();
  store.traces = command.own<StoreCommand>().traces;
  if (follow_rate) store = with_enough_sessions(point.experiment, store);
  point.experiment = with_equal_batches(as_store(point.experiment, store, chosen_parameters(command, point)));
  check_generators(command, point.experiment);
  const Experiment& experiment = point.experiment;
  const Place root = experiment.place();
  try {
    static_cast<void>(read_mix(store));
  } catch (const InputError& error) {
    root.require("load").fail_at("mix", error.expectation());
  }
  if (experiment.parameters().json().value("text_bytes", std::uint64_t{0}) < store.value_bytes)
    experiment.parameters().fail_at("text_bytes",
                                    fmt::format("expected at least the {} bytes of a value", store.value_bytes));
  if (!process_groups(experiment).empty())
    root.require("deploy").fail_at("peers_per_process", "expected 1: only `up` runs groups of nodes");
  const auto is_client = [&](const auto& fault) { return fault.process.value >= experiment.n; };
  if (std::ranges::any_of(experiment.faults.crashes, is_client) ||
      std::ranges::any_of(experiment.faults.pauses, is_client))
    root.fail_at("faults", "expected crashes and pauses of servers only: the clients generate the load");
}

void check_point(const Command& command, const HostsCommand& given, SweepPoint& point) {
  const bool is_local = given.hosts.empty() && given.hosts_file.empty() && given.launcher == "ssh";
  const bool is_load = command.verb_has(verbs::VerbRow::kOffersLoad);
  const bool has_generators = is_load && is_store(point.experiment);
  if (has_generators) make_store(command, !given.predict, point);
  if (is_load && !has_generators) prepare_offer(point.experiment);
  if (given.predict && !has_generators)
    throw InputError("command line", "--predict", "expected replicated stores, whose closed loops calibrate it");
  Experiment& experiment = point.experiment;
  const ProtocolEntry& entry = verbs::find_protocol(experiment);
  entry.validate(experiment);
  verbs::refuse_missing_links(entry, experiment);
  if (is_load && experiment::read_load(experiment.place()).simulated) {
    if (has_generators) check_simulated(experiment);
    return;
  }
  if (experiment.deploy.shape) check_shape(experiment);
  if (!is_load || command.own<StoreCommand>().traces) experiment::find_models(experiment);
  if (const std::string obstacle = is_local && !has_generators ? why_too_large(experiment, entry) : "";
      !obstacle.empty())
    throw InputError(experiment.file.string(), "/n", obstacle);
}

void refuse_options(const Command& command) {
  const auto refuse = [](bool is_given, const char* option) {
    if (is_given) throw InputError("command line", option, "expected a single run on this machine");
  };
  const ClusterCommand& given = command.own<ClusterCommand>();
  refuse(given.ssh, "--ssh");
  refuse(given.netns, "--netns");
  refuse(!given.metrics.empty(), "--metrics");
  refuse(!command.own<StoreCommand>().history.empty(), "--history");
  refuse(command.own<StoreCommand>().first.has_value(), "--id");
}

}  // namespace

Points read_points(const Command& command, const HostsCommand& given) {
  refuse_options(command);
  const std::filesystem::path& file = command.files.front();
  Command loaded = command;
  loaded.settings.insert(loaded.settings.end(), given.load_settings.begin(), given.load_settings.end());
  const nlohmann::json document = verbs::document_of(loaded);
  const bool is_load = command.verb_has(verbs::VerbRow::kOffersLoad);
  Points points{{}, !is_load && experiment::is_quantas(document)};
  points.all = points.is_quantas
                   ? modules::plugin<verbs::QuantasReader>().read(document, file, verbs::QuantasMode::kConcrete)
                   : verbs::parse_sweep(document, file);
  verbs::select_points(command.own<verbs::SweepCommand>().only, points.all);
  if (is_load) prepare_searches(given, points.all);
  points.plain = points.all;
  for (SweepPoint& point : points.all) {
    verbs::check_at_point(point, [&] { check_point(command, given, point); });
    if (point.at.empty()) point.at.emplace_back("protocol", point.experiment.protocol);
    for (const std::string& note : point.notes)
      if (!command.quiet) support::complain("warning: " + note);
  }
  if (!command.quiet && !points.all.front().experiment.deploy.hosts.empty())
    support::complain(
        "warning: /deploy/hosts is for --ssh and is not used; only --hosts and --hosts-file name hosts to log in to");
  return points;
}

void insert_rate(const Command& command, Points& points, std::size_t at, double rate) {
  const auto behind = static_cast<std::ptrdiff_t>(at + 1);
  SweepPoint point = points.plain[at];
  set_rate(point, rate);
  points.plain.insert(points.plain.begin() + behind, point);
  check_point(command, {}, point);
  points.all.insert(points.all.begin() + behind, std::move(point));
}

std::uint64_t runs_of(const Command& command, const Points& points, const SweepPoint& point) {
  if (command.verb_has(verbs::VerbRow::kOffersLoad))
    return command.runs.value_or(experiment::read_load(point.experiment.place()).runs);
  return command.runs.value_or(points.is_quantas ? point.experiment.runs : 1);
}

Job make_job(const Command& command, const Points& points, const SweepPoint& point, std::uint64_t index) {
  const Experiment& experiment = point.experiment;
  Job job{.point = &point};
  job.seed = command.seed.value_or(experiment.seed.value_or(1));
  if (index > 0) job.seed = Rng::stream(job.seed, index).next();
  if (command.verb_has(verbs::VerbRow::kOffersLoad)) job.load = experiment::read_load(experiment.place());
  if (job.load && !is_store(experiment)) job.offer = offer_of(experiment, job.seed);
  // A store has its history and the digests of its logs. Of any other protocol, only a trace can be checked.
  job.traces = experiment.deploy.trace_mib > 0 && (!job.has_generators() || command.own<StoreCommand>().traces);
  const ClusterCommand& given = command.own<ClusterCommand>();
  job.seconds = given.seconds;
  if (points.is_quantas) job.length = point.length;
  if (points.is_quantas && given.seconds > 0) job.length->seconds = std::min(given.seconds, point.length.seconds);
  return job;
}

std::string series_of(const SweepPoint& point, bool without_n) {
  std::vector<std::string> words;
  for (const auto& [path, value] : point.at) {
    const bool is_load =
        path == "load" || path == "load/rate" || path == "load/sessions" || path == "parameters/clients";
    if (is_load || (without_n && (path == "n" || path == "t"))) continue;
    std::string word = value.is_string() ? value.get<std::string>() : value.dump();
    if (!value.is_string() || path.ends_with("/count")) word = fmt::format("{} = {}", path, word);  // "t" is no name
    words.insert(path == "protocol" ? words.begin() : words.end(), word);
  }
  return words.empty() ? point.experiment.protocol : fmt::to_string(fmt::join(words, ", "));
}

}  // namespace parley::deploy::hosts
