// Messages found by what they say, not by their number, which changes as soon as an earlier event is left out.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/campaign/shrink/case.hpp"
#include "net/world/world.hpp"

namespace parley::faults {

// Of one world, which must outlive it.
template <Process P>
class SentIndex {
 public:
  explicit SentIndex(const world::World<P>& world) : world_(world), senders_(world.size()) {}

  // To be called after each step of `from`; returns the number of its payloads that were known before.
  std::size_t note_sent(ProcessId from) {
    Sender& sender = senders_[from.value];
    const std::size_t known = sender.contents.size();
    for (std::size_t sequence = known; sequence < world_.sent(from).size(); ++sequence) {
      const std::uint64_t content = hash64(world_.sent(from)[sequence].message);
      sender.contents.push_back(content);
      sender.saying[content].push_back(static_cast<std::uint32_t>(sequence));
    }
    return known;
  }

  MessageIdentity identity(world::MessageKey key, ProcessId to) const {
    const std::uint64_t content = senders_[key.from.value].contents[key.sequence];
    const std::vector<std::uint32_t>& sequences = copies(key.from, content, to).sequences;
    return {content, static_cast<std::uint32_t>(std::ranges::lower_bound(sequences, key.sequence) - sequences.begin())};
  }

  // The number of the message that `delivery` means. Where that occurrence was not sent, or has arrived, the first one
  // that has not: protocols that say the same in every period would else lose all later ones with any that is left out.
  std::optional<std::uint32_t> find(const Item& delivery) const {
    const ProcessId from = delivery.key.from;
    if (from.value >= senders_.size() || !senders_[from.value].saying.contains(delivery.message.content))
      return std::nullopt;
    Copies& same = copies(from, delivery.message.content, delivery.process);
    const auto waits = [&](std::size_t at) { return !has_arrived({from, same.sequences[at]}, delivery.process); };
    const std::size_t meant = delivery.message.occurrence;
    if (meant < same.sequences.size() && (delivery.again || waits(meant))) return same.sequences[meant];
    while (same.arrived < same.sequences.size() && !waits(same.arrived)) ++same.arrived;
    return same.arrived < same.sequences.size() ? std::optional(same.sequences[same.arrived]) : std::nullopt;
  }

  bool has_arrived(world::MessageKey key, ProcessId to) const {
    return world_.sent(key.from)[key.sequence].delivered.contains(to);
  }

  bool is_addressed(ProcessId from, std::size_t sequence, ProcessId to) const {
    return world_.sent(from)[sequence].addresses(from, to, world_.server_count());
  }

 private:
  // The payloads of one sender and content that are addressed to one receiver. A stalled run repeats a message
  // many thousand times, so they are not counted anew at each delivery.
  struct Copies {
    std::vector<std::uint32_t> sequences;
    std::size_t scanned = 0;  // of Sender::saying
    std::size_t arrived = 0;  // at least so many of the first have
  };

  struct Sender {
    std::vector<std::uint64_t> contents;                                   // by sequence number
    std::unordered_map<std::uint64_t, std::vector<std::uint32_t>> saying;  // its sequence numbers, ascending
    mutable std::map<std::pair<std::uint64_t, ProcessId>, Copies> copies;  // by content and receiver, once asked for
  };

  Copies& copies(ProcessId from, std::uint64_t content, ProcessId to) const {
    const Sender& sender = senders_[from.value];
    const std::vector<std::uint32_t>& all = sender.saying.at(content);
    Copies& known = sender.copies[{content, to}];
    for (; known.scanned < all.size(); ++known.scanned)
      if (is_addressed(from, all[known.scanned], to)) known.sequences.push_back(all[known.scanned]);
    return known;
  }

  const world::World<P>& world_;
  std::vector<Sender> senders_;
};

}  // namespace parley::faults
