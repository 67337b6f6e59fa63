#include "experiment/quantas/quantas.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <map>
#include <set>

#include "cli/report/tables.hpp"
#include "cli/sweeps/run_sweep.hpp"
#include "experiment/document.hpp"
#include "experiment/engines/instance.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "experiment/quantas/quantas_ledger.hpp"
#include "experiment/quantas/quantas_peers.hpp"
#include "experiment/quantas/quantas_values.hpp"
#include "net/sim/options.hpp"
#include "protocols/core/random.hpp"
#include "support/error.hpp"

namespace parley::cli {

namespace {

using nlohmann::json;
using quantas::kEndless;
using quantas::kMostTicks;
using quantas::note_unread;
using quantas::Notes;
using quantas::whole_or;

constexpr std::uint64_t kMostPeers = 1'000'000;

std::string lower(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

double chance_or_none(const Place& place, std::string_view member) {
  const auto found = place.find(member);
  return found ? found->probability() : 0;
}

// A delay of 0 rounds is one of 1 there, too: what is sent in a round is received in a later one.
std::uint64_t delay_or(const Place& place, std::string_view member, std::uint64_t otherwise) {
  return std::max<std::uint64_t>(1, whole_or(place, member, otherwise, kMostTicks));
}

// Clamped from below too, which no distribution of ours is: drawn once a document.
json clamped_poisson(double mean, std::uint64_t least, std::uint64_t most) {
  constexpr int kSamples = 10'000;
  const sim::Latency poisson{sim::LatencyKind::kPoisson, mean, 0};
  Rng rng(0);
  json samples = json::array();
  for (int at = 0; at < kSamples; ++at) samples.push_back(std::clamp(poisson.sample(rng), least, most));
  return {{"type", "empirical"}, {"samples", std::move(samples)}};
}

json read_delays(const Place& place, json& network) {
  const std::uint64_t least = delay_or(place, "minDelay", 1);
  const std::uint64_t most = delay_or(place, "maxDelay", 1);
  const auto type = place.find("type");
  const std::string kind = type ? lower(type->text()) : "uniform";
  if (kind == "one") return {{"type", "constant"}, {"ticks", 1}};
  if (most < least)
    place.require("maxDelay").fail(fmt::format("expected at least minDelay = {}, found {}", least, most));
  if (kind == "uniform") return {{"type", "uniform"}, {"min", least}, {"max", most}};
  if (kind != "poisson") type->fail("expected one of uniform, poisson, one, found \"" + type->text() + "\"");
  const auto average = place.find("avgDelay");
  const double mean = average ? average->number(0, kMostTicks) : 1;
  if (least > 1) return clamped_poisson(mean, least, most);
  network["synchrony"] = {{"gst", 0}, {"delta", most}};  // their delays are clamped to maxDelay
  return {{"type", "poisson"}, {"mean", mean}};
}

// What a channel may take in a round, and hold; 0 is none at all there, and a negative size no bound.
json read_bounds(const Place& place, Notes& notes, json& network) {
  const auto is_below = [](const std::optional<Place>& limit, int bound) {
    return limit && limit->json().is_number_integer() && limit->json() < bound;
  };
  const auto cap = place.find("maxMsgsRec");
  const auto size = is_below(place.find("size"), 0) ? std::nullopt : place.find("size");
  for (const auto& limit : {cap, size}) {
    if (!is_below(limit, 1)) continue;
    network["loss"] = 1;
    notes.emplace_back(limit->path(), "lets no message through");
  }
  if (network["loss"] == 1) return {{"messages", 1}};
  json bounds{{"messages", cap ? cap->whole(1, kMostTicks) : 1}};  // their default
  if (size) bounds["queue"] = size->whole(1, kMostTicks);
  return bounds;
}

json read_distribution(const Place& place, Notes& notes) {
  place.only({"type", "minDelay", "maxDelay", "avgDelay", "dropProbability", "duplicateProbability",
              "reorderProbability", "maxMsgsRec", "size"});
  json network{{"scheduler", "events"}};
  network["latency"] = read_delays(place, network);
  network["loss"] = chance_or_none(place, "dropProbability");
  network["duplication"] = chance_or_none(place, "duplicateProbability");
  network["reordering"] = chance_or_none(place, "reorderProbability");
  network["receive_cap"] = read_bounds(place, notes, network);
  return network;
}

json read_user_list(const Place& place, std::uint64_t peers, Notes& notes) {
  json links = json::array();
  bool is_own = false;
  const Place list = place.require("list");
  if (!list.json().is_object()) list.fail("expected an object from a peer to a list of peers");
  for (const auto& [name, unused] : list.json().items()) {
    const Place targets = list.require(name);
    const bool digits = !name.empty() && name.size() < 8 && name.find_first_not_of("0123456789") == std::string::npos;
    if (!digits || std::stoull(name) >= peers)
      targets.fail(fmt::format("expected a peer below initialPeers = {}", peers));
    const std::uint64_t from = std::stoull(name);
    for (const Place& target : targets.elements()) {
      const std::uint64_t to = target.whole(0, peers - 1);
      if (to == from) is_own = true;
      if (to != from) links.push_back({from, to});
    }
  }
  if (is_own)
    notes.emplace_back(list.path(), "lists peers as their own neighbours, who have no link to themselves here");
  return {{"type", "list"}, {"links", std::move(links)}, {"directed", true}};
}

json read_quantas_topology(const Place& place, std::uint64_t peers, Notes& notes) {
  place.only({"type", "initialPeers", "totalPeers", "initialPeerType", "identifiers", "height", "width", "list",
              "maxMsgsRec"});
  const std::size_t type = place.require("type").one_of(
      {"complete", "star", "chain", "ring", "unidirectionalRing", "userList", "grid", "torus"});
  constexpr const char* kNames[] = {"complete", "star", "chain", "ring", "unidirectional_ring"};
  if (const auto identifiers = place.find("identifiers")) identifiers->text();
  whole_or(place, "totalPeers", 0, kMostPeers);
  if (type < 5) return {{"type", kNames[type]}};
  if (type == 5) return read_user_list(place, peers, notes);
  const std::uint64_t rows = place.require("height").whole(1, peers);
  const std::uint64_t columns = place.require("width").whole(1, peers);
  if (rows * columns != peers)
    place.require("width").fail(fmt::format("expected height times width to be initialPeers = {}", peers));
  return {{"type", type == 6 ? "grid" : "torus"}, {"rows", rows}, {"columns", columns}};
}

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
  const std::uint64_t liars = whole_or(parameters, "byzantine_count", 0, peers);
  for (std::uint64_t id = 0; id < liars; ++id)
    document["faults"]["byzantine"].push_back(
        {{"process", id}, {"strategies", {{{"type", "protocol"}, {"attack", "equivocating_primary"}}}}});
}

// Their pauses as crashes and restarts: the first `crash_count` peers are down from the start until the round of
// recovery, and each of the others that is up falls with these odds in each round, if it is told for how long.
void read_crashes(const Place& place, std::uint64_t peers, json& document) {
  const std::uint64_t count = std::min(whole_or(place, "crash_count", 0, kMostPeers), peers);
  const std::uint64_t recovery = whole_or(place, "crash_recovery_round", 0, kMostTicks);
  const std::uint64_t down_for = whole_or(place, "crash_recovery_delay", 0, kMostTicks);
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
  const std::uint64_t spacing = std::max<std::uint64_t>(2, whole_or(parameters, "timeout_spacing", 100, kMostTicks));
  const std::uint64_t jitter = whole_or(parameters, "timeout_jitter", 5, kMostTicks);
  whole_or(parameters, "submit_rate", 20, kMostTicks);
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
  return name;
}

// A client's work without end is never all done, and what a test of some rounds does not show says nothing.
std::vector<std::string> safety_of(Experiment experiment) {
  const ProtocolEntry& protocol = find_protocol(experiment);
  protocol.validate(experiment);  // leaves the properties that this instance promises
  std::vector<std::string> names;
  for (const PropertyInfo& property : protocol.properties)
    if (property.kind == PropertyKind::kAlways && is_wanted(experiment, property.name))
      names.emplace_back(property.name);
  return names;
}

json convert(const Place& root, const Place& place, Notes& notes) {
  place.only({"algorithm", "logFile", "threadCount", "distribution", "topology", "parameters", "tests", "rounds"});
  static const json kEmpty = json::object();
  const Place topology = place.require("topology");
  const std::uint64_t peers = topology.require("initialPeers").whole(1, kMostPeers);
  if (const auto threads = place.find("threadCount"); threads && !threads->json().is_number())
    threads->fail("expected a number");  // any: --threads says how many
  if (const auto log = place.find("logFile")) log->text();
  json document{{"n", peers}, {"runs", 1}};
  document["max_ticks"] = place.require("rounds").whole(1, kMostTicks);
  if (const auto tests = place.find("tests")) document["runs"] = tests->whole(1, kMostTicks);
  document["topology"] = read_quantas_topology(topology, peers, notes);
  const auto distribution = place.find("distribution");
  document["network"] = read_distribution(distribution ? *distribution : Place(kEmpty, root.file()), notes);
  const auto given = place.find("parameters");
  const Place parameters = given ? *given : Place(kEmpty, root.file(), place.path() + "/parameters");
  const std::uint64_t slowest = distribution ? delay_or(*distribution, "maxDelay", 1) : 1;
  const std::string named = peer_type(root, place, topology);
  const std::string type = without_peer(named);
  if (type == "pbft") {
    read_pbft(parameters, peers, slowest, document);
  } else if (type == "raft" || type == "paxos") {
    read_log(type == "raft" ? "raft" : "multi_paxos", parameters, peers, slowest, document);
  } else if (is_quantas_ledger(type)) {
    read_quantas_ledger(type, given ? &parameters : nullptr, peers, document);
  } else if (!read_link_or_overlay(type, topology, parameters, peers, slowest, document)) {
    type_place(place, topology)
        .fail(fmt::format("expected one of PBFTPeer, RaftPeer, PaxosPeer, BitcoinPeer, EthereumPeer, {}: there is no "
                          "counterpart of {} "
                          "here yet",
                          kLinkAndOverlayPeers, named));
  }
  note_unread(type, parameters, notes);
  return document;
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
    const Experiment experiment = parse_experiment(converted, place.file());
    if (!converted.contains("properties")) converted["properties"] = safety_of(experiment);
    Experiment asked = parse_experiment(std::move(converted), place.file());
    find_protocol(asked).validate(asked);
    return asked;
  } catch (const InputError& error) {
    throw InputError(place.file(), place.path() + their_place(error.place()), error.expectation());
  }
}

json quantas_metrics(std::string_view protocol, const json& metrics) {
  if (metrics.value("runs", 0.0) == 0) return json::object();  // stopped before
  if (json ledger = quantas_ledger_metrics(metrics); !ledger.is_null()) return ledger;
  const double operations = metrics.value("operations", 0.0);
  json theirs{{"latency", metrics.value("latency", 0.0)},
              {"throughput", operations / std::max(1.0, metrics.value("runs", 1.0))}};
  if (const auto leaders = metrics.find("leaders"); leaders != metrics.end())
    theirs["leaderChanges"] = std::max(0.0, leaders->get<double>() - 1);
  // What no client has asked for: there of the requests, here the part of the tests in which any such was applied.
  if (protocol == "pbft") theirs["faultyConfirmed"] = metrics.value("broken_integrity", 0.0);
  add_link_or_overlay_metrics(metrics, theirs);
  return theirs;
}

// Experiments with different types of peers have different metrics.
StudyTable quantas_table(const json& points) {
  const std::vector<std::string> names = names_in(points, "quantas");
  StudyTable table{"sweep", "Metrics of QUANTAS", {std::string(kQuantasPath)}};
  table.columns.insert(table.columns.end(), names.begin(), names.end());
  for (const json& point : points) {
    const json& log = point.at("at").front().at("value");
    std::vector<StudyCell>& row = table.rows.emplace_back();
    row.emplace_back(log.get<std::string>());
    for (const std::string& name : names) {
      const auto found = point.at("quantas").find(name);
      row.push_back(found == point.at("quantas").end() ? StudyCell() : StudyCell(found->get<double>()));
    }
  }
  return table;
}

}  // namespace

