// What a node does between a signal to stop and its end: a leader hands over (protocols/core/node_signals.hpp).
#pragma once

#include "deploy/node/node_group.hpp"

namespace parley::deploy {

class Parting {
 public:
  // `node` must outlive it.
  Parting(boost::asio::io_context& io, const NodeControls& node) : node_(node), alarm_(io, [this] { look(); }) {}

  // Calls `done` at once, unless the node leads and its protocol hands over.
  void begin(std::function<void()> done);

 private:
  void look();

  const NodeControls& node_;
  tcp::Alarm alarm_;
  std::function<void()> done_;
  tcp::TimePoint limit_;
  std::uint64_t own_entries_ = 0;  // the last index of its log as leader
  bool has_told_clients_ = false;
};

}  // namespace parley::deploy
