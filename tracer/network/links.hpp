// The links between the hosts of a cluster: their faults, their delays and how much they carry.
#pragma once

#include <vector>

#include "protocols/core/random.hpp"
#include "tracer/cluster/orders.hpp"
#include "tracer/system.hpp"

namespace parley::tracer {

// Counts events down to the one that a fault waits for.
struct Watch {
  std::int64_t left = 0;
  bool has_seen = false;

  void note() { has_seen |= left > 0 && --left == 0; }
};

struct Links {
  struct End {
    std::vector<int> severed;  // by receiver
    int deaf = 0;
    bool has_power = true;
    Nanos added_delay = 0;
    std::uint64_t loss = 0;  // parts in a billion
    Nanos reordering = 0;
    Nanos duplication = 0;
    bool is_disturbed = false;  // one of those two has had an effect
    std::uint64_t sent = 0;     // bytes, with headers, to other servers
    Watch sends = {};
    bool is_stirred = false;  // a wait of one of its threads may have ended
  };

  struct Sent {
    Nanos time = 0;
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    std::uint16_t port = 0;
    std::size_t bytes = 0;
    std::size_t digest = 0;
  };

  // The last host is the clients'.
  Links(std::uint32_t hosts, std::uint64_t seed, foreign::Edition model)
      : ends(hosts, End{std::vector<int>(hosts)}), rng(seed), edition(model) {}

  bool joins_servers(std::uint32_t from, std::uint32_t to) const {
    return from != to && std::max(from, to) + 1 < ends.size();
  }
  bool is_open(std::uint32_t from, std::uint32_t to) const {
    return from == to || (ends[from].severed[to] == 0 && ends[to].deaf == 0 && ends[to].has_power);
  }
  // A client is nearer to its server than servers are to each other, so its requests can overtake their messages.
  Nanos latency_of(std::uint32_t from, std::uint32_t to) const {
    return joins_servers(from, to) ? latency : latency / 10;
  }
  // How much of a fault a link has, from both of its ends.
  std::uint64_t amount_of(std::uint64_t End::*fault, std::uint32_t from, std::uint32_t to) const {
    return joins_servers(from, to) ? ends[from].*fault + ends[to].*fault : 0;
  }
  bool draw_loss(std::uint32_t from, std::uint32_t to) {
    const std::uint64_t loss = joins_servers(from, to) ? std::max(ends[from].loss, ends[to].loss) : 0;
    return loss > 0 && rng.below(1'000'000'000) < loss;
  }
  Nanos draw_delay(std::uint32_t from, std::uint32_t to) {
    constexpr Nanos kLoopback = 20 * kMicrosecond;
    if (from == to) return kLoopback;
    const Nanos added = amount_of(&End::added_delay, from, to);
    return kLoopback + added + latency_of(from, to) / 2 + rng.below(latency_of(from, to) + 1);
  }
  void note_send(std::uint32_t from, std::uint32_t to, std::size_t bytes) {
    constexpr std::size_t kHeaderBytes = 40;
    if (!joins_servers(from, to)) return;
    ends[from].sent += kHeaderBytes + bytes;
    ends[from].sends.note();
  }
  void log_send(Nanos now, std::uint32_t from, std::uint32_t to, std::uint16_t port, std::string_view bytes) {
    constexpr std::size_t kMostLogged = 100'000;
    if (log.size() < kMostLogged)
      log.push_back({now, from, to, port, bytes.size(), std::hash<std::string_view>()(bytes)});
  }

  std::vector<End> ends;
  Rng rng;
  foreign::Edition edition;
  Nanos latency = 0;
  foreign::RunDigest traffic;
  std::vector<Sent> log;  // to tell where two runs begin to differ
};

}  // namespace parley::tracer
