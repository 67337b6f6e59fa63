#include "deploy/node/parting.hpp"

#include <algorithm>

#include "protocols/core/node_signals.hpp"

namespace parley::deploy {
namespace {

// 0 if the protocol has none of that name.
std::uint64_t value_of_gauge(const tcp::NodeMetrics& metrics, std::string_view name) {
  const auto found = std::ranges::find(metrics.gauges, name, &Gauge::name);
  return found == metrics.gauges.end() ? 0 : found->value;
}

std::vector<std::uint64_t> order_to_stop(const tcp::NodeMetrics& metrics) {
  std::uint64_t unlinked = 0;
  const auto servers = std::min<std::size_t>({metrics.transport.node_count, metrics.transport.peers.size(), 64});
  for (std::size_t peer = 0; peer < servers; ++peer)
    if (!metrics.transport.peers[peer].up) unlinked |= std::uint64_t{1} << peer;
  return {kStopLabel, unlinked};
}

}  // namespace

void Parting::begin(std::function<void()> done) {
  // An election needs a round trip and two syncs. With the flush of its queues, a node still ends within five seconds.
  constexpr std::chrono::seconds kLongest{2};
  const tcp::NodeMetrics before = node_.metrics();
  const bool has_stepped_down = node_.fire && value_of_gauge(before, "leads") == 1 &&
                                node_.fire(kStepDownTimer, order_to_stop(before)) &&
                                value_of_gauge(node_.metrics(), "leads") == 0;
  if (!has_stepped_down) return done();
  done_ = std::move(done);
  own_entries_ = value_of_gauge(before, "last_index");
  limit_ = tcp::Clock::now() + kLongest;
  look();
}

// It votes, and stays until the new leader has committed an entry, which shows that the transfer is over.
void Parting::look() {
  constexpr std::chrono::milliseconds kPause{2};  // clients wait meanwhile
  const tcp::NodeMetrics now = node_.metrics();
  if (!has_told_clients_ && value_of_gauge(now, "ready") == 1)
    has_told_clients_ = node_.fire(kSteppedDownTimer, order_to_stop(now));
  const bool is_over = has_told_clients_ && value_of_gauge(now, "commit_index") > own_entries_;
  if (is_over || tcp::Clock::now() >= limit_) return done_();
  alarm_.set(tcp::Clock::now() + kPause);
}

}  // namespace parley::deploy
