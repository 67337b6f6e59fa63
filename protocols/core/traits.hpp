// What shared code does for some protocols only. The table goes by name and is in no module: an experiment is read
// before any module is built, and a user's copy of a protocol, of any release, has the traits of the original.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace parley {

enum class ChannelGraph : std::uint8_t {
  kNone,
  kFixed,  // the protocol lays out its own payment channels
  kGiven,  // payments are routed over the experiment's graph
};

struct ProtocolTraits {
  std::string_view name;
  ChannelGraph channel_graph = ChannelGraph::kNone;
  bool has_commitments = false;  // channels change by an exchange of signatures, on links that keep order
  bool names_voters = false;     // a server's gauges name the voters, unless all servers vote, former spares too
};

inline constexpr std::array kProtocolTraits{
    ProtocolTraits{.name = "htlc_network", .channel_graph = ChannelGraph::kFixed},
    ProtocolTraits{.name = "lightning_network", .channel_graph = ChannelGraph::kGiven},
    ProtocolTraits{.name = "lightning_routed", .channel_graph = ChannelGraph::kGiven, .has_commitments = true},
    ProtocolTraits{.name = "raft", .names_voters = true},
};

constexpr ProtocolTraits protocol_traits(std::string_view name) {
  for (const ProtocolTraits& traits : kProtocolTraits)
    if (traits.name == name) return traits;
  return {};
}

}  // namespace parley
