#include "net/tcp/shared_transport.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "net/tcp/transport.hpp"
#include "support/error.hpp"

namespace parley::tcp {

namespace {

constexpr std::size_t kRouteBytes = 2 * sizeof(std::uint32_t);

std::vector<PeerIndex> group_starts(const Cluster& cluster) {
  std::vector<PeerIndex> starts{0};
  while (starts.back() < cluster.size()) starts.push_back(cluster.group_end(starts.back()));
  return starts;
}

// The cluster whose members are the groups. Its terms cover the grouping, so processes that disagree do not connect.
Cluster cluster_of_groups(const Cluster& cluster, const std::vector<PeerIndex>& starts) {
  Cluster groups;
  groups.file = cluster.file;
  groups.id = cluster.id;
  groups.parameters = {{"terms", cluster.terms()}, {"groups", cluster.groups}};
  if (!cluster.client_groups.empty()) groups.parameters["client_groups"] = cluster.client_groups;
  groups.node_count = cluster.groups.empty() ? cluster.node_count : cluster.groups.size();
  groups.limits = cluster.limits;
  groups.limits.max_frame += kRouteBytes;
  for (std::size_t group = 0; group + 1 < starts.size(); ++group) {
    groups.addresses.push_back(cluster.addresses[starts[group]]);
    groups.keys.push_back(cluster.keys[starts[group]]);
  }
  return groups;
}

}  // namespace

SharedTransport::SharedTransport(boost::asio::io_context& io, const Cluster& cluster, const Identity& identity,
                                 PeerIndex first)
    : starts_(group_starts(cluster)),
      node_count_(cluster.node_count),
      group_(group_of(first)),
      max_local_bytes_(cluster.limits.queue_bytes),
      local_alarm_(io, [this] { deliver_local(); }) {
  if (starts_[group_] != first)
    throw InputError(cluster.file, "/groups",
                     "node " + std::to_string(first) + " runs in the process of node " +
                         std::to_string(starts_[group_]) + "; start that node instead");
  handlers_.resize(end() - first);
  const Cluster groups = cluster_of_groups(cluster, starts_);
  transport_ = std::make_unique<Transport>(io, groups.keyring(identity, group_), groups.transport_config(group_),
                                           static_cast<TransportHandler&>(*this));
}

SharedTransport::~SharedTransport() = default;

PeerIndex SharedTransport::group_of(PeerIndex node) const {
  return static_cast<PeerIndex>(std::ranges::upper_bound(starts_, node) - starts_.begin() - 1);
}

void SharedTransport::attach(PeerIndex node, TransportHandler& handler) {
  handlers_.at(node - starts_[group_]) = &handler;
}

void SharedTransport::start() {
  transport_->start();
}

void SharedTransport::stop(std::chrono::milliseconds limit, std::function<void()> done) {
  transport_->stop(limit, std::move(done));
}

bool SharedTransport::send(PeerIndex from, PeerIndex to, ByteView frame) {
  const SendStatus status = queue(from, to, frame);
  return status == SendStatus::kQueued || status == SendStatus::kBusy;
}

SendStatus SharedTransport::queue(PeerIndex from, PeerIndex to, ByteView frame) {
  frame_.clear();
  append_le<std::uint32_t>(frame_, from);
  append_le<std::uint32_t>(frame_, to);
  append(frame_, frame);
  if (const PeerIndex group = group_of(to); group != group_) return transport_->send(group, frame_);
  if (local_bytes_ > max_local_bytes_) return SendStatus::kFull;
  if (local_.empty()) local_alarm_.set(Clock::now());
  local_.push_back(frame_);
  local_bytes_ += frame_.size();
  return SendStatus::kQueued;
}

// In batches, so that a busy group still serves its sockets and timers.
void SharedTransport::deliver_local() {
  constexpr int kBatch = 1024;
  for (int count = 0; count < kBatch && !local_.empty(); ++count) {
    on_frame(group_, local_.front());  // a deque keeps its elements in place while the handler sends
    local_bytes_ -= local_.front().size();
    local_.pop_front();
  }
  if (!local_.empty()) local_alarm_.set(Clock::now());
}

void SharedTransport::on_frame(PeerIndex group, ByteView frame) {
  constexpr std::size_t kPenalty = std::size_t{64} << 10;
  if (frame.size() < kRouteBytes) return transport_->penalise(group, kPenalty);
  const auto from = load_le<std::uint32_t>(frame.data());
  const auto to = load_le<std::uint32_t>(frame.subspan(sizeof(from)).data());
  if (group_of(from) != group || group_of(to) != group_) return transport_->penalise(group, kPenalty);
  if (TransportHandler* handler = handlers_[to - starts_[group_]]) handler->on_frame(from, frame.subspan(kRouteBytes));
}

void SharedTransport::on_peer_up(PeerIndex group) {
  for (TransportHandler* handler : handlers_)
    if (handler != nullptr) handler->on_peer_up(starts_[group]);
}

void SharedTransport::on_peer_down(PeerIndex group, Refusal why) {
  for (TransportHandler* handler : handlers_)
    if (handler != nullptr) handler->on_peer_down(starts_[group], why);
}

void SharedTransport::on_writable(PeerIndex group) {
  for (TransportHandler* handler : handlers_)
    if (handler != nullptr) handler->on_writable(starts_[group]);
}

void SharedTransport::penalise(PeerIndex node, std::size_t bytes) {
  transport_->penalise(group_of(node), bytes);
}

bool SharedTransport::peer_up(PeerIndex node) const {
  const PeerIndex group = group_of(node);
  return group == group_ || transport_->peer_up(group);
}

TransportMetrics SharedTransport::metrics() const {
  TransportMetrics metrics = transport_->metrics();
  const std::vector<LinkMetrics> by_group = std::exchange(metrics.peers, std::vector<LinkMetrics>(starts_.back()));
  metrics.node_count = node_count_;
  for (PeerIndex node = 0; node < node_count_; ++node) metrics.peers[node].up = peer_up(node);
  for (std::size_t group = 0; group < by_group.size(); ++group) metrics.peers[starts_[group]] = by_group[group];
  return metrics;
}

}  // namespace parley::tcp
