// Selecting from lists of packets.
#pragma once

#include <bit>
#include <vector>

#include "checker/campaign/model/snapshot.hpp"

namespace parley::faults::campaign {

template <class Predicate>
void move_packets(std::vector<Packet>& from, std::vector<Packet>& to, const Predicate& is_wanted) {
  std::size_t kept = 0;
  for (std::size_t index = 0; index < from.size(); ++index) {
    if (is_wanted(from[index])) {
      to.push_back(std::move(from[index]));
    } else {
      from[kept++] = std::move(from[index]);
    }
  }
  from.resize(kept);
}

// Every kind is equally likely, so that heartbeats do not hide the rare messages.
template <class Predicate>
const Packet* draw_by_kind(Rng& rng, const std::vector<Packet>& packets, const Predicate& is_wanted) {
  const auto kind_of = [&](const Packet& packet) { return is_wanted(packet) ? Barrier::bit(packet.kind) : 0; };
  std::uint64_t kinds = 0;
  for (const Packet& packet : packets) kinds |= kind_of(packet);
  if (kinds == 0) return nullptr;
  for (std::uint64_t skip = rng.below(static_cast<std::uint64_t>(std::popcount(kinds))); skip > 0; --skip)
    kinds &= kinds - 1;
  const auto is_of_kind = [&](const Packet& packet) { return kind_of(packet) == (kinds & -kinds); };
  std::uint64_t skip = rng.below(static_cast<std::uint64_t>(std::ranges::count_if(packets, is_of_kind)));
  return &*std::ranges::find_if(packets, [&](const Packet& packet) { return is_of_kind(packet) && skip-- == 0; });
}

}  // namespace parley::faults::campaign
