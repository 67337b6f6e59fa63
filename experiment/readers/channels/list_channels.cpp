#include "experiment/readers/channels/list_channels.hpp"

#include <cmath>
#include <fmt/format.h>
#include <numeric>
#include <set>
#include <unordered_map>

#include "experiment/interrupt.hpp"
#include "experiment/readers/channels/channel_timing.hpp"
#include "experiment/readers/channels/graph_edits.hpp"
#include "experiment/readers/channels/uniform_balances.hpp"
#include "experiment/readers/network_files.hpp"
#include "experiment/readers/network_reader.hpp"
#include "experiment/readers/section_reader.hpp"
#include "protocols/core/random.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"

namespace parley::experiment {
namespace {

constexpr std::size_t kMaxChannelFileMib = 256;
constexpr std::size_t kMaxGeneratedChannels = 1'000'000;

std::uint64_t graph_seed(const Place& root) {
  return root.has("seed") ? root.require("seed").whole(0) : 1;
}

std::string topology_type(const Place& root) {
  return root.has("topology") ? root.require("topology").require("type").text() : "complete";
}

void add_numbered_nodes(ChannelFile& graph, std::size_t count) {
  while (graph.nodes.size() < count) graph.nodes.push_back({std::to_string(graph.nodes.size())});
}

ChannelFile channels_in_file(const std::filesystem::path& file) {
  const std::string text = support::read_text_file(file, kMaxChannelFileMib);
  const std::size_t start = text.find_first_not_of(" \t\n");
  const bool is_json = file.extension() == ".json" || (start != std::string::npos && text[start] == '{');
  const bool is_gml =
      file.extension() == ".gml" || (start != std::string::npos && text.compare(start, 7, "graph [") == 0);
  const auto parse_other = is_gml ? parse_channel_gml : parse_cloth_edges;
  ChannelFile graph = (is_json ? parse_channel_json : parse_other)(text, file.string());
  for (const std::string& warning : graph.warnings) warn_about_file(file, warning);
  if (std::ranges::all_of(graph.channels, [](auto& ends) { return ends[0].terms.slots + ends[1].terms.slots == 0; }))
    throw InputError(file.string(), "", "expected a channel with a policy that is not disabled");
  if (const auto unfunded = std::ranges::count(graph.channels, channels::Msat{0}, channels::capacity_of); unfunded > 0)
    warn_about_file(file, fmt::format("{} channels have capacity 0 and carry nothing", unfunded));
  return graph;
}

ChannelFile channels_in_rows(const Place& rows) {
  ChannelFile graph;
  for (const Place& listed : rows.elements()) {
    channels::ChannelRow row;
    for (const Place& end : listed.elements()) {
      row.emplace_back();
      for (const Place& number : end.elements()) row.back().push_back(number.whole(0));
    }
    const auto ends = channels::ends_of(row);
    if (!ends) listed.fail(fmt::format("expected {}", channels::kChannelRowForm));
    graph.channels.push_back(*ends);
    add_numbered_nodes(graph, std::max((*ends)[0].node, (*ends)[1].node) + 1);
  }
  return graph;
}

ChannelFile channels_on_links(const Place& root, const Place& options, const std::filesystem::path& folder) {
  const auto size = root.has("n") ? std::nullopt : size_from_files(root, folder);
  const std::uint32_t n = size ? *size : whole32(root.require("n"), 2, channels::kMostNodes);
  const Topology topology = read_topology(root.require("topology"), n, folder, graph_seed(root));
  channels::Msat least = 1'000'000'000;
  if (const auto given = options.find("capacity")) least = given->whole(1, channels::kMostMsat);
  channels::Msat most = least;
  if (const auto given = options.find("most_capacity")) most = given->whole(least, channels::kMostMsat);
  Rng rng = Rng::stream(graph_seed(root), 0x63617061);
  ChannelFile graph;
  add_numbered_nodes(graph, n);
  for (std::uint32_t node = 0; node < n; ++node) {
    const Neighbours peers = topology.neighbours({node}, n);
    for (std::uint32_t at = 0; at < peers.size(); ++at) {
      if (peers[at].value < node && topology.has_link(peers[at], {node})) continue;
      const double factor = std::pow(static_cast<double>(most) / static_cast<double>(least), rng.unit());
      const auto capacity = std::min(most, static_cast<channels::Msat>(static_cast<double>(least) * factor));
      graph.channels.push_back({{{node, capacity - capacity / 2}, {peers[at].value, capacity / 2}}});
    }
    if (graph.channels.size() > kMaxGeneratedChannels) root.fail_at("topology", "expected at most a million channels");
  }
  return graph;
}

ChannelFile source_channels(const Place& root, const Place& options, const std::filesystem::path& folder) {
  const bool is_listed = options.json().is_array();
  if (is_listed && topology_type(root) == "complete") return channels_in_rows(options);
  if ((is_listed || options.has("file")) == root.has("topology"))
    options.fail("expected exactly one of a list of channels, {\"file\": ...} and /topology");
  if (root.has("topology") && topology_type(root) != "lnd") {
    options.only({"capacity", "most_capacity", "balances", "terms", "part"});
    return channels_on_links(root, options, folder);
  }
  options.only({"file", "balances", "terms", "part"});
  if (root.has("topology")) root.require("topology").only({"type", "file", "capacities"});
  return channels_in_file(named_file(root.find("topology").value_or(options), folder));
}

void override_terms(const Place& terms, ChannelFile& graph) {
  terms.only({"base_fee", "fee_ppm", "expiry_delta", "min_htlc", "max_htlc", "slots", "max_in_flight"});
  for (const channels::TermField& field : channels::kTermFields) {
    if (!terms.has(field.name)) continue;
    const std::uint64_t value = terms.require(field.name).whole(0, field.most);
    for (channels::ChannelEnds& ends : graph.channels)
      for (channels::ChannelEnd& end : ends)
        if (end.terms.slots > 0) end.terms.*field.member = value;
  }
}

bool has_uniform_balances(const Place& options) {
  return options.has("balances") && options.require("balances").one_of({"half", "uniform"}) == 1;
}

void edit_channels(const Place& options, std::uint64_t seed, ChannelFile& graph) {
  if (const auto terms = options.find("terms")) override_terms(*terms, graph);
  if (has_uniform_balances(options)) {
    draw_balances(graph, seed);
  } else if (options.has("balances")) {
    for (channels::ChannelEnds& ends : graph.channels) {
      const channels::Msat capacity = capacity_of(ends);
      ends[1].balance = capacity / 2;
      ends[0].balance = capacity - ends[1].balance;
    }
  }
  if (const auto part = options.find("part")) graph = part_of_graph(graph, whole32(*part, 2, graph.nodes.size()));
}

class ChannelNodeNames {
 public:
  explicit ChannelNodeNames(const ChannelFile& graph) {
    for (std::uint32_t node = 0; node < graph.nodes.size(); ++node)
      if (const std::string& alias = graph.nodes[node].alias; !alias.empty()) nodes_[alias].push_back(node);
    for (std::uint32_t node = 0; node < graph.nodes.size(); ++node) nodes_[graph.nodes[node].id] = {node};
  }

