#include "net/tcp/metrics_text.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <fmt/format.h>
#include <functional>
#include <string_view>

namespace parley::tcp {
namespace {

std::string escaped(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '\\' || c == '"') result += '\\';
    result += c == '\n' ? ' ' : c;
  }
  return result;
}

class Page {
 public:
  explicit Page(const MetricsLabels& labels)
      : labels_(fmt::format("cluster=\"{}\",protocol=\"{}\",node=\"{}\"", escaped(labels.cluster),
                            escaped(labels.protocol), labels.node)) {}

  void family(std::string_view name, std::string_view type, std::string_view help) {
    name_ = fmt::format("parley_{}", name);
    text_ += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name_, help, type);
  }

  template <class Value>
  void sample(Value value, std::string_view label = {}, std::string_view labelled = {}) {
    text_ += fmt::format("{}{{{}{}}} {}\n", name_, labels_, extra(label, labelled), value);
  }

  template <class Value>
  void single(std::string_view name, std::string_view type, std::string_view help, Value value) {
    family(name, type, help);
    sample(value);
  }

  // A summary without quantiles.
  void summary(std::string_view name, std::string_view help, double sum, std::uint64_t count) {
    family(name, "summary", help);
    text_ += fmt::format("{0}_sum{{{1}}} {2}\n{0}_count{{{1}}} {3}\n", name_, labels_, sum, count);
  }

  std::string take() { return std::move(text_); }

 private:
  static std::string extra(std::string_view label, std::string_view labelled) {
    return label.empty() ? std::string() : fmt::format(",{}=\"{}\"", label, escaped(labelled));
  }

  std::string labels_;
  std::string name_;
  std::string text_;
};

void add_steps(Page& page, const NodeMetrics& metrics) {
  page.single("steps_total", "counter", "Steps of the protocol's handlers.", metrics.steps);
  page.family("messages_delivered_total", "counter", "Messages given to the handler, by type.");
  for (const NamedCount& type : metrics.delivered_by_type) page.sample(type.count, "type", type.name);
  page.single("messages_sent_total", "counter", "Payloads sent; a broadcast is one.", metrics.sent);
  page.single("outputs_total", "counter", "Outputs of the protocol.", metrics.outputs);
  page.single("undeliverable_total", "counter", "Sends refused: queue full, message too long, or unknown receiver.",
              metrics.undeliverable);
  page.family("protocol_state", "gauge", "Gauges that the protocol exports.");
  for (const Gauge& gauge : metrics.gauges) page.sample(gauge.value, "name", gauge.name);
}

void add_refusals(Page& page, const NodeMetrics& metrics) {
  page.family("signatures_verified_total", "counter", "Signatures that were verified, by backend.");
  page.sample(metrics.signatures.verified - metrics.signatures.on_device, "backend", "cpu");
  page.sample(metrics.signatures.on_device, "backend", "cuda");
  page.family("messages_rejected_total", "counter", "Input of authenticated peers that was dropped, by reason.");
  page.sample(metrics.bad_messages, "reason", "codec");
  page.sample(metrics.bad_signatures, "reason", "signature");
  page.sample(metrics.dropped_held, "reason", "disk_behind");
  for (std::size_t i = 1; i < wire::kRejectCount; ++i)
    page.sample(metrics.envelopes.rejected[i], "reason",
                fmt::format("envelope_{}", wire::to_string(static_cast<wire::Reject>(i))));
  const auto by_reason = [&](std::string_view name, std::string_view help, const RefusalCounts& counts) {
    page.family(name, "counter", help);
    for (std::size_t i = 1; i < kRefusalCount; ++i)
      page.sample(counts[i], "reason", to_string(static_cast<Refusal>(i)));
  };
  by_reason("connections_refused_total", "Incoming connections turned away, by reason.", metrics.transport.refusals);
  by_reason("connections_failed_total", "Outgoing attempts that failed, by reason.", metrics.transport.failures);
  by_reason("connections_ended_total", "Connections of peers that ended, by reason.", metrics.transport.ends);
  page.single("connections_accepted_total", "counter", "Incoming TCP connections.", metrics.transport.accepted);
  page.single("connections_dialled_total", "counter", "Outgoing attempts.", metrics.transport.dialled);
  page.single("connections_half_open", "gauge", "Unfinished incoming handshakes.", metrics.transport.half_open);
}

