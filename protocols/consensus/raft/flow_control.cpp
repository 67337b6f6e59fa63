#include "protocols/consensus/raft/flow_control.hpp"

#include <algorithm>
#include <utility>

#include "protocols/consensus/raft/handlers.hpp"

namespace parley::raft {
namespace {

constexpr std::uint64_t kPacketBytes = 1400;
constexpr std::uint64_t kEntryBytes = 20;  // roughly, without texts
constexpr std::uint64_t kLeastWindow = std::uint64_t{8} << 10U;
constexpr std::uint64_t kFirstWindow = std::uint64_t{32} << 10U;

std::uint64_t bytes_of(const Entry& entry) {
  if (!entry.command || !entry.command->operation.text) return kEntryBytes;
  const problems::TextOperation& text = *entry.command->operation.text;
  return kEntryBytes + text.name.size() + text.value.size() + text.expected.size();
}

// How many of the `most` entries after `prev` fit into `bytes`.
std::size_t entries_within(const Log& log, Index prev, std::size_t most, std::uint64_t bytes) {
  std::uint64_t sum = 0;
  for (std::size_t count = 0; count < most; ++count) {
    sum += bytes_of(log.at(prev + count + 1));
    if (sum > bytes) return count;
  }
  return most;
}

// A name and two values an entry; a message of some megabytes at most, which any deployment's frames hold.
std::size_t most_entries(const Config& config) {
  if (config.text_bytes == 0) return batch_limit(config);
  return std::clamp<std::size_t>(config.checkpoint_bytes / 3 / config.text_bytes, 1, batch_limit(config));
}

}  // namespace

// Clients whose requests together fit a packet cannot fill a link, and their leader is spared the timer.
void begin_flow_control(const Config& config, RaftContext& context) {
  if (config.n > 1 && config.clients * (kEntryBytes + std::uint64_t{3} * config.text_bytes) > kPacketBytes)
    context.set_timer(FlowDue{}, Ticks{1});
}

void on_flow_due(const Config& config, Server& server, RaftContext& context) {
  if (server.role != Role::kLeader) return;
  context.set_timer(FlowDue{}, Ticks{config.heartbeat_ticks});
  if (!server.flows) server.flows = PerProcess<Flow>(config.n, Flow{.window = kFirstWindow});
  for (ProcessId id{0}; id.value < config.n; ++id.value) {
    Flow& flow = (*server.flows)[id];
    flow.is_congested = !std::exchange(flow.has_answered, false) && large_batch_end(server, id);
    if (flow.is_congested) flow.window = std::max(flow.window / 2, kLeastWindow);
    flow.has_repeated = false;
  }
}

Entries take_batch(const Config& config, Server& leader, const ProcessSet& to, Index prev) {
  const std::size_t most = std::min<std::size_t>(most_entries(config), leader.log.last_index() - prev);
  if (!leader.flows || most == 0) return leader.log.slice(prev, most);
  PerProcess<Flow>& flows = *leader.flows;
  std::uint64_t window = UINT64_MAX;
  to.for_each([&](ProcessId id) { window = std::min(window, flows[id].window); });
  const std::size_t count = std::max<std::size_t>(1, entries_within(leader.log, prev, most, window));
  to.for_each([&](ProcessId id) {
    flows[id].sent = prev + count;
    flows[id].is_full = count < most && flows[id].window == window;
  });
  return leader.log.slice(prev, count);
}

std::optional<Index> large_batch_end(const Server& leader, ProcessId follower) {
  if (!leader.flows) return std::nullopt;
  const Progress& progress = leader.progress[follower];
  const Index prev = progress.next - 1;
  const Index sent = (*leader.flows)[follower].sent;
  if (!progress.waiting || prev < leader.log.base || sent <= prev) return std::nullopt;
  if (entries_within(leader.log, prev, sent - prev, kPacketBytes) == sent - prev) return std::nullopt;
  return sent;
}

void note_answer(Server& leader, ProcessId follower) {
  if (leader.heard) leader.heard->insert(follower);
  if (leader.flows) (*leader.flows)[follower].has_answered = true;
}

// A heartbeat may have sent a larger batch after this one, and that is still in flight.
void note_batch_accepted(Server& leader, ProcessId follower) {
  leader.progress[follower].waiting = large_batch_end(leader, follower).has_value();
  if (!leader.flows || leader.progress[follower].waiting) return;
  Flow& flow = (*leader.flows)[follower];
  if (!std::exchange(flow.is_full, false) || flow.is_congested) return;
  // Smaller windows grow faster. Otherwise one follower could keep most of the link, and the other lag without bound.
  const std::uint64_t largest = std::ranges::max(*leader.flows, {}, &Flow::window).window;
  flow.window += std::min(flow.window / 2, largest - flow.window + largest / 8);
}

bool may_repeat_batch(Server& leader, ProcessId follower) {
  return !std::exchange((*leader.flows)[follower].has_repeated, true);
}

}  // namespace parley::raft