  std::uint32_t number(const std::string& name, const std::string& file, const std::string& place) const {
    const auto found = nodes_.find(name);
    const std::size_t count = found == nodes_.end() ? 0 : found->second.size();
    if (count == 1) return found->second.front();
    throw InputError(file, place,
                     fmt::format("expected the id or alias of one node, but {} nodes are called {}", count,
                                 support::write_json(name)));
  }

  // Replaces every string at or below `path`.
  void resolve(nlohmann::json& document, const std::string& file, const std::string& path) const {
    const nlohmann::json::json_pointer pointer(path);
    if (!document.contains(pointer)) return;
    nlohmann::json& value = document[pointer];
    if (value.is_string()) value = number(value.get<std::string>(), file, path);
    if (value.is_object())
      for (const char* member : {"/from", "/to", "/nodes", "/victim"}) resolve(document, file, path + member);
    for (std::size_t at = 0; value.is_array() && at < value.size(); ++at)
      resolve(document, file, fmt::format("{}/{}", path, at));
  }

 private:
  std::unordered_map<std::string, std::vector<std::uint32_t>> nodes_;
};

nlohmann::json schedule_in_file(const Place& schedule, const ChannelNodeNames& names,
                                const std::filesystem::path& folder) {
  schedule.only({"file"});
  const std::string file = named_file(schedule, folder).string();
  nlohmann::json list;
  for (const ListedPayment& payment : parse_cloth_payments(support::read_text_file(file, kMaxChannelFileMib), file)) {
    const std::string line = fmt::format("line {}", payment.line);
    const std::uint32_t from = names.number(payment.from, file, line);
    const std::uint32_t to = names.number(payment.to, file, line);
    list.push_back({{"from", from}, {"to", to}, {"amount", payment.amount}, {"tick", payment.tick}});
  }
  return list;
}

// With one seed, a larger share includes a smaller one.
nlohmann::json selected_nodes(const Place& selection, std::size_t n, Rng rng) {
  selection.only({"nodes", "percent"});
  std::set<std::uint32_t> chosen;
  if (const auto listed = selection.find("nodes"))
    for (const Place& node : listed->elements()) chosen.insert(whole32(node, 0));
  const double percent = selection.has("percent") ? selection.require("percent").number(0, 100) : 0;
  const auto count = static_cast<std::size_t>(std::round(percent * static_cast<double>(n) / 100));
  std::vector<std::uint32_t> nodes(n);
  std::iota(nodes.begin(), nodes.end(), 0);
  for (std::size_t at = 0; at < count; ++at) {
    std::swap(nodes[at], nodes[at + rng.below(n - at)]);
    chosen.insert(nodes[at]);
  }
  return {{"nodes", chosen}};
}

nlohmann::json jam_with_routes(const Place& jam, ChannelFile& graph) {
  const std::uint32_t victim =
      jam.has("victim") ? whole32(jam.require("victim"), 0, graph.nodes.size() - 1) : hub_of(graph);
  nlohmann::json routed = jam.json();
  routed.emplace("resource", "slots");
  routed["victim"] = victim;
  const std::size_t targets = jam.has("targets") ? jam.require("targets").whole(1) : SIZE_MAX;
  const std::size_t direction = jam.has("direction") ? jam.require("direction").one_of({"both", "out", "in"}) : 0;
  routed["routes"] = attach_jammer(graph, victim, targets, static_cast<JamDirection>(direction));
  routed.erase("targets");
  routed.erase("direction");
  if (routed["routes"].empty()) jam.fail_at("victim", "expected a node with an enabled channel");
  return routed;
}

// Its routers and channels are fixed, so a topology can only take their links away.
void check_fixed_layout(const Place& root) {
  const std::string advice = "htlc_network has its own channels; lightning_network routes over a graph";
  if (topology_type(root) == "lnd") root.fail_at("topology", "expected no channel graph: " + advice);
  warn_about_file(root.file(), "the topology only cuts links: " + advice);
}

}  // namespace

void list_channels(nlohmann::json& document, const std::filesystem::path& name) {
  const Place root(document, name.string());
  if (!root.has("protocol")) return;
  if (traits_in(root).channel_graph == ChannelGraph::kFixed && topology_type(root) != "complete")
    check_fixed_layout(root);
  const bool draws_balances = root.has(kUniformChannels) && root.require(kUniformChannels).whole(0) > 0;
  if (draws_balances && !routes_over_channels(root))
    root.fail_at(kUniformChannels, "expected it only for the protocols lightning_network and lightning_routed");
  if (!routes_over_channels(root) || (!root.has("parameters") && !root.has("topology"))) return;
  const EndsAtOnce reading;
  nlohmann::json& given = *document.emplace("parameters", nlohmann::json::object()).first;
  const Place parameters = root.require("parameters");
  if (!given.is_object()) parameters.fail("expected an object");
  if (const auto jam = parameters.find("jam"); jam && !jam->json().is_object())
    jam->fail(R"(expected an object such as {"resource": "slots"})");
  if (!parameters.has("channels")) given["channels"] = nlohmann::json::object();
  const Place options = parameters.require("channels");
  ChannelFile graph = source_channels(root, options, name.parent_path());
  if (graph.channels.empty()) options.fail("expected at least one channel");
  if (const auto n = root.find("n")) add_numbered_nodes(graph, n->whole(graph.nodes.size(), channels::kMostNodes));
  if (options.json().is_object()) {
    edit_channels(options, graph_seed(root), graph);
    if (has_uniform_balances(options)) document[kUniformChannels] = graph.channels.size();
  }
  if (const auto uniform = root.find(kUniformChannels)) uniform->whole(0, graph.channels.size());
  const ChannelNodeNames names(graph);
  for (const char* naming : {"schedule", "offline", "withholding", "jam"})
    names.resolve(document, name.string(), fmt::format("/parameters/{}", naming));
  if (const auto schedule = parameters.find("schedule"); schedule && schedule->json().is_object())
    given["schedule"] = schedule_in_file(*schedule, names, name.parent_path());
  for (const auto& [fault, stream] : {std::pair{"offline", 0x6f66666cU}, std::pair{"withholding", 0x77697468U}})
    if (const auto selection = parameters.find(fault))
      given[fault] = selected_nodes(*selection, graph.nodes.size(), Rng::stream(graph_seed(root), stream));
  if (const auto jam = parameters.find("jam"); jam && !jam->has("routes")) given["jam"] = jam_with_routes(*jam, graph);
  nlohmann::json& rows = given["channels"] = nlohmann::json::array();
  for (const channels::ChannelEnds& ends : graph.channels) rows.push_back(row_of(ends));
  document["n"] = graph.nodes.size();
  document.erase("topology");
  add_channel_timing(document, name);
}

}  // namespace parley::experiment
