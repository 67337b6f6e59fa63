// Lightning graphs and payments as other programs write them (docs/graphs.md). The parsers throw InputError.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/channels/channel_terms.hpp"

namespace parley::experiment {

struct ChannelFile {
  struct Node {
    std::string id;
    std::string alias = {};
  };
  std::vector<Node> nodes;
  std::vector<channels::ChannelEnds> channels;  // with half at each end, if the file has no balances
  std::vector<std::string> warnings;
};

// None if `number` has a fraction, is out of range, or is so large that it may have been rounded.
std::optional<std::uint64_t> exact_whole(double number, std::uint64_t most);

// lnd's describegraph, Core Lightning's listchannels, SimLN's sim_network or a snapshot of lnresearch/topology, told
// apart by their top-level member.
ChannelFile parse_channel_json(std::string_view text, const std::string& file);

// A snapshot of lnresearch/topology.
ChannelFile parse_channel_gml(std::string_view text, const std::string& file);

// CLoTH's table of edges. Its tables of nodes and channels add nothing to that.
ChannelFile parse_cloth_edges(std::string_view text, const std::string& file);

struct ListedPayment {
  std::string from;
  std::string to;
  channels::Msat amount = 0;
  std::uint64_t tick = 0;
  std::size_t line = 0;
};
// In order of time.
std::vector<ListedPayment> parse_cloth_payments(std::string_view text, const std::string& file);

}  // namespace parley::experiment
