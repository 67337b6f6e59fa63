// Messages found by what they say, not by their number, which changes as soon as an earlier event is left out.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "checker/campaign/case.hpp"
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
    const Sender& sender = senders_[key.from.value];
    const std::uint64_t content = sender.contents[key.sequence];
    std::uint32_t occurrence = 0;
    for (const std::uint32_t earlier : sender.saying.at(content)) {
      if (earlier >= key.sequence) break;
      occurrence += is_addressed(key.from, earlier, to) ? 1U : 0U;
    }
    return {content, occurrence};
  }

  // The number of the message that `delivery` means. Where that occurrence was not sent, or has arrived, the first one
  // that has not: protocols that say the same in every period would else lose all later ones with any that is left out.
  std::optional<std::uint32_t> find(const Item& delivery) const {
    const ProcessId from = delivery.key.from;
    if (from.value >= senders_.size()) return std::nullopt;
    const auto same = senders_[from.value].saying.find(delivery.message.content);
    if (same == senders_[from.value].saying.end()) return std::nullopt;
    std::optional<std::uint32_t> waiting;
    std::uint32_t occurrence = 0;
    for (const std::uint32_t sequence : same->second) {
      if (!is_addressed(from, sequence, delivery.process)) continue;
      const bool waits = !has_arrived({from, sequence}, delivery.process);
      if (occurrence++ == delivery.message.occurrence && (waits || delivery.again)) return sequence;
      if (waits && !waiting) waiting = sequence;
    }
    return waiting;
  }

  bool has_arrived(world::MessageKey key, ProcessId to) const {
    return world_.sent(key.from)[key.sequence].delivered.contains(to);
  }

  bool is_addressed(ProcessId from, std::size_t sequence, ProcessId to) const {
    return world_.sent(from)[sequence].addresses(from, to, world_.server_count());
  }

 private:
  struct Sender {
    std::vector<std::uint64_t> contents;                                   // by sequence number
    std::unordered_map<std::uint64_t, std::vector<std::uint32_t>> saying;  // its sequence numbers, ascending
  };

  const world::World<P>& world_;
  std::vector<Sender> senders_;
};

}  // namespace parley::faults
