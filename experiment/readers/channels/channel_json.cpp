#include <charconv>
#include <cmath>
#include <fmt/format.h>
#include <unordered_map>

#include "experiment/document.hpp"
#include "experiment/readers/channels/channel_file.hpp"
#include "net/sim/gml.hpp"
#include "support/json_text.hpp"

namespace parley::experiment {
namespace {

// A program's names for channels::kTermFields; empty for those that it does not write.
using TermNames = std::array<std::string_view, channels::kTermFields.size()>;
constexpr TermNames kLndTerms{"fee_base_msat", "fee_rate_milli_msat", "time_lock_delta", "min_htlc", "max_htlc_msat"};
constexpr TermNames kClnTerms{"base_fee_millisatoshi", "fee_per_millionth", "delay", "htlc_minimum_msat",
                              "htlc_maximum_msat"};
constexpr TermNames kSimlnTerms{"base_fee",           "fee_rate_prop",  "cltv_expiry_delta", "min_htlc_size_msat",
                                "max_htlc_size_msat", "max_htlc_count", "max_in_flight_msat"};

constexpr TermNames kGossipTerms{"fee_base_msat", "fee_proportional_millionths", "cltv_expiry_delta",
                                 "htlc_minimum_msat", "htlc_maximum_msat"};

// gRPC clients write the names in camel case, and lnresearch's snapshots misspell one.
std::string spelling_in(const Place& object, std::string_view name) {
  if (name == "htlc_minimum_msat" && object.has("htlc_minimim_msat")) return "htlc_minimim_msat";
  std::string camel;
  for (std::size_t at = 0; at < name.size(); ++at)
    camel += name[at] == '_' && name[at + 1] >= 'a' ? static_cast<char>(name[++at] - 'a' + 'A') : name[at];
  return object.has(camel) ? camel : std::string(name);
}

// Protobuf writes large integers as strings, and older Core Lightning appends "msat".
std::uint64_t channel_number(const Place& place, std::uint64_t most) {
  if (place.json().is_number_float())
    if (const auto exact = exact_whole(place.json().get<double>(), most)) return *exact;
  if (!place.json().is_string()) return place.whole(0, most);
  const std::string text = place.text();
  const bool has_unit = text.ends_with("msat") && place.path().ends_with("_msat");
  const char* const last = text.data() + text.size() - (has_unit ? 4 : 0);
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), last, value);
  if (error != std::errc() || end != last || value > most)
    place.fail(fmt::format("expected a whole number from 0 to {}, found {}", most, support::write_json(text)));
  return value;
}

channels::Msat satoshis_at(const Place& place) {
  return 1000 * channel_number(place, channels::kMostMsat / 1000);
}

// The first `required` fields must be there.
channels::Terms published_terms(const Place& policy, const TermNames& names, std::size_t required) {
  channels::Terms terms{0, 0, 0};  // Protobuf may leave zeros out
  for (std::size_t at = 0; at < names.size() && !names[at].empty(); ++at) {
    const std::string name = spelling_in(policy, names[at]);
    if (at >= required && !policy.has(name)) continue;
    const channels::TermField& field = channels::kTermFields[at];
    // A limit beyond every capacity means the same as the largest one.
    const std::uint64_t most = field.most == channels::kMostMsat ? UINT64_MAX : field.most;
    terms.*field.member = std::min(channel_number(policy.require(name), most), field.most);
  }
  return terms;
}

class ChannelJsonReader {
 public:
  ChannelFile read(const Place& root) {
    if (root.has("sim_network")) {
      for (const Place& channel : root.require("sim_network").elements()) read_simln(channel);
    } else if (root.has("adjacency")) {
      for (const Place& node : root.require("nodes").elements()) read_node(node, "id");
      for (const Place& leaving : root.require("adjacency").elements())
        for (const Place& direction : leaving.elements()) read_gossip(direction);
    } else if (root.has("edges")) {
      for (const Place& node : root.require("nodes").elements()) read_node(node, "pub_key");
      for (const Place& channel : root.require("edges").elements()) read_lnd(channel);
    } else if (root.has("channels")) {
      for (const Place& direction : root.require("channels").elements()) read_cln(direction);
    } else {
      root.fail(
          "expected the member edges (lnd), channels (Core Lightning), adjacency (lnresearch) or sim_network (SimLN)");
    }
    if (root.has("activity") || root.has("exclude"))
      graph_.warnings.emplace_back("activity and exclude are ignored; set the parameter schedule or payments");
    return finish(root);
  }

