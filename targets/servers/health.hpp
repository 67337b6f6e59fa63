// Which nodes and links of a cluster are free of faults.
#pragma once

#include <set>

#include "targets/servers/cluster_process.hpp"

namespace parley::servers {

using NodeMask = std::uint32_t;  // a bit for each node

struct Health {
  NodeMask members = 0;
  std::set<NodeMask> impaired = {};  // nodes, and links as their two ends

  bool operator==(const Health&) const = default;
  // The groups of so many members, or of a bare majority, in which nothing is impaired.
  std::vector<NodeMask> quorums(std::optional<std::uint32_t> size) const;
};

// TCP doubles its timeout at each loss, so a link that has lost packets may stay silent for as long again.
class Backoff {
 public:
  void note_losses(NodeMask link, Time from, Time until);
  // The links on which a connection may be waiting.
  std::set<NodeMask> links_at(Time now) const;
  // Until every connection has tried again.
  Time left_at(Time now) const;

 private:
  struct Spell {
    Time from = 0;
    Time until = -1;
  };
  std::map<NodeMask, Spell> spells_;
};

}  // namespace parley::servers
