#include "experiment/experiment.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <string_view>
#include <utility>

#include "experiment/interrupt.hpp"
#include "experiment/readers/channels/list_channels.hpp"
#include "experiment/readers/load_reader.hpp"
#include "experiment/readers/membership_reader.hpp"
#include "experiment/readers/network_files.hpp"
#include "experiment/readers/network_reader.hpp"
#include "experiment/readers/section_reader.hpp"
#include "experiment/readers/single.hpp"
#include "experiment/readers/stake_file.hpp"
#include "experiment/readers/stated_faults.hpp"
#include "experiment/settings.hpp"
#include "faults/plan_reader.hpp"
#include "net/world/trace.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"

namespace parley::experiment {

namespace {

using nlohmann::json;

constexpr std::uint64_t kMostProcesses = 1'000'000;

// Servers and, where the parameters ask for them, clients: read here, ahead of the protocol that knows for certain, as
// the bound on their number must hold before any sum is made of it.
std::uint32_t count_processes(const Experiment& experiment) {
  const Place parameters = experiment.parameters();
  if (const auto clients = parameters.find("clients")) return experiment.n + whole32(*clients, 0, kMostProcesses);
  return experiment.n;
}

Precision read_precision(const Place& place) {
  place.only({"metric", "relative", "least_runs"});
  Precision precision{place.require("metric").text(), place.require("relative").number(1e-6, 1)};
  if (const auto least = place.find("least_runs")) precision.least_runs = least->whole(2, 1'000'000'000);
  return precision;
}

void read_seed(const Place& root, Experiment& experiment) {
  if (const auto seed = root.find("seed")) experiment.seed = seed->whole(0);
}

void read_runs(const Place& root, Experiment& experiment) {
  if (const auto runs = root.find("runs")) experiment.runs = runs->whole(1, 1'000'000'000);
  if (const auto ticks = root.find("max_ticks")) experiment.max_ticks = ticks->whole(1);
  if (const auto ticks = root.find("warm_up_ticks")) {
    experiment.warm_up_ticks = ticks->whole(0);
    if (experiment.warm_up_ticks >= experiment.max_ticks)
      ticks->fail(fmt::format("expected less than max_ticks, {}: nothing else counts", experiment.max_ticks));
  }
  if (const auto precision = root.find("precision")) experiment.precision = read_precision(*precision);
  if (const auto properties = root.find("properties")) {
    experiment.properties = read_names(*properties);
    if (experiment.properties.empty()) properties->fail("expected at least one property; leave it out to check all");
    for (std::size_t index = 1; index < experiment.properties.size(); ++index) {
      const auto end = experiment.properties.begin() + static_cast<std::ptrdiff_t>(index);
      if (std::find(experiment.properties.begin(), end, *end) != end)
        properties->elements()[index].fail("expected each property once");
    }
  }
}

void read_sections(const Place& root, Experiment& experiment) {
  const std::uint32_t processes = count_processes(experiment);
  if (const auto network = root.find("network"))
    experiment.network = read_network(*network, processes, experiment.file.parent_path());
  if (const auto topology = root.find("topology"))
    experiment.network.topology =
        read_topology(*topology, experiment.n, experiment.file.parent_path(), experiment.seed.value_or(1));
  if (const auto crypto = root.find("crypto")) experiment.crypto = read_crypto(*crypto);
  if (const auto processing = root.find("processing")) experiment.processing = read_processing(*processing);
  static_cast<void>(read_load(root));
  if (const auto faults = root.find("faults"))
    experiment.faults = faults::read_fault_plan(faults->json(), root.file(), faults->path(), processes);
  if (const auto churn = root.find("churn")) {
    experiment.churn = read_churn(*churn, experiment.n, experiment.faults);
    experiment.faults.churned = experiment.churn->processes;
  }
  if (const auto joins = root.find("joins")) experiment.joins = read_joins(*joins, experiment.n, experiment.faults);
  if (const auto explore = root.find("explore")) experiment.explore = read_explore(*explore, total_weight(experiment));
  if (const auto attack = root.find("attack")) experiment.attack = read_attack(*attack, total_weight(experiment));
  if (const auto verify = root.find("verify")) experiment.verify = read_verify(*verify, experiment.file.parent_path());
  if (const auto deploy = root.find("deploy")) experiment.deploy = read_deploy(*deploy);
  if (const std::size_t hosts = experiment.deploy.hosts.size(); hosts != 0 && hosts != experiment.n)
    root.require("deploy").fail_at(
        "hosts", fmt::format("expected an address for each of {} nodes, found {}", experiment.n, hosts));
}

}  // namespace

Place Experiment::parameters() const {
  static const json kEmpty = json::object();
  const auto found = document.find("parameters");
  return Place(found == document.end() ? kEmpty : *found, file.string(), parameters_path);
}

namespace {

Experiment with_parameters(const Experiment& experiment, const json& parameters, std::string_view path) {
  Experiment changed = experiment;
  if (parameters.empty()) return changed;
  json& merged = changed.document["parameters"];
  if (!merged.is_object()) merged = json::object();
  merged.update(parameters);
  changed.parameters_path = path;  // the others have been read before
  return changed;
}

}  // namespace

Experiment Experiment::explored() const {
  return with_parameters(*this, explore.parameters, "/explore/parameters");
}

std::vector<Experiment> Experiment::attacked() const {
  Experiment judged = *this;
  if (!attack.properties.empty()) {
    judged.properties = attack.properties;
    judged.document["properties"] = attack.properties;
    judged.properties_path = "/attack/properties";
  }
  if (attack.parameters.empty()) return {judged};
  std::vector<Experiment> instances;
  for (const json& parameters : attack.parameters)
    instances.push_back(with_parameters(judged, parameters, "/attack/parameters"));
  return instances;
}

namespace {

void read_plain(const Place& root, Experiment& experiment) {
  root.only({"system", "parameters", "explore", "properties", "description", "$schema"});
  experiment.is_plain = true;
  experiment.protocol = root.require("system").text();
  if (const auto explore = root.find("explore")) {
    explore->only({"eventually_synchronous", "max_depth", "max_states"});
    experiment.explore = read_explore(*explore, experiment.n);
  }
}

// Which of n, t and the topology a study takes, and what must stand there, its entry knows (modules/study.hpp).
void read_study(const Place& root, Experiment& experiment) {
  root.only({"study", "n", "t", "parameters", "topology", "properties", "seed", "description", "$schema"});
  read_seed(root, experiment);
  experiment.is_study = true;
  experiment.protocol = root.require("study").text();
  if (const auto n = root.find("n")) experiment.n = whole32(*n, 1, kMostProcesses);
  if (const auto t = root.find("t")) experiment.t = whole32(*t, 0, kMostProcesses);
  if (const auto topology = root.find("topology"))
    experiment.network.topology =
        read_topology(*topology, experiment.n, experiment.file.parent_path(), experiment.seed.value_or(1));
}

void read_instance(const Place& root, Experiment& experiment) {
  root.only({"protocol",         "n",     "t",         "parameters",    "topology",  "network", "crypto",
             "faults",           "churn", "joins",     "explore",       "attack",    "verify",  "deploy",
             "properties",       "runs",  "max_ticks", "warm_up_ticks", "precision", "seed",    "description",
             "beyond_resilience", "$schema", "load", "processing", "uniform_channels", "until"});
  if (const auto until = root.find("until")) until->one_of({"fulfilled", "time"});
  read_seed(root, experiment);
  experiment.protocol = root.require("protocol").text();
  experiment.n = whole32(root.require("n"), 1, kMostProcesses);
  experiment.t = root.require("t").whole(0, std::max(kMostProcesses, total_weight(experiment)));
  if (const auto beyond = root.find("beyond_resilience")) experiment.beyond_resilience = beyond->flag();
  read_sections(root, experiment);
}

// Traces hold the document and are read in other folders: small graphs from files go with them.
void inline_graph(Experiment& experiment) {
  constexpr std::uint32_t kMostInlined = 64;
  const auto found = experiment.document.find("topology");
  if (experiment.n > kMostInlined || found == experiment.document.end() || !found->contains("file")) return;
  *found = topology_as_list(experiment);
}

}  // namespace

json topology_as_list(const Experiment& experiment) {
  json links = json::array();
  for (std::uint32_t from = 0; from < experiment.n; ++from) {
    const Neighbours to = experiment.network.topology.neighbours(ProcessId{from}, experiment.n);
    for (std::uint32_t index = 0; index < to.size(); ++index) links.push_back({from, to[index].value});
  }
  return {{"type", "list"}, {"links", std::move(links)}, {"directed", true}};
}

Experiment parse_experiment(json document, const std::filesystem::path& name) {
  Experiment experiment;
  experiment.file = name;
  experiment.document = std::move(document);
  const Place root = experiment.place();
  refuse_sweep(root);
  if (const auto description = root.find("description")) description->text();
  if (const auto schema = root.find("$schema")) schema->text();
  list_funded_channels(experiment.document, name);
  list_channels(experiment.document, name);
  list_stake(experiment.document, name);
  if (!root.has("n") && !root.has("system"))
    if (const auto n = size_from_files(root, name.parent_path())) experiment.document["n"] = *n;
  if (root.has("system")) {
    read_plain(root, experiment);
  } else if (root.has("study")) {
    read_study(root, experiment);
  } else {
    list_faults(experiment.document, name);
    read_instance(root, experiment);
  }
  read_runs(root, experiment);
  inline_graph(experiment);
  make_files_portable(experiment.document, experiment.network, name.parent_path());
  return experiment;
}

json read_document(std::string_view text, const std::filesystem::path& name, const std::vector<std::string>& settings) {
  std::optional<EndsAtOnce> reading;
  if (text.size() > std::size_t{1} << 20) reading.emplace();  // after a shorter one, the verb reports the stop itself
  json document = support::parse_json(support::normalize_text(std::string(text)), name.string());
  for (const std::string& setting : settings) apply_setting(document, setting);
  return document;
}

Experiment with_pins(Experiment experiment, const std::vector<std::string>& settings) {
  constexpr std::string_view kPrefix = "parameters/";
  std::vector<std::string> names;
  bool sets_overrides = false;
  for (const std::string& setting : settings) {
    const std::string path = path_of_setting(setting);
    sets_overrides |= path == "attack" || path.starts_with("attack/parameters");
    if (path == "n" || path == "t") names.push_back(path);
    if (path == "parameters" && experiment.document.contains(path))
      for (const auto& member : experiment.document[path].items()) names.push_back(member.key());
    if (path.starts_with(kPrefix))
      names.push_back(path.substr(0, path.find('/', kPrefix.size())).substr(kPrefix.size()));
  }
  AttackSection& attack = experiment.attack;
  attack.pin.insert(attack.pin.end(), names.begin(), names.end());
  if (sets_overrides || names.empty()) return experiment;
  for (json& overrides : attack.parameters)
    for (const std::string& name : names) overrides.erase(name);
  attack.parameters.erase(std::unique(attack.parameters.begin(), attack.parameters.end()), attack.parameters.end());
  return experiment;
}

Experiment parse_experiment_text(std::string_view text, const std::filesystem::path& name,
                                 const std::vector<std::string>& settings) {
  return with_pins(parse_experiment(read_document(text, name, settings), name), settings);
}

namespace {

// That of a trace, to be run again by other engines. Its models lie relative to a folder that the trace does not name.
Experiment experiment_of_trace(const std::filesystem::path& file, const std::vector<std::string>& settings) {
  json document = world::read_trace(file).experiment;
  if (document.is_object()) document.erase("verify");
  for (const std::string& setting : settings) apply_setting(document, setting);
  return with_pins(parse_experiment(std::move(document), file), settings);
}

}  // namespace

Experiment read_experiment(const std::filesystem::path& file, const std::vector<std::string>& settings) {
  if (file.string().ends_with(".trace.jsonl")) return experiment_of_trace(file, settings);
  return parse_experiment_text(support::read_file(file), file, settings);
}

void find_models(const Experiment& experiment) {
  const std::filesystem::path& file = experiment.file;
  for (std::size_t index = 0; index < experiment.verify.models.size(); ++index)
    if (!std::filesystem::exists(experiment.verify.models[index]))
      throw InputError(
          file.string(), fmt::format("/verify/models/{}", index),
          fmt::format("expected a model file; {} does not exist", experiment.verify.models[index].string()));
}

}  // namespace parley::experiment
