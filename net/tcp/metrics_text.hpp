// A node's counters as Prometheus reads them (text exposition format 0.0.4).
#pragma once

#include <chrono>
#include <string>

#include "net/tcp/node_metrics.hpp"
#include "net/tcp/stake_quorum.hpp"

namespace parley::tcp {

struct MetricsLabels {
  std::string cluster;
  std::string protocol;
  PeerIndex node = 0;
};

// What a node counts of the machine's clocks.
struct ClockMetrics {
  std::chrono::duration<double> up{};  // since it started
  std::uint64_t jumps = 0;             // of the wall clock, see clock_watch.hpp
};

// Every sample bears the labels; those of one peer `peer` besides, those of one reason `reason`.
std::string to_prometheus(const NodeMetrics& metrics, const MetricsLabels& labels, const ClockMetrics& clocks);
// The gauge parley_unsafe_overrides, to follow that page.
std::string overrides_to_prometheus(std::size_t count, const MetricsLabels& labels);

// {"status": "ok", "disk": "ok", "trace": "ok", "peers_up": 3, "peers": 3}; "degraded" while the disk is "full". A
// trace that has "ended" for want of room is no reason to send users elsewhere.
std::string to_health(const NodeMetrics& metrics, PeerIndex node);
bool is_healthy(const NodeMetrics& metrics);

// Other servers that are connected. Clients do not count.
std::size_t servers_up(const TransportMetrics& transport);

// Ready: healthy, and connected to `quorum` servers or else to that stake, counting itself if it is one.
struct Readiness {
  bool ready = false;
  std::string json;
};
Readiness readiness_of(const NodeMetrics& metrics, PeerIndex node, std::size_t quorum, const StakeQuorum& stake = {});

}  // namespace parley::tcp