void add_peers(Page& page, const NodeMetrics& metrics, PeerIndex own) {
  struct Column {
    std::string_view name;
    std::string_view type;
    std::string_view help;
    std::function<std::uint64_t(const LinkMetrics&)> value;
  };
  const std::array<Column, 9> columns{{
      {"peer_up", "gauge", "Whether the connection is up.", [](const LinkMetrics& m) { return m.up ? 1U : 0U; }},
      {"peer_connects_total", "counter", "Connections made.", [](const LinkMetrics& m) { return m.connects; }},
      {"peer_frames_in_total", "counter", "Frames received.", [](const LinkMetrics& m) { return m.frames_in; }},
      {"peer_frames_out_total", "counter", "Frames taken for sending.",
       [](const LinkMetrics& m) { return m.frames_out; }},
      {"peer_bytes_in_total", "counter", "Bytes received.", [](const LinkMetrics& m) { return m.bytes_in; }},
      {"peer_bytes_out_total", "counter", "Bytes sent.", [](const LinkMetrics& m) { return m.bytes_out; }},
      {"peer_dropped_total", "counter", "Frames refused: queue full or too long.",
       [](const LinkMetrics& m) { return m.dropped; }},
      {"peer_throttled_total", "counter", "Pauses for the rate limit.",
       [](const LinkMetrics& m) { return m.throttled; }},
      {"peer_queued_bytes", "gauge", "Unsent and unacknowledged.", [](const LinkMetrics& m) { return m.queued_bytes; }},
  }};
  for (const Column& column : columns) {
    page.family(column.name, column.type, column.help);
    for (PeerIndex peer = 0; peer < metrics.transport.peers.size(); ++peer)
      if (peer != own) page.sample(column.value(metrics.transport.peers[peer]), "peer", std::to_string(peer));
  }
}

void add_disk(Page& page, const NodeMetrics& metrics) {
  page.single("log_entries_total", "counter", "Steps appended to the write-ahead log.", metrics.log.entries);
  page.single("log_bytes_total", "counter", "Bytes appended to it.", metrics.log.bytes);
  page.summary("log_sync_seconds", "Duration of fdatasync, once per batch.",
               std::chrono::duration<double>(metrics.log.sync_time).count(), metrics.log.syncs);
  page.single("log_waiting", "gauge", "Entries appended and not yet durable.", metrics.log.waiting);
  page.single("log_full", "gauge", "Attempts in a row that found no space; 0: the disk has room.", metrics.log.full);
  page.single("held_steps", "gauge", "Steps whose messages wait for the disk.", metrics.held_steps);
  page.single("held_bytes", "gauge", "Bytes of these messages.", metrics.held_bytes);
}

void add_shaper(Page& page, const ShaperMetrics& metrics) {
  page.single("shaped_lost_total", "counter", "Messages that the shaped network lost.", metrics.lost);
  page.single("shaped_overflow_total", "counter", "Messages lost because too many were in flight.", metrics.overflow);
  page.single("shaped_in_flight", "gauge", "Messages in flight in the shaped network.", metrics.held);
}

std::size_t server_count(const TransportMetrics& transport) {
  return transport.node_count == 0 ? transport.peers.size() : std::min(transport.node_count, transport.peers.size());
}

// Empty if the node is ready. Causes come before their effects.
std::string_view why_not_ready(const NodeMetrics& metrics, bool is_voter, bool has_quorum) {
  const auto gauge = [&](std::string_view name, std::uint64_t absent = 0) {
    const auto found = std::ranges::find(metrics.gauges, name, &Gauge::name);
    return found == metrics.gauges.end() ? absent : found->value;
  };
  if (!is_healthy(metrics)) return "the disk is full";
  if (gauge("diverged_at") > 0) return "its log conflicts with the leader's: see docs/operations/lost_folders.md";
  if (gauge("not_founded") > 0) return "it started empty, and waits for all other servers or for parley member found";
  if (gauge("joining") > 0) return "it started empty, and has not yet joined a cluster and caught up";
  if (!is_voter) return "it is a spare, a learner or removed: see parley member list";
  if (!has_quorum) return "no quorum is connected";
  if (gauge("catching_up") > 0) return "it has not yet caught up with the other servers";
  if (gauge("ready", 1) > 0) return {};
  if (gauge("strangers") > 0) return "its peers belong to another cluster: see docs/operations/lost_folders.md";
  if (gauge("leads", 1) == 0) return "it hears from no leader: none is elected, or this server was removed";
  return "its protocol is not ready";
}

}  // namespace