bool is_quantas(const json& document) {
  return document.is_object() && document.contains("experiments") && !document.contains("protocol") &&
         !document.contains("system");
}

std::vector<SweepPoint> read_quantas(const json& document, const std::filesystem::path& name) {
  const Place root(document, name.string());
  root.only({"algorithms", "experiments"});
  if (const auto algorithms = root.find("algorithms"))
    for (const Place& algorithm : algorithms->elements()) algorithm.text();
  const std::vector<Place> experiments = root.require("experiments").elements();
  if (experiments.empty()) root.require("experiments").fail("expected at least one experiment");
  std::vector<SweepPoint> points;
  std::map<std::string, int> logs;  // several may go to one file there
  std::set<std::string> told;       // of each kind of place the first
  for (std::uint64_t number = 0; number < experiments.size(); ++number) {
    const Place& place = experiments[number];
    SweepPoint& point = points.emplace_back();
    Notes notes;
    point.experiment = checked(convert(root, place, notes), place);
    const auto log = place.find("logFile");
    std::string label = log ? log->text() : fmt::format("experiment {}", number);
    if (const int times = ++logs[label]; times > 1) label += fmt::format(" ({})", times);
    point.at.emplace_back(kQuantasPath, std::move(label));
    for (const auto& [where, what] : notes)
      if (told.insert(where.substr(place.path().size())).second)
        point.notes.push_back(fmt::format("{}: {}: {}", root.file(), where, what));
  }
  return points;
}

void add_quantas_metrics(const std::vector<SweepPoint>& points, VerbResult& result) {
  for (std::size_t index = 0; index < points.size(); ++index) {
    json& point = result.points.at(index);
    point["quantas"] = quantas_metrics(points[index].experiment.protocol, point.at("metrics"));
  }
  const StudyTable table = quantas_table(result.points);
  for (std::string& line : to_table_lines(table)) result.lines.push_back(std::move(line));
  result.lines.emplace_back();
  result.tables.push_back(to_json(table));
}

}  // namespace parley::cli
