#include "verbs/sweep/quantas/quantas_peers.hpp"

#include <algorithm>
#include <bit>
#include <fmt/format.h>

#include "verbs/sweep/quantas/quantas_churn.hpp"
#include "verbs/sweep/quantas/quantas_values.hpp"

namespace parley::verbs {

namespace {

using nlohmann::json;
using quantas::kEndless;

void need_two(const Place& topology, std::uint64_t peers) {
  if (peers != 2)
    topology.require("initialPeers").fail(fmt::format("expected 2, a sender and a receiver, found {}", peers));
}

// Theirs sends again when more than timeOutRate rounds have gone by; without it, never.
void read_link(std::string_view protocol, const Place& parameters, std::uint64_t otherwise, json& document) {
  const std::uint64_t rounds = quantas::whole_or(parameters, "timeOutRate", otherwise, quantas::kMostTicks);
  document["protocol"] = protocol;
  document["t"] = 0;
  document["parameters"] = {{"messages", kEndless}, {"resend_ticks", rounds + 1}};
}

// Rounds between a peer's lookups. QUANTAS of 2025 starts one lookup per round in the whole network. That of 2026
// starts one per round at each peer; its documents use ChordPeer or the parameters below.
std::uint64_t lookup_period(std::string_view type, const Place& parameters, std::uint64_t peers) {
  const auto size = parameters.find("initialPeers");
  if (size && size->whole(1) != peers)
    size->fail(fmt::format("expected {}, as in topology/initialPeers, found {}", peers, size->whole(1)));
  return type == "chord" || size || parameters.has("stopAfterSatisfiedRequests") ? 1 : peers;
}

// Overlays choose their own links, among all peers. Tables are perfect from the start and stay.
void read_overlay(std::string_view type, const Place& parameters, std::uint64_t peers, std::uint64_t slowest,
                  json& document) {
  const std::uint64_t period = lookup_period(type, parameters, peers);
  const std::uint64_t delay = period == 1 ? 4 * slowest : slowest;  // under load, messages queue on the links
  json own{{"tables", "perfect"}, {"lookups", kEndless}, {"lookup_ticks", period}};
  if (type == "kademlia") {
    own["answer_ticks"] = 4 * delay;
  } else {
    own["placement"] = "even";
    own["stabilise_ticks"] = 0;
    own["independent"] = true;  // theirs are sent once, and nobody waits for them
    const auto hops = static_cast<std::uint64_t>(std::bit_width(peers));
    own["patience"] = (hops + 1) * delay / period + 1;  // log2 n hops and the answer
  }
  document["topology"] = {{"type", "complete"}};
  document["protocol"] = type == "kademlia" ? "kademlia" : "chord";
  document["t"] = 0;
  document["parameters"] = std::move(own);
}

// Theirs greet all neighbours in every round, those of the second type five times. Nobody leaves before the test ends.
// Their parameters are any values, which they log.
void read_greetings(std::uint32_t copies, const Place& parameters, json& document) {
  if (const auto change = parameters.find("changePeerType")) change->flag();
  document["max_ticks"] = std::max<std::uint64_t>(1, document.at("max_ticks").get<std::uint64_t>() - 1);  // from 0 on
  document["protocol"] = "heartbeat";
  document["t"] = 0;
  document["parameters"] = {{"periods", kEndless}, {"period_ticks", 1}, {"copies", copies}, {"patience", kEndless}};
}

}  // namespace

bool is_quantas_overlay(std::string_view type) {
  return type == "kademlia" || type == "chord" || type == "linearchord";
}

void limit_lookups(std::uint64_t count, bool must_finish, json& document) {
  const bool is_chord = document.at("protocol") == "chord";
  document["parameters"]["lookups"] = count;
  if (is_chord) document["parameters"].update({{"independent", false}, {"tries", kEndless}});  // until satisfied
  if (!must_finish) return;
  document["properties"] = is_chord ? json::array({"owner", "ring", "stable"}) : json::array({"owner"});
  document["properties"].push_back("answers");
}

bool read_link_or_overlay(std::string_view type, const Place& topology, const Place& parameters, std::uint64_t peers,
                          std::uint64_t slowest, json& document) {
  if (type == "altbit") {
    need_two(topology, peers);
    read_link("alternating_bit", parameters, document.at("max_ticks").get<std::uint64_t>(), document);
  } else if (type == "stabledatalink") {
    need_two(topology, peers);
    read_link("stable_data_link", parameters, 4, document);
    document["parameters"]["arbitrary"] = false;
  } else if (is_quantas_overlay(type)) {
    read_overlay(type, parameters, peers, slowest, document);
  } else if (type == "churnexample") {
    read_greetings(1, parameters, document);
    quantas::read_membership(parameters, peers, document);
  } else if (type == "example" || type == "example2") {
    read_greetings(type == "example" ? 1 : 5, parameters, document);
  } else {
    return false;
  }
  return true;
}

void add_link_or_overlay_metrics(const json& metrics, json& quantas) {
  const double runs = std::max(1.0, metrics.value("runs", 1.0));
  if (metrics.contains("confirmed")) {
    const double sent = metrics.value("sent", 0.0);
    const double confirmed = metrics.value("confirmed", 0.0);
    quantas["messages"] = sent / runs;
    quantas["throughput"] = confirmed;
    quantas["utility"] = sent > 0 ? 100 * confirmed * runs / sent : 0;
  } else if (metrics.contains("mistakes")) {
    quantas = {{"finalMessageCount", (metrics.value("sent", 0.0) - metrics.value("unlinked", 0.0)) / runs}};
  } else if (metrics.contains("satisfied")) {
    quantas.erase("throughput");
    quantas["hops"] = metrics.value("hops", 0.0);
    quantas["satisfied"] = metrics.value("satisfied", 0.0);
  }
}

}  // namespace parley::verbs
