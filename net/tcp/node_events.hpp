// What happened to a node between two looks at its counters, as events for a log. However much of one kind happens, a
// look yields one event for it with the count: whoever floods a node cannot flood its log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "net/tcp/node_metrics.hpp"

namespace parley::tcp {

enum class EventLevel : std::uint8_t { kInfo, kWarning, kError };

struct NodeEvent {
  EventLevel level = EventLevel::kInfo;
  std::string name;               // snake_case
  nlohmann::ordered_json fields;  // an object of numbers and texts
};

// As in: node 2 refused reason="wrong_key" count=3
std::string event_text(PeerIndex own, std::string_view name, const nlohmann::ordered_json& fields);

// Of the node `own`:
//   peer_up                 peer
//   peer_down               peer, reason        a connection that ended; and, with seconds and what to do, each time a
//   node
//                                               has been away twice as long, from 2 seconds on
//   refused                 reason, count       incoming connections that were turned away (refusal.hpp), with what to
//   do;
//                                               claims_to_be: the peers in whose name they came
//   rejected                reason, count       messages of peers that are no such
//   dropped                 peer, count         frames that its queue had no room for
//   throttled               peer, count         pauses for the rate limit
//   disk_full, disk_has_room; trace_failed
//   state                   what changed of the protocol's term, view or leadership
std::vector<NodeEvent> events_between(const NodeMetrics& before, const NodeMetrics& now, PeerIndex own);

}  // namespace parley::tcp
