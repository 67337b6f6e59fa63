#include "experiment/quantas/quantas_peers.hpp"

#include <algorithm>
#include <bit>
#include <fmt/format.h>

#include "experiment/quantas/quantas_values.hpp"

namespace parley::cli {

namespace {

using nlohmann::json;
using quantas::kEndless;
using quantas::kMostTicks;

void need_two(const Place& topology, std::uint64_t peers) {
  if (peers != 2)
    topology.require("initialPeers").fail(fmt::format("expected 2, a sender and a receiver, found {}", peers));
}

// Theirs sends again when more than timeOutRate rounds have gone by; without it, never.
void read_link(std::string_view protocol, const Place& parameters, std::uint64_t otherwise, json& document) {
  const std::uint64_t rounds = quantas::whole_or(parameters, "timeOutRate", otherwise, kMostTicks);
  document["protocol"] = protocol;
  document["t"] = 0;
  document["parameters"] = {{"messages", kEndless}, {"resend_ticks", rounds + 1}};
}

// Rounds until a lookup through log2 n others is answered, as periods of n rounds.
std::uint64_t periods_of_a_lookup(std::uint64_t peers, std::uint64_t slowest) {
  return (std::bit_width(peers) + std::uint64_t{1}) * slowest / peers + 1;
}

// Overlays choose their own links, among all peers. One lookup a round, of any peer: each of n peers makes one in n
// rounds. Tables are perfect from the start and stay.
json lookups(std::uint64_t peers) {
  return {{"tables", "perfect"}, {"lookups", kEndless}, {"lookup_ticks", peers}};
}

void read_overlay(std::string_view protocol, json own, json& document) {
  document["topology"] = {{"type", "complete"}};
  document["protocol"] = protocol;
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

bool read_link_or_overlay(std::string_view type, const Place& topology, const Place& parameters, std::uint64_t peers,
                          std::uint64_t slowest, json& document) {
  if (type == "altbit") {
    need_two(topology, peers);
    read_link("alternating_bit", parameters, document.at("max_ticks").get<std::uint64_t>(), document);
  } else if (type == "stabledatalink") {
    need_two(topology, peers);
    read_link("stable_data_link", parameters, 4, document);
    document["parameters"]["arbitrary"] = false;
  } else if (type == "kademlia") {
    json own = lookups(peers);
    own["answer_ticks"] = 4 * slowest;
    read_overlay("kademlia", std::move(own), document);
  } else if (type == "linearchord") {
    json own = lookups(peers);
    own["placement"] = "even";
    own["stabilise_ticks"] = 0;
    own["independent"] = true;  // theirs are sent once, and nobody waits for them
    own["patience"] = periods_of_a_lookup(peers, slowest);
    read_overlay("chord", std::move(own), document);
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

}  // namespace parley::cli
