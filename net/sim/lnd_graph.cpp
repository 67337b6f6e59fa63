// The Lightning channel graph as lnd describes it.
#include <charconv>
#include <unordered_set>

#include "net/sim/declared_graph.hpp"
#include "support/json_text.hpp"
#include "support/place.hpp"

namespace parley::sim {
namespace {

// lncli writes Protobuf's field names; gRPC clients write them in camel case.
std::string_view public_key(const support::Place& object, std::string_view name, std::string_view camel_name) {
  const support::Place key = object.require(object.has(camel_name) ? camel_name : name);
  if (key.text().empty()) key.fail("expected a public key, found an empty string");
  return key.json().get_ref<const std::string&>();
}

// Protobuf's JSON writes 64-bit integers as strings.
std::uint64_t channel_capacity(const support::Place& channel) {
  const support::Place capacity = channel.require("capacity");
  if (!capacity.json().is_string()) return capacity.whole(0);
  const std::string digits = capacity.text();
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc() || end != digits.data() + digits.size())
    capacity.fail("expected a whole number of satoshis, found \"" + digits + '"');
  return value;
}

// A null policy means that no channel_update is known, without which nobody can route that way (BOLT 7).
bool is_end_disabled(const support::Place& channel, std::string_view name, std::string_view camel_name) {
  const auto policy = channel.find(channel.has(camel_name) ? camel_name : name);
  if (!policy) return false;
  return policy->json().is_null() || (policy->has("disabled") && policy->require("disabled").flag());
}

GraphFile read_lnd(std::string_view text, std::string_view file, bool with_capacities) {
  const nlohmann::json document = support::parse_json(text, file);
  const support::Place root(document, std::string(file));
  DeclaredGraph declared;
  std::unordered_set<std::string_view> known;
  for (const support::Place& node : root.require("nodes").elements()) {
    declared.nodes.push_back({public_key(node, "pub_key", "pubKey"), declared.nodes.size()});
    known.insert(declared.nodes.back().id);
  }
  const std::size_t listed = declared.nodes.size();
  std::vector<std::uint64_t> capacities;
  std::vector<std::pair<bool, bool>> disabled;
  for (const support::Place& channel : root.require("edges").elements()) {
    const DeclaredGraph::Link link{public_key(channel, "node1_pub", "node1Pub"),
                                   public_key(channel, "node2_pub", "node2Pub")};
    declared.links.push_back(link);
    if (with_capacities) {
      capacities.push_back(channel_capacity(channel));
      disabled.emplace_back(is_end_disabled(channel, "node1_policy", "node1Policy"),
                            is_end_disabled(channel, "node2_policy", "node2Policy"));
    }
    for (const std::string_view end : {link.source, link.target})
      if (known.insert(end).second) declared.nodes.push_back({end});
  }
  GraphFile graph = number_nodes(declared, file, [](std::size_t index) { return "/nodes/" + std::to_string(index); });
  if (graph.nodes > listed)
    graph.warnings.push_back("added channel ends that /nodes does not list: " + std::to_string(graph.nodes - listed));
  graph.capacities = std::move(capacities);
  graph.disabled = std::move(disabled);
  return graph;
}

}  // namespace

GraphFile parse_lnd_graph(std::string_view text, std::string_view file) {
  return read_lnd(text, file, false);
}

GraphFile parse_lnd_channels(std::string_view text, std::string_view file) {
  return read_lnd(text, file, true);
}

}  // namespace parley::sim
