#include "verbs/sweep/quantas/quantas_network.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>

#include "net/sim/options.hpp"
#include "protocols/core/random.hpp"

namespace parley::verbs::quantas {

using nlohmann::json;

namespace {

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
  if (is_own) notes.emplace_back(list.path(), "lists peers as their own neighbours; these links are ignored");
  return {{"type", "list"}, {"links", std::move(links)}, {"directed", true}};
}

// Chord links peer i to i + 2^k around the ring; Kademlia links peers whose numbers differ in one bit.
json overlay_graph(bool is_chord, std::uint64_t peers) {
  json links = json::array();
  for (std::uint64_t from = 0; from < peers; ++from)
    for (std::uint64_t step = 1; step < peers; step *= 2)
      if (const std::uint64_t to = is_chord ? (from + step) % peers : from ^ step; to < peers)
        links.push_back({from, to});
  return {{"type", "list"}, {"links", std::move(links)}, {"directed", true}};
}

}  // namespace

// A delay of 0 rounds is one of 1 there, too: what is sent in a round is received in a later one.
std::uint64_t delay_or(const Place& place, std::string_view member, std::uint64_t otherwise) {
  return std::max<std::uint64_t>(1, whole_or(place, member, otherwise, kMostTicks));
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

json read_quantas_topology(const Place& place, std::uint64_t peers, bool is_overlay, Notes& notes) {
  place.only({"type", "initialPeers", "totalPeers", "initialPeerType", "identifiers", "height", "width", "list",
              "maxMsgsRec"});
  const std::size_t type = place.require("type").one_of(
      {"complete", "star", "chain", "ring", "unidirectionalRing", "userList", "grid", "torus", "chord", "kademlia"});
  constexpr std::array kNames{"complete", "star", "chain", "ring", "unidirectional_ring"};
  if (const auto identifiers = place.find("identifiers")) identifiers->text();
  whole_or(place, "totalPeers", 0, kMostPeers);
  if (type < 5) return {{"type", kNames.at(type)}};
  if (type == 5) return read_user_list(place, peers, notes);
  constexpr std::uint64_t kMaxListedPeers = 16'384;
  if (type >= 8 && is_overlay) return {{"type", "complete"}};
  if (type >= 8) return overlay_graph(type == 8, place.require("initialPeers").whole(1, kMaxListedPeers));
  const std::uint64_t rows = place.require("height").whole(1, peers);
  const std::uint64_t columns = place.require("width").whole(1, peers);
  if (rows * columns != peers)
    place.require("width").fail(fmt::format("expected height times width to be initialPeers = {}", peers));
  return {{"type", type == 6 ? "grid" : "torus"}, {"rows", rows}, {"columns", columns}};
}

}  // namespace parley::verbs::quantas