  // Each record becomes an object that is named after its line, for errors. networkx calls a node's key its label.
  ChannelFile read(const sim::GmlRecords& records, std::string_view text, const std::string& file) {
    std::size_t line = 1;
    std::size_t counted = 0;
    nlohmann::json document;
    const auto place_of = [&](const sim::GmlRecord& record) {
      if (record.offset < counted) line = 1, counted = 0;
      line += static_cast<std::size_t>(std::ranges::count(text.substr(counted, record.offset - counted), '\n'));
      counted = record.offset;
      const std::string name = fmt::format("line {}", line);
      document = {{name, nlohmann::json::object()}};
      for (const auto& [key, value] : record.members) document[name][std::string(key)] = std::string(value);
      return Place(document, file).require(name);
    };
    std::unordered_map<std::string, std::uint32_t> numbers;
    for (const sim::GmlRecord& record : records.nodes) {
      const Place node = place_of(record);
      numbers[node.require("id").text()] = read_node(node, "label");
    }
    for (const sim::GmlRecord& record : records.edges) {
      const Place edge = place_of(record);
      read_gossip(edge, {numbers[edge.require("source").text()], numbers[edge.require("target").text()]});
    }
    return finish(Place(document, file));
  }

 private:
  ChannelFile finish(const Place& root) {
    if (graph_.channels.empty()) root.fail("expected at least one channel");
    if (inbound_fees_ > 0) graph_.warnings.push_back(fmt::format("{} inbound fees are ignored", inbound_fees_));
    if (is_gossip_) graph_.warnings.emplace_back("gossip has no capacities, so the larger htlc_maximum_msat stands in");
    return std::move(graph_);
  }

  void read_gossip(const Place& direction) {
    read_gossip(direction, {read_node(direction, "source"), read_node(direction, "destination")});
  }

  // Its `scid` is the channel's, a slash and the direction.
  void read_gossip(const Place& direction, std::array<std::uint32_t, 2> nodes) {
    is_gossip_ = true;
    if (nodes[0] == nodes[1]) direction.fail("expected a channel between two different nodes");
    const channels::Terms terms = published_terms(direction, kGossipTerms, 3);
    const Place id = direction.require("scid");
    const auto [entry, is_new] = ids_.try_emplace(id.text().substr(0, id.text().find('/')), graph_.channels.size());
    if (is_new) {
      graph_.channels.push_back({{{nodes[0], 0, terms}, {nodes[1], 0}}});
      graph_.channels.back()[1].terms.slots = 0;
    }
    channels::ChannelEnds& ends = graph_.channels[entry->second];
    if (!is_new && (ends[1].terms.slots > 0 || ends[0].node != nodes[1] || ends[1].node != nodes[0]))
      id.fail("expected each direction of a channel once, with the same two nodes");
    if (!is_new) ends[1].terms = terms;
    const channels::Msat capacity =
        std::max(capacity_of(ends), direction.has("htlc_maximum_msat") ? terms.max_htlc : 0);
    ends[1].balance = capacity / 2;
    ends[0].balance = capacity - capacity / 2;
  }

  std::uint32_t read_node(const Place& object, std::string_view member) {
    const Place key = object.require(spelling_in(object, member));
    if (key.text().empty()) key.fail("expected a public key, found an empty string");
    const auto [entry, is_new] = nodes_.try_emplace(key.text(), nodes_.size());
    if (nodes_.size() > channels::kMostNodes) key.fail("expected at most a million nodes");
    if (is_new) graph_.nodes.push_back({key.text()});
    if (const auto alias = object.find("alias"); alias && alias->json().is_string())
      graph_.nodes[entry->second].alias = alias->text();
    return entry->second;
  }

