// Keeps a leader from overfilling its link. No safety rests on it.
//
// A heartbeat repeats the batch in flight only if that fits a packet. Otherwise it asks whether the follower has the
// batch's last entry, and only a refusal brings the batch again.
//
// Heartbeats queue behind batches, so a batch that takes too long starts an election. Each follower therefore has a
// window in bytes. It halves when the follower has answered nothing for a heartbeat period, and otherwise grows with
// each batch that filled it. Latency alone causes no such silence, so a long link gets a large window.
#pragma once

#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

void begin_flow_control(const Config& config, Context<Protocol>& context);
void on_flow_due(const Config& config, Server& server, Context<Protocol>& context);

// The entries after `prev` that `to` may be sent now, and which then count as in flight. REQUIRES: the log has `prev`.
Entries take_batch(const Config& config, Server& leader, const ProcessSet& to, Index prev);

// The last index of the batch in flight, if that is too large to repeat unasked.
std::optional<Index> large_batch_end(const Server& leader, ProcessId follower);

void note_answer(Server& leader, ProcessId follower);
void note_batch_accepted(Server& leader, ProcessId follower);
// Once per period, however many refusals have queued up. REQUIRES: large_batch_end(leader, follower).
bool may_repeat_batch(Server& leader, ProcessId follower);

}  // namespace parley::raft