std::string to_prometheus(const NodeMetrics& metrics, const MetricsLabels& labels, const ClockMetrics& clocks) {
  Page page(labels);
  page.single("up_seconds", "gauge", "Since the node started.", clocks.up.count());
  page.single("clock_jumps_total", "counter", "Times that the wall clock was set by over a second.", clocks.jumps);
  add_steps(page, metrics);
  add_refusals(page, metrics);
  add_peers(page, metrics, labels.node);
  add_disk(page, metrics);
  add_shaper(page, metrics.shaper);
  return page.take();
}

std::string overrides_to_prometheus(std::size_t count, const MetricsLabels& labels) {
  Page page(labels);
  page.single("unsafe_overrides", "gauge", "Settings that void the protocol's guarantees.", count);
  return page.take();
}

// A trace that has ended stays so, and takes nothing from what the node does for others.
bool is_healthy(const NodeMetrics& metrics) {
  return metrics.log.full == 0;
}

std::string to_health(const NodeMetrics& metrics, PeerIndex node) {
  const std::size_t up = servers_up(metrics.transport);
  const std::size_t servers = server_count(metrics.transport);
  const bool healthy = is_healthy(metrics);
  return fmt::format("{{\"status\": \"{}\", \"disk\": \"{}\", \"trace\": \"{}\", \"peers_up\": {}, \"peers\": {}}}\n",
                     healthy ? "ok" : "degraded", healthy ? "ok" : "full", metrics.trace_failed ? "ended" : "ok", up,
                     servers - (node < servers ? 1 : 0));
}

std::size_t servers_up(const TransportMetrics& transport) {
  std::size_t up = 0;
  for (std::size_t peer = 0; peer < server_count(transport); ++peer) up += transport.peers[peer].up ? 1U : 0U;
  return up;
}

Readiness readiness_of(const NodeMetrics& metrics, PeerIndex node, std::size_t quorum, const StakeQuorum& stake) {
  const std::size_t servers = server_count(metrics.transport);
  // Where members change, the protocol names its voters, and a majority of them is a quorum.
  const auto voters = std::ranges::find(metrics.gauges, std::string_view("voter_bits"), &Gauge::name);
  const bool has_voters = voters != metrics.gauges.end() && servers <= 64;
  const auto votes = [&](std::size_t server) { return !has_voters || ((voters->value >> server) & 1) != 0; };
  if (has_voters) quorum = static_cast<std::size_t>(std::popcount(voters->value)) / 2 + 1;
  std::size_t up = 0;
  for (std::size_t server = 0; server < servers; ++server)
    up += votes(server) && (server == node || metrics.transport.peers[server].up) ? 1U : 0U;
  const std::uint64_t stake_up = stake.connected(metrics.transport, node);
  const bool has_quorum = stake.weights.empty() ? up >= quorum : stake_up >= stake.needed;
  const std::string weighed =
      stake.weights.empty() ? "" : fmt::format(R"(, "stake_up": {}, "stake_quorum": {})", stake_up, stake.needed);
  const std::string_view reason = why_not_ready(metrics, node >= servers || votes(node), has_quorum);
  const bool ready = reason.empty();
  return {ready, fmt::format("{{\"status\": \"{}\", \"disk\": \"{}\", \"servers_up\": {}, \"quorum\": {}{}{}}}\n",
                             ready ? "ready" : "not_ready", is_healthy(metrics) ? "ok" : "full", up, quorum, weighed,
                             ready ? "" : fmt::format(", \"reason\": \"{}\"", reason))};
}

}  // namespace parley::tcp
