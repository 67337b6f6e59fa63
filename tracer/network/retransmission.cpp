// What becomes of a TCP segment that a link does not carry. The timers are Linux's defaults (tcp(7)).
#include <algorithm>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include "tracer/network/tcp.hpp"

namespace parley::tracer {

// A frozen host finds its packets in a queue. Clients do not back off, so that they see when a server is back.
bool Tcp::is_held(const Socket& from) const {
  if (links_.is_open(from.host, from.remote_host)) return false;
  return links_.edition == foreign::Edition::kFirst || links_.ends[from.remote_host].deaf > 0 ||
         !links_.joins_servers(from.host, from.remote_host);
}

bool Tcp::is_lost(Socket& from, Nanos now) {
  if (!links_.is_open(from.host, from.remote_host)) return true;
  const Socket::Segment& segment = from.outgoing.front();
  // Without a way back no handshake ends, and data flows only until the sender's first timeout.
  const bool is_one_way = links_.ends[from.remote_host].severed[from.host] > 0;
  from.window_closes = is_one_way ? std::min(from.window_closes, now + timeout_of(from)) : kForever;
  if (is_one_way && (segment.kind == Kind::kSyn || now >= from.window_closes)) return true;
  // What has waited behind another segment travels with it.
  return segment.due == now && links_.draw_loss(from.host, from.remote_host);
}

Nanos Tcp::timeout_of(const Socket& from) const {
  constexpr Nanos kLeast = 200 * kMillisecond;
  constexpr Nanos kMost = 120 * kSecond;
  constexpr unsigned kLinearSyns = 4;  // tcp_syn_linear_timeouts
  constexpr unsigned kMostDoublings = 10;
  const bool shakes_hands = from.outgoing.front().kind <= Kind::kSynAck;
  const Nanos first = shakes_hands ? kSecond : kLeast + 2 * links_.latency;
  const unsigned doublings = from.retries - std::min(from.retries, shakes_hands ? kLinearSyns : 0);
  return std::min(first << std::min(doublings, kMostDoublings), kMost);
}

// Linux does not repeat a reset, but answers the peer's next probe with another. So here a reset is never given up.
void Tcp::retransmit(Socket& from, Nanos now) {
  constexpr Nanos kSynPatience = 127 * kSecond;   // tcp_syn_retries
  constexpr Nanos kDataPatience = 924 * kSecond;  // tcp_retries2
  Socket::Segment& segment = from.outgoing.front();
  if (pollfd relay{from.relay.get(), 0, 0}; segment.kind == Kind::kSyn && TEMP_FAILURE_RETRY(poll(&relay, 1, 0)) > 0)
    return abort(from, 0);  // its program has closed it
  if (from.retries == 0) from.first_lost = now;
  const Nanos asked = static_cast<Nanos>(from.option(IPPROTO_TCP, TCP_USER_TIMEOUT)) * kMillisecond;
  const Nanos patience = asked > 0 ? asked : segment.kind == Kind::kSyn ? kSynPatience : kDataPatience;
  const Nanos deadline = segment.kind == Kind::kReset ? kForever : from.first_lost + patience;
  if (now >= deadline) {
    abort(from, ETIMEDOUT);
    if (from.peer != nullptr) post(from, Kind::kReset, now);
    return;
  }
  segment.due = std::min(now + timeout_of(from), deadline);
  ++from.retries;
  schedule(from, now);
}

// A queue between servers empties in fast motion, and each connection lags by a time of its own. So messages that were
// sent at about the same time meet in any order.
void Tcp::release_held(Nanos now) {
  constexpr Nanos kSpeedUp = 10;
  constexpr Nanos kLongestBacklog = 15 * kSecond;  // anything older comes at once
  const auto is_released = [this](const Socket* socket) { return !is_held(*socket); };
  Nanos oldest = now;
  for (const Socket* socket : held_)
    if (is_released(socket) && !socket->outgoing.empty()) oldest = std::min(oldest, socket->outgoing.front().due);
  if (links_.edition != foreign::Edition::kFirst) oldest = std::max(oldest, now - kLongestBacklog);
  for (Socket* socket : held_) {
    if (!is_released(socket)) continue;
    arrivals_.emplace(now, socket);
    if (!links_.joins_servers(socket->host, socket->remote_host)) continue;
    const Nanos lag = links_.rng.below((now - oldest) / 2 + 1);
    for (Socket::Segment& segment : socket->outgoing)
      if (segment.due <= now) segment.due = now + (lag + std::max(segment.due, oldest) - oldest) / kSpeedUp;
  }
  std::erase_if(held_, is_released);
}

}  // namespace parley::tracer
