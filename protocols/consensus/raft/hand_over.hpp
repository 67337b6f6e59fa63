// Leadership transfer (Ongaro's thesis, section 3.10) when a server is told to stop, so that nobody waits for a
// timeout.
//
// The leader sends its followers what they lack, tells the most advanced one to stand at once, and steps down. Once it
// has heard from the new leader, it tells the clients. Both messages are a Redirect with request 0, which no client
// uses and earlier releases ignore. They start an election or move a request, and either is safe at any time.
//
// The order to stop comes from outside, like the facts of a first start: the runtime fires HeartbeatDue, and later
// ElectionTimeout, with kStopLabel among their choices (protocols/core/node_signals.hpp).
#pragma once

#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

inline constexpr std::uint32_t kHandOverRequest = 0;

// Before a server's timer. Returns whether this has been its whole step.
bool on_order_to_stop(const Config& config, Server& server, Context<Protocol>& context);
// At a client.
void on_handed_over(const Config& config, Client& client, ProcessId from, ProcessId leader, Context<Protocol>& context);

}  // namespace parley::raft
