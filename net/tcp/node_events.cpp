#include "net/tcp/node_events.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <fmt/format.h>
#include <string_view>

namespace parley::tcp {
namespace {

class Events {
 public:
  void add(EventLevel level, std::string_view name, nlohmann::ordered_json fields) {
    events_.push_back({level, std::string(name), std::move(fields)});
  }
  void count(EventLevel level, std::string_view name, nlohmann::ordered_json fields, std::uint64_t before,
             std::uint64_t now) {
    if (now <= before) return;
    fields["count"] = now - before;
    add(level, name, std::move(fields));
  }
  std::vector<NodeEvent> take() { return std::move(events_); }

 private:
  std::vector<NodeEvent> events_;
};

void add_advice(Refusal reason, nlohmann::ordered_json& fields) {
  if (const std::string_view advice = advice_on(reason); !advice.empty()) fields["do"] = advice;
}

// Whether a peer has been away for 2, 4, 8 ... seconds since the last look: who is away for a day fills no log.
bool is_told_again(Duration before, Duration now) {
  constexpr std::chrono::seconds kFirst{2};
  for (Duration limit = kFirst; limit <= now; limit *= 2)
    if (before < limit) return true;
  return false;
}

void add_absence(PeerIndex peer, const LinkMetrics& then, const LinkMetrics& link, Events& events) {
  const bool lost = then.up && !link.up;
  if (!lost && !is_told_again(then.down_for, link.down_for)) return;
  nlohmann::ordered_json fields{{"peer", peer}};
  if (link.trouble != Refusal::kNone) fields["reason"] = to_string(link.trouble);
  if (!lost) {
    fields["seconds"] = std::chrono::duration_cast<std::chrono::seconds>(link.down_for).count();
    const bool silent = !link.dialled && link.trouble == Refusal::kNone;
    if (silent) fields["do"] = "it dials this node: check that it runs, and this node's address in its cluster file";
    add_advice(link.trouble, fields);
  }
  events.add(EventLevel::kWarning, "peer_down", std::move(fields));
}

void add_peers(const TransportMetrics& before, const TransportMetrics& now, PeerIndex own, Events& events) {
  for (PeerIndex peer = 0; peer < now.peers.size(); ++peer) {
    if (peer == own) continue;
    const LinkMetrics then = peer < before.peers.size() ? before.peers[peer] : LinkMetrics{};
    const LinkMetrics& link = now.peers[peer];
    const bool comes_and_goes = peer >= now.node_count && !then.up;
    if (link.up && !then.up) events.add(EventLevel::kInfo, "peer_up", {{"peer", peer}});
    if (!link.up && !comes_and_goes) add_absence(peer, then, link, events);
    events.count(EventLevel::kWarning, "dropped", {{"peer", peer}}, then.dropped, link.dropped);
    events.count(EventLevel::kWarning, "throttled", {{"peer", peer}}, then.throttled, link.throttled);
  }
}

void add_rejections(const NodeMetrics& before, const NodeMetrics& now, Events& events) {
  const auto count = [&](std::string_view reason, std::uint64_t then, std::uint64_t after) {
    events.count(EventLevel::kWarning, "rejected", {{"reason", reason}}, then, after);
  };
  count("codec", before.bad_messages, now.bad_messages);
  events.count(EventLevel::kWarning, "rejected",
               {{"reason", "signature"}, {"do", "if keys were revoked and nothing commits, restore the cluster file"}},
               before.bad_signatures, now.bad_signatures);
  count("disk_behind", before.dropped_held, now.dropped_held);
  for (std::size_t at = 1; at < wire::kRejectCount; ++at)
    count(fmt::format("envelope_{}", wire::to_string(static_cast<wire::Reject>(at))), before.envelopes.rejected[at],
          now.envelopes.rejected[at]);
}

// A message beyond the limit gets no envelope. Whoever cannot send its state tries for good, so it is told at the
// first, second, fourth ... of them.
void add_too_long(const NodeMetrics& before, const NodeMetrics& now, Events& events) {
  const std::uint64_t then = before.sent - before.envelopes.encoded;
  const std::uint64_t count = now.sent - now.envelopes.encoded;
  if (std::bit_width(count) <= std::bit_width(then)) return;
  events.add(EventLevel::kError, "too_long",
             {{"count", count},
              {"do",
               "a lagging node may not catch up: make the state smaller, or raise max_frame under limits in all "
               "cluster files, and start all nodes again"}});
}

// Connections that others made to this node. In whose name, is what they say.
void add_refusals(const TransportMetrics& before, const TransportMetrics& now, Events& events) {
  for (std::size_t at = 1; at < kRefusalCount; ++at) {
    if (now.refusals[at] <= before.refusals[at]) continue;
    const auto reason = static_cast<Refusal>(at);
    nlohmann::ordered_json fields{{"reason", to_string(reason)}, {"count", now.refusals[at] - before.refusals[at]}};
    for (PeerIndex peer = 0; peer < now.peers.size(); ++peer) {
      const std::uint64_t then = peer < before.peers.size() ? before.peers[peer].refusals[at] : 0;
      if (now.peers[peer].refusals[at] > then) fields["claims_to_be"].push_back(peer);
    }
    add_advice(reason, fields);
    events.add(EventLevel::kWarning, "refused", std::move(fields));
  }
}

void add_disk(const NodeMetrics& before, const NodeMetrics& now, Events& events) {
  if (now.log.full > 0 && before.log.full == 0)
    events.add(EventLevel::kError, "disk_full",
               {{"waiting", now.log.waiting}, {"do", "free disk space; the node resumes by itself"}});
  else if (before.log.full > 0 && now.log.full == 0)
    events.add(EventLevel::kInfo, "disk_has_room", nlohmann::ordered_json::object());
  if (now.trace_failed && !before.trace_failed)
    events.add(
        EventLevel::kError, "trace_failed",
        {{"do", "check the output folder: it is full or the trace was damaged; the trace ends, the node goes on"}});
}

// What changes with every message is for /metrics.
void add_state(const NodeMetrics& before, const NodeMetrics& now, Events& events) {
  constexpr std::array<std::string_view, 5> kTold{"term", "view", "view_is_open", "leads", "joining"};
  nlohmann::ordered_json changes = nlohmann::ordered_json::object();
  for (const Gauge& gauge : now.gauges) {
    const bool told = std::find(kTold.begin(), kTold.end(), gauge.name) != kTold.end();
    const auto then = std::find_if(before.gauges.begin(), before.gauges.end(),
                                   [&](const Gauge& other) { return other.name == gauge.name; });
    if (told && (then == before.gauges.end() || then->value != gauge.value))
      changes[std::string(gauge.name)] = gauge.value;
    if (gauge.name == "diverged_at" && gauge.value > (then == before.gauges.end() ? 0 : then->value))
      events.add(EventLevel::kError, "diverged",
                 {{"index", gauge.value},
                  {"reason", "its log conflicts with the leader's, so it has stopped serving; writes may be lost"},
                  {"do", "stop it, move its folder aside and start it empty: docs/operations/lost_folders.md"}});
    if (gauge.name == "not_founded" && then == before.gauges.end())
      events.add(EventLevel::kError, "not_founded",
                 {{"reason", "its folder is empty, and the servers that do not answer may hold the cluster"},
                  {"do", "start them; or, only if this cluster has never run, give each voter's command"}});
    if (gauge.name == "restoring" && then == before.gauges.end())
      events.add(EventLevel::kWarning, "restoring",
                 {{"reason", "its log is a copy, so it waits for a leader, or for all other servers"},
                  {"do", "start them; if some are gone for good, see docs/operations/lost_folders.md"}});
    if (gauge.name == "strangers" && gauge.value > (then == before.gauges.end() ? 0 : then->value))
      events.add(EventLevel::kError, "other_cluster",
                 {{"servers", gauge.value}, {"do", "their logs began elsewhere: see docs/operations/lost_folders.md"}});
  }
  if (!changes.empty()) events.add(EventLevel::kInfo, "state", std::move(changes));
}

}  // namespace

std::string event_text(PeerIndex own, std::string_view name, const nlohmann::ordered_json& fields) {
  std::string text = fmt::format("node {} {}", own, name);
  for (const auto& [key, value] : fields.items())
    text += fmt::format(" {}={}", key, value.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
  return text;
}

std::vector<NodeEvent> events_between(const NodeMetrics& before, const NodeMetrics& now, PeerIndex own) {
  Events events;
  add_peers(before.transport, now.transport, own, events);
  add_rejections(before, now, events);
  add_too_long(before, now, events);
  events.count(EventLevel::kError, "state_too_large",
               {{"do", "raise max_state under limits in this node's cluster file, and start it again"}},
               before.oversized_states, now.oversized_states);
  add_refusals(before.transport, now.transport, events);
  add_disk(before, now, events);
  add_state(before, now, events);
  return events.take();
}

}  // namespace parley::tcp
