#include "verbs/sweep/quantas/quantas.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <set>

#include "modules/instance.hpp"
#include "modules/module.hpp"
#include "support/error.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/sweep/quantas/quantas_ledger.hpp"
#include "verbs/sweep/quantas/quantas_network.hpp"
#include "verbs/sweep/quantas/quantas_peers.hpp"
#include "verbs/sweep/quantas/quantas_run.hpp"
#include "verbs/sweep/quantas/quantas_varied.hpp"

namespace parley::verbs {

namespace {

using nlohmann::json;
using quantas::chance_or_none;
using quantas::kEndless;
using quantas::kMostPeers;
using quantas::lower;
using quantas::Notes;
using quantas::whole_or;

constexpr std::size_t kMaxQuantasExperiments = 100'000;

// Their peers keep one request under way, and make one of their own when none waits: a client without end.

void read_pbft(const Place& parameters, std::uint64_t peers, std::uint64_t slowest, json& document) {
  document["protocol"] = "pbft";
  document["t"] = (peers - 1) / 3;
  document["parameters"] = {{"clients", 1},
                            {"operations", kEndless},
                            {"calls", 1},
                            {"request_ticks", 10 * slowest},
                            {"retry_ticks", 20 * slowest},
                            {"status_ticks", 10 * slowest}};
  if (const auto delay = parameters.find("view_change_delay"))
    document["parameters"]["request_ticks"] = delay->whole(1, quantas::kMostTicks);
  if (const auto interval = parameters.find("checkpoint_interval"))
    document["parameters"]["checkpoint_interval"] = interval->whole(1, quantas::kMostTicks);
  const std::uint64_t liars = whole_or(parameters, "byzantine_count", 0, peers);
  for (std::uint64_t id = 0; id < liars; ++id)
    document["faults"]["byzantine"].push_back(
        {{"process", id}, {"strategies", {{{"type", "protocol"}, {"attack", "equivocating_primary"}}}}});
}

// Their pauses as crashes and restarts: the first `crash_count` peers are down from the start until the round of
// recovery, and each of the others that is up falls with these odds in each round, if it is told for how long.
void read_crashes(const Place& place, std::uint64_t peers, json& document) {
  const std::uint64_t count = std::min(whole_or(place, "crash_count", 0, kMostPeers), peers);
  const std::uint64_t recovery = whole_or(place, "crash_recovery_round", 0, quantas::kMostTicks);
  const std::uint64_t down_for = whole_or(place, "crash_recovery_delay", 0, quantas::kMostTicks);
  const double odds = chance_or_none(place, "crash_odds");
  for (std::uint64_t id = 0; id < count && recovery != 1; ++id) {  // back in round 1: never away
    json crash{{"process", id}, {"at_tick", std::uint64_t{1}}};
    if (recovery > 1) crash["restart_at_tick"] = recovery;
    document["faults"]["crashes"].push_back(std::move(crash));
  }
  if (odds <= 0 || down_for == 0 || count == peers) return;
  json others = json::array();
  for (std::uint64_t id = count; id < peers; ++id) others.push_back(id);
  document["churn"] = {{"processes", std::move(others)},
                       {"lifetime", {{"type", "exponential"}, {"mean", std::clamp(1 / odds, 1.0, 1e9)}}},
                       {"downtime", down_for},
                       {"from_tick", std::uint64_t{1}}};
}

// Their peer 0 leads from the first round on. Here it stands for election at once, and the rounds count from when the
// client has found it; faults are planned by rounds.
void begin_with_a_leader(std::uint64_t before, json& document) {
  document["parameters"]["first_stands"] = true;
  document["warm_up_ticks"] = before;
  document["max_ticks"] = document.at("max_ticks").get<std::uint64_t>() + before;
  if (document.contains("churn")) document["churn"]["from_tick"] = before + 1;
  if (!document.contains("faults")) return;
  for (json& crash : document.at("faults").at("crashes"))
    for (const char* tick : {"at_tick", "restart_at_tick"})
      if (crash.contains(tick)) crash[tick] = crash.at(tick).get<std::uint64_t>() + before;
}

void read_log(std::string_view protocol, const Place& parameters, std::uint64_t peers, std::uint64_t slowest,
              json& document) {
  const std::uint64_t spacing =
      std::max<std::uint64_t>(2, whole_or(parameters, "timeout_spacing", 100, quantas::kMostTicks));
  const std::uint64_t jitter = whole_or(parameters, "timeout_jitter", 5, quantas::kMostTicks);
  whole_or(parameters, "submit_rate", 20, quantas::kMostTicks);
  const std::uint64_t retry = std::max(8 * slowest, spacing / 4);
  document["protocol"] = protocol;
  document["t"] = (peers - 1) / 2;
  document["parameters"] = {{"clients", 1},
                            {"operations", kEndless},
                            {"calls", 1},
                            {"election_ticks_min", spacing},
                            {"election_ticks_max", spacing + std::max<std::uint64_t>(jitter, 1) - 1},
                            {"heartbeat_ticks", std::max<std::uint64_t>(1, spacing / 3)},
                            {"retry_ticks", retry}};
  read_crashes(parameters, peers, document);
  if (protocol == "raft") begin_with_a_leader(2 * retry + 8 * slowest, document);
}

// "RaftPeer" of an experiment that names it, or of "RaftPeer/RaftPeer.cpp" there or among the algorithms.
std::string peer_type(const Place& root, const Place& experiment, const Place& topology) {
  const auto name = [](const std::string& text) { return std::filesystem::path(text).stem().string(); };
  if (const auto type = topology.find("initialPeerType")) return name(type->text());
  if (const auto algorithm = experiment.find("algorithm")) return name(algorithm->text());
  const auto algorithms = root.find("algorithms");
  if (!algorithms || algorithms->elements().empty()) return topology.require("initialPeerType").text();
  return name(algorithms->elements().front().text());
}

Place type_place(const Place& experiment, const Place& topology) {
  if (const auto type = topology.find("initialPeerType")) return *type;
  if (const auto algorithm = experiment.find("algorithm")) return *algorithm;
  return topology;
}

// Their types of peers under one name each: "PBFTPeer" is "pbft" in older documents.
std::string without_peer(const std::string& type) {
  std::string name = lower(type);
  if (const std::size_t at = name.find("peer"); at != std::string::npos && at > 0) name.erase(at, 4);
  if (name.ends_with("concrete")) name.erase(name.rfind("concrete"));
  return name;
}

// A client's work without end is never all done, and what a test of some rounds does not show says nothing.
std::vector<std::string> safety_of(Experiment experiment) {
  const ProtocolEntry& protocol = find_protocol(experiment);
  protocol.validate(experiment);  // leaves the properties that this instance promises
  const ProtocolFacts& facts = modules::loaded_module(experiment.protocol).table->facts;
  std::vector<std::string> names;
  for (const PropertyInfo& property : protocol.properties.first(facts.first_invariant))
    if (property.kind == PropertyKind::kAlways && modules::is_wanted(experiment, property.name))
      names.emplace_back(property.name);
  return names;
}

// False for a type of peers that has no counterpart.
bool read_peers(const std::string& type, const Place& place, std::uint64_t peers, std::uint64_t slowest, Notes& notes,
                json& document) {
  const json empty = json::object();
  const auto given = place.find("parameters");
  const Place parameters = given ? *given : Place(empty, place.file(), place.path() + "/parameters");
  if (type == "pbft") {
    read_pbft(parameters, peers, slowest, document);
  } else if (type == "raft" || type == "paxos") {
    read_log(type == "raft" ? "raft" : "multi_paxos", parameters, peers, slowest, document);
  } else if (is_quantas_ledger(type)) {
    read_quantas_ledger(type, given ? &parameters : nullptr, peers, document);
  } else if (!read_link_or_overlay(type, place.require("topology"), parameters, peers, slowest, document)) {
    return false;
  }
  quantas::note_unread(type, parameters, notes);
  return true;
}

// As in QUANTAS's concrete mode, the links are the real ones.
void drop_link_model(const Place& place, std::uint64_t slowest, Notes& notes, json& document) {
  const json& network = document.at("network");
  if (slowest > 1 || network.at("loss") > 0 || network.at("duplication") > 0 || network.at("reordering") > 0)
    notes.emplace_back(place.path() + "/distribution", "applies to `simulate` only: `up` adds no delays or faults");
  document.erase("network");
}

json convert(const Place& root, const Place& place, bool concrete, Notes& notes, SweepPoint& point) {
  place.only({"algorithm", "id", "logFile", "seed", "threadCount", "distribution", "topology", "parameters", "tests",
              "rounds", "concrete", "logging", "logging_level"});
  const json empty = json::object();
  const Place topology = place.require("topology");
  const std::uint64_t peers = topology.require("initialPeers").whole(1, kMostPeers);
  if (const auto threads = place.find("threadCount"); threads && !threads->json().is_number())
    threads->fail("expected a number");  // any: --threads says how many
  const std::string named = peer_type(root, place, topology);
  const std::string type = without_peer(named);
  const bool is_overlay = is_quantas_overlay(type);
  const quantas::RunSettings run = quantas::read_run_settings(root, place, is_overlay, concrete, notes);
  const Place distribution = place.find("distribution").value_or(Place(empty, root.file()));
  const std::uint64_t slowest = quantas::delay_or(distribution, "maxDelay", 1);
  json document{{"n", peers}, {"runs", 1}, {"max_ticks", quantas::round_limit(run, slowest)}};
  if (const auto tests = place.find("tests")) document["runs"] = tests->whole(1, quantas::kMostTicks);
  if (const auto seed = place.find("seed")) document["seed"] = seed->whole(0);
  document["topology"] = quantas::read_quantas_topology(topology, peers, is_overlay, notes);
  document["network"] = quantas::read_distribution(distribution, notes);
  // TCP loses nothing, so a lookup that is sent again only adds to the load that delayed it.
  constexpr std::uint64_t kSocketDelay = 100;
  if (!read_peers(type, place, peers, concrete && is_overlay ? kSocketDelay : slowest, notes, document))
    type_place(place, topology)
        .fail(fmt::format("expected one of PBFTPeer, RaftPeer, PaxosPeer, BitcoinPeer, EthereumPeer, {}: there is no "
                          "counterpart of {} here yet",
                          kLinkAndOverlayPeers, named));
  if (run.lookups > 0) limit_lookups(run.lookups, run.rounds == 0 && (!concrete || run.milliseconds == 0), document);
  if (!concrete) return document;
  drop_link_model(place, slowest, notes, document);
  point.length = quantas::plan_deployment(run, document);
  point.log_level = run.log_level;
  return document;
}

std::string experiment_name(const Place& root, const Place& place, std::uint64_t number) {
  std::string name = root.has("id") ? root.require("id").text() : fmt::format("experiment {}", number);
  for (const char* member : {"logFile", "id"})
    if (const auto given = place.find(member)) name = given->text();
  return name;
}

// Where their experiment says what stands at `place` in ours; the experiment itself, where it says no such thing.
std::string their_place(std::string_view place) {
  constexpr std::pair<std::string_view, std::string_view> kPlaces[] = {
      {"/n", "/topology/initialPeers"}, {"/t", "/topology/initialPeers"},
      {"/topology", "/topology"},       {"/network", "/distribution"},
      {"/parameters", "/parameters"},   {"/faults", "/parameters"},
      {"/max_ticks", "/rounds"},        {"/runs", "/tests"}};
  const std::string_view section = place.substr(0, place.find('/', 1));
  for (const auto& [ours, theirs] : kPlaces)
    if (section == ours) return std::string(theirs);
  return "";
}

Experiment checked(json converted, const Place& place) {
  try {
    const Experiment experiment = experiment::parse_experiment(converted, place.file());
    if (!converted.contains("properties")) converted["properties"] = safety_of(experiment);
    Experiment asked = experiment::parse_experiment(std::move(converted), place.file());
    find_protocol(asked).validate(asked);
    asked.only_measures = true;
    return asked;
  } catch (const InputError& error) {
    throw InputError(place.file(), place.path() + their_place(error.place()), error.expectation());
  }
}

}  // namespace

std::vector<SweepPoint> read_quantas(const json& document, const std::filesystem::path& name, QuantasMode mode) {
  const Place root(document, name.string());
  root.only({"algorithms", "experiments", "id", "concrete", "logging", "logging_level"});
  if (const auto algorithms = root.find("algorithms"))
    for (const Place& algorithm : algorithms->elements()) algorithm.text();
  const std::vector<Place> experiments = root.require("experiments").elements();
  if (experiments.empty()) root.require("experiments").fail("expected at least one experiment");
  if (experiments.size() > kMaxQuantasExperiments)
    root.require("experiments").fail(fmt::format("expected at most {} experiments", kMaxQuantasExperiments));
  const bool has_ids = std::ranges::any_of(experiments, [](const Place& place) { return place.has("id"); });
  std::vector<SweepPoint> points;
  std::map<std::string, int> logs;  // several may go to one file there
  std::set<std::string> told;       // of each kind of place the first
  for (std::uint64_t number = 0; number < experiments.size(); ++number) {
    const Place& place = experiments[number];
    SweepPoint& point = points.emplace_back();
    Notes notes;
    point.experiment = checked(convert(root, place, mode == QuantasMode::kConcrete, notes, point), place);
    std::string label = experiment_name(root, place, number);
    if (const int times = ++logs[label]; times > 1) label += fmt::format(" ({})", times);
    point.at.emplace_back(has_ids ? kQuantasIdPath : kQuantasPath, std::move(label));
    for (const auto& [where, what] : notes)
      if (told.insert(where.starts_with(place.path()) ? where.substr(place.path().size()) : where).second)
        point.notes.push_back(fmt::format("{}: {}: {}", root.file(), where, what));
  }
  quantas::add_varied_parameters(document.at("experiments"), points);
  return points;
}

}  // namespace parley::verbs
