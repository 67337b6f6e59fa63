// The links of a group of nodes that run in one operating-system process (Cluster::groups, client_groups).
//
// Each pair of groups shares one connection, authenticated with the keys of their first nodes. A frame on it is
// `from u32 | to u32 | the node's frame`. A group can speak for its own nodes only; they trust each other, as they
// share an address space. Frames within a group go through a queue in memory.
//
// Thread safety: none; construct, call and destroy on the thread that runs the io_context.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "net/tcp/alarm.hpp"
#include "net/tcp/cluster.hpp"

namespace parley::tcp {

class Transport;

class SharedTransport : private TransportHandler {
 public:
  // `identity` is that of node `first`. Throws InputError unless that is the first node of its group.
  SharedTransport(boost::asio::io_context& io, const Cluster& cluster, const Identity& identity, PeerIndex first);
  ~SharedTransport() override;
  SharedTransport(const SharedTransport&) = delete;
  SharedTransport& operator=(const SharedTransport&) = delete;

  // The group is the nodes from `first` up to, but without, this one.
  PeerIndex end() const { return starts_[group_ + 1]; }

  // `handler` receives the frames for `node` and must live as long as the io_context runs.
  void attach(PeerIndex node, TransportHandler& handler);

  // As those of Transport. Frames for a node that is not attached are dropped.
  void start();
  void stop(std::chrono::milliseconds limit, std::function<void()> done);

  // False when the frame was dropped: the queue is full, or there is no such node.
  bool send(PeerIndex from, PeerIndex to, ByteView frame);

  // The same with the queue's state. A handler hears on_writable for the first node of the receiving group.
  SendStatus queue(PeerIndex from, PeerIndex to, ByteView frame);
  bool has_lone_servers() const { return starts_.size() > node_count_ && starts_[node_count_] == node_count_; }
  void penalise(PeerIndex node, std::size_t bytes);
  bool peer_up(PeerIndex node) const;

  // By node; the traffic with a group is counted at its first node.
  TransportMetrics metrics() const;

 private:
  void on_frame(PeerIndex group, ByteView frame) override;
  void on_peer_up(PeerIndex group) override;
  void on_peer_down(PeerIndex group, Refusal why) override;
  void on_writable(PeerIndex group) override;
  void deliver_local();
  PeerIndex group_of(PeerIndex node) const;  // beyond the last group for an unknown node

  std::vector<PeerIndex> starts_;  // of each group, then the cluster's size
  std::size_t node_count_;
  PeerIndex group_;
  std::vector<TransportHandler*> handlers_;
  std::unique_ptr<Transport> transport_;
  std::deque<Bytes> local_;
  std::size_t local_bytes_ = 0;
  std::size_t max_local_bytes_;
  Alarm local_alarm_;
  Bytes frame_;
};

}  // namespace parley::tcp
