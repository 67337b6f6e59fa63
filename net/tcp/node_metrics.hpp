// What a node counts.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

#include "net/tcp/shape.hpp"
#include "net/tcp/transport_types.hpp"
#include "net/wire/envelope.hpp"
#include "protocols/core/process.hpp"

namespace parley::tcp {

struct NamedCount {
  std::string_view name;
  std::uint64_t count = 0;
};

// Of the log (group_commit.hpp).
struct GroupCommitMetrics {
  std::uint64_t entries = 0;
  std::uint64_t bytes = 0;
  std::uint64_t syncs = 0;
  std::uint64_t full = 0;  // attempts in a row that found no space
  std::chrono::nanoseconds sync_time{0};
  std::uint64_t waiting = 0;  // entries appended and not yet durable
};

// A signature that is known to be valid is not verified or counted again.
struct SignatureMetrics {
  std::uint64_t verified = 0;
  std::uint64_t dispatched = 0;  // of these, off the event loop
  std::uint64_t on_device = 0;   // of these, by an accelerator
  std::uint64_t batches = 0;
  std::uint64_t largest_batch = 0;
};

// What a node found when it opened its log. All false without one.
struct LogOpening {
  bool is_empty = false;
  bool is_copy = false;         // as in WalRecovery
  std::uint64_t cut_bytes = 0;  // likewise
};

struct NodeMetrics {
  LogOpening opening;
  std::uint64_t steps = 0;
  std::uint64_t delivered = 0;  // messages given to the handler
  std::uint64_t sent = 0;       // payloads, a broadcast is one
  std::uint64_t outputs = 0;
  std::uint64_t held_steps = 0;  // waiting for the disk now
  std::uint64_t held_bytes = 0;
  std::uint64_t bad_messages = 0;  // the codec refused
  std::uint64_t bad_signatures = 0;
  std::uint64_t dropped_held = 0;   // messages dropped because too much waits for the disk
  std::uint64_t undeliverable = 0;  // sends that the transport refused (queue full, too long) or to nobody
  std::vector<NamedCount> delivered_by_type;
  std::vector<Gauge> gauges;  // of the protocol's state now, where it has any: its term, view, commit index
  wire::EnvelopeCounters envelopes;
  GroupCommitMetrics log;
  ShaperMetrics shaper;
  TransportMetrics transport;
  bool trace_failed = false;
  std::uint64_t oversized_states = 0;  // transfers that exceeded max_state
  std::uint64_t oversized_messages = 0;  // its own, which exceeded max_frame
  SignatureMetrics signatures = {};
  std::uint64_t sent_copies = 0;  // one for each receiver, as the simulator counts
};

}  // namespace parley::tcp