  channels::ChannelEnds& open(const Place& channel, std::string_view id, std::array<std::uint32_t, 2> nodes,
                              channels::Msat capacity) {
    if (nodes[0] == nodes[1]) channel.fail("expected a channel between two different nodes");
    const auto name = channel.find(spelling_in(channel, id));
    if (name && !ids_.try_emplace(name->json().dump(), graph_.channels.size()).second)
      name->fail("expected each channel once");
    return graph_.channels.emplace_back(
        channels::ChannelEnds{{{nodes[0], capacity - capacity / 2}, {nodes[1], capacity / 2}}});
  }

  void read_simln(const Place& channel) {
    const std::array sides{channel.require("node_1"), channel.require("node_2")};
    channels::ChannelEnds& ends = open(channel, "scid", {read_node(sides[0], "pubkey"), read_node(sides[1], "pubkey")},
                                       channel_number(channel.require("capacity_msat"), channels::kMostMsat));
    for (std::size_t side = 0; side < 2; ++side)
      ends[side].terms = published_terms(sides[side], kSimlnTerms, kSimlnTerms.size());
  }

  // Nobody can route in a direction that has no channel_update.
  void read_lnd(const Place& channel) {
    channels::ChannelEnds& ends =
        open(channel, "channel_id", {read_node(channel, "node1_pub"), read_node(channel, "node2_pub")},
             satoshis_at(channel.require("capacity")));
    for (std::size_t side = 0; side < 2; ++side) {
      channels::Terms& terms = ends[side].terms;
      const auto policy = channel.find(spelling_in(channel, side == 0 ? "node1_policy" : "node2_policy"));
      terms.slots = 0;
      if (!policy || policy->json().is_null()) continue;
      terms = published_terms(*policy, kLndTerms, 0);
      if (terms.max_htlc == 0) terms.max_htlc = channels::kMostMsat;  // the update has no maximum
      if (policy->has("disabled") && policy->require("disabled").flag()) terms.slots = 0;
      const auto is_set = [&](std::string_view name) {
        return policy->json().value(spelling_in(*policy, name), nlohmann::json(0)) != 0;
      };
      if (is_set("inbound_fee_base_msat") || is_set("inbound_fee_rate_milli_msat")) ++inbound_fees_;
    }
  }

  void read_cln(const Place& direction) {
    const std::array nodes{read_node(direction, "source"), read_node(direction, "destination")};
    const channels::Msat capacity = direction.has("satoshis")
                                        ? satoshis_at(direction.require("satoshis"))
                                        : channel_number(direction.require("amount_msat"), channels::kMostMsat);
    channels::Terms terms = published_terms(direction, kClnTerms, 3);
    if (!direction.require("active").flag()) terms.slots = 0;
    const Place id = direction.require("short_channel_id");
    const auto known = ids_.find(id.json().dump());
    if (known == ids_.end()) {
      channels::ChannelEnds& ends = open(direction, "short_channel_id", nodes, capacity);
      ends[0].terms = terms;
      ends[1].terms.slots = 0;
      has_both_directions_.push_back(false);
      return;
    }
    channels::ChannelEnds& ends = graph_.channels[known->second];
    if (has_both_directions_[known->second] || ends[0].node != nodes[1] || ends[1].node != nodes[0] ||
        capacity_of(ends) != capacity)
      id.fail("expected each direction of a channel once, with the same two nodes and capacity");
    has_both_directions_[known->second] = true;
    ends[1].terms = terms;
  }

  ChannelFile graph_;
  std::unordered_map<std::string, std::uint32_t> nodes_;
  std::unordered_map<std::string, std::size_t> ids_;
  std::vector<bool> has_both_directions_;
  std::size_t inbound_fees_ = 0;
  bool is_gossip_ = false;
};

}  // namespace

std::optional<std::uint64_t> exact_whole(double number, std::uint64_t most) {
  if (number < 0 || number > static_cast<double>(std::min(most, channels::kMostMsat)) || std::floor(number) < number)
    return std::nullopt;
  return static_cast<std::uint64_t>(number);
}

ChannelFile parse_channel_json(std::string_view text, const std::string& file) {
  const nlohmann::json document = support::parse_json(text, file);
  const Place root(document, file);
  return ChannelJsonReader().read(root.find("result").value_or(root));
}

ChannelFile parse_channel_gml(std::string_view text, const std::string& file) {
  return ChannelJsonReader().read(sim::parse_gml_records(text, file), text, file);
}

}  // namespace parley::experiment
