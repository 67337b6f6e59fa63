#include "experiment/readers/channels/graph_edits.hpp"

#include <functional>
#include <set>

namespace parley::experiment {
namespace {

std::vector<std::vector<std::uint32_t>> channel_peers(const ChannelFile& graph) {
  std::vector<std::vector<std::uint32_t>> peers(graph.nodes.size());
  for (const auto& [a, b] : graph.channels) {
    if (a.terms.slots == 0 || b.terms.slots == 0) continue;
    peers[a.node].push_back(b.node);
    peers[b.node].push_back(a.node);
  }
  return peers;
}

}  // namespace

std::uint32_t hub_of(const ChannelFile& graph) {
  const auto peers = channel_peers(graph);
  return static_cast<std::uint32_t>(std::ranges::max_element(peers, {}, std::ranges::size) - peers.begin());
}

ChannelFile part_of_graph(const ChannelFile& graph, std::uint32_t size) {
  const auto peers = channel_peers(graph);
  std::vector<std::int64_t> ties(peers.size());
  ties[hub_of(graph)] = 1;
  std::set<std::pair<std::int64_t, std::uint32_t>> outside;
  for (std::uint32_t node = 0; node < peers.size(); ++node) outside.emplace(-ties[node], node);
  std::vector<std::uint32_t> number(peers.size(), size);
  ChannelFile part;
  for (std::uint32_t next = 0; next < size; ++next) {
    const std::uint32_t node = outside.extract(outside.begin()).value().second;
    number[node] = next;
    part.nodes.push_back(graph.nodes[node]);
    for (const std::uint32_t peer : peers[node])
      if (outside.erase({-ties[peer], peer}) > 0) outside.emplace(-++ties[peer], peer);
  }
  for (channels::ChannelEnds ends : graph.channels) {
    for (channels::ChannelEnd& end : ends) end.node = number[end.node];
    if (ends[0].node < size && ends[1].node < size) part.channels.push_back(ends);
  }
  return part;
}

std::vector<std::vector<std::uint64_t>> attach_jammer(ChannelFile& graph, std::uint32_t victim, std::size_t targets,
                                                      JamDirection direction) {
  constexpr channels::Msat kFeeBudget = 100'000'000'000;  // a bitcoin
  std::vector<std::size_t> chosen;
  for (std::size_t at = 0; at < graph.channels.size(); ++at) {
    const auto& [a, b] = graph.channels[at];
    if ((a.node == victim || b.node == victim) && a.terms.slots + b.terms.slots > 0) chosen.push_back(at);
  }
  std::ranges::stable_sort(chosen, std::greater{}, [&](std::size_t at) { return capacity_of(graph.channels[at]); });
  chosen.resize(std::min(chosen.size(), targets));
  const auto jammer = static_cast<std::uint32_t>(graph.nodes.size());
  graph.nodes.emplace_back();
  std::vector<std::vector<std::uint64_t>> routes;
  for (const std::size_t target : chosen) {
    const channels::ChannelEnds ends = graph.channels[target];
    const channels::Msat funds = std::min(capacity_of(ends) + kFeeBudget, channels::kMostMsat / 2);
    const std::size_t first = graph.channels.size();
    for (std::size_t side = 0; side < 2; ++side) {
      const channels::Terms& usual = ends[side].terms;
      channels::Terms terms{usual.base_fee, usual.fee_ppm, usual.expiry_delta};
      terms.slots = std::max({terms.slots, ends[0].terms.slots, ends[1].terms.slots});
      graph.channels.push_back({{{jammer, funds, terms}, {ends[side].node, funds, terms}}});
      const JamDirection own = ends[side].node == victim ? JamDirection::kOut : JamDirection::kIn;
      if (usual.slots > 0 && (direction == JamDirection::kBoth || direction == own))
        routes.push_back({2 * (first + side), 2 * target + side, 2 * (first + 1 - side) + 1});
    }
  }
  return routes;
}

}  // namespace parley::experiment
