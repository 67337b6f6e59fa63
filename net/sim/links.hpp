// What becomes of a message between sending and arrival: lost where there is no link, by chance or by a partition;
// held up by a queue; under way for as long as its link takes. State is kept only for senders or links that queue.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "net/sim/due.hpp"
#include "net/sim/options.hpp"
#include "net/sim/wire_size.hpp"
#include "protocols/core/codec.hpp"

namespace parley::sim {

enum class Fate : std::uint8_t { kArrives, kLost, kUnlinked };

class Links {
 public:
  // `network` and `rng` must outlive the links. `processes` counts clients too.
  Links(const Network& network, std::uint32_t processes, Rng& rng);

  // Of a message sent at tick `now`. Draws once where its link loses messages.
  Fate fate(ProcessId from, ProcessId to, std::uint64_t now) {
    if (loses_nothing_ && to.value < processes_) return Fate::kArrives;
    if (from == to) return Fate::kArrives;  // by no link
    if (to.value >= processes_ || separated(from, to, now)) return Fate::kLost;
    if (!linked(from, to, now)) return Fate::kUnlinked;
    const double loss = settings_.empty() ? network_->loss : loss_of(from, to);
    return rng_->chance(loss) ? Fate::kLost : Fate::kArrives;
  }

  // Notes the size of what is sent next, if the network counts or limits bytes.
  template <class Message>
  void weigh(const Message& message) {
    if (!weighs_) return;
    encoded_.clear();
    encode_to(message, encoded_);
    payload_bytes_ = encoded_.size();
    if (network_->signature_bytes == 0) return;
    payload_bytes_ = wire_size(reflect::const_ref(message), payload_bytes_, network_->signature_bytes,
                               network_->aggregate_signatures);
  }
  std::size_t payload_bytes() const { return payload_bytes_; }

  // Ticks until it arrives; 0 when a queue had no room for it.
  std::uint64_t delay(ProcessId from, ProcessId to, std::uint64_t now) {
    if (common_delay_ != 0) return common_delay_;
    if (is_plain_) return network_->scheduler == Scheduler::kRounds ? 1 : network_->latency.sample(*rng_);
    return special_delay(from, to, now);
  }

  // What `delay` is for all messages, where none is lost and there are all links; else 0.
  std::uint64_t common_delay() const { return common_delay_; }

  // Whether there is a link at tick `now`, which never decreases from call to call.
  bool linked(ProcessId from, ProcessId to, std::uint64_t now) {
    if (!network_->changes.empty())
      if (const auto changed = change(from, to, now)) return *changed;
    return is_complete_ || network_->topology.has_link(from, to);
  }

  // The processes to which `from` has got a link that its topology does not have, in order of their numbers.
  void added(ProcessId from, std::uint64_t now, std::vector<ProcessId>& to);

  // Cancels what is booked on the links of `from` beyond that tick.
  void free_by(ProcessId from, std::uint64_t tick);

  // Of what is due at one tick, some change places with later ones.
  void reorder(std::vector<Delivery>& due);

 private:
  __extension__ using Wide = unsigned __int128;

  std::optional<bool> change(ProcessId from, ProcessId to, std::uint64_t now);
  void advance(std::uint64_t now);
  bool separated(ProcessId from, ProcessId to, std::uint64_t now) const;
  const LinkSetting* setting(ProcessId from, ProcessId to) const;
  double loss_of(ProcessId from, ProcessId to) const;
  std::uint64_t flight(ProcessId from, ProcessId to) const;
  std::optional<std::uint64_t> transmit(ProcessId from, ProcessId to, std::uint64_t now);
  std::uint64_t special_delay(ProcessId from, ProcessId to, std::uint64_t now);

  const Network* network_;
  std::uint32_t processes_;
  Rng* rng_;
  bool is_plain_;
  bool is_complete_;
  bool loses_nothing_;  // and every link exists, always
  bool weighs_ = network_->count_bytes || (network_->bandwidth && network_->bandwidth->in_bytes);
  Bytes encoded_;
  std::size_t payload_bytes_ = 0;
  std::uint64_t common_delay_ = 0;
  std::unordered_map<std::uint64_t, const LinkSetting*> settings_;  // by link
  std::map<std::uint64_t, bool> changed_;                           // links that are other than in the topology
  std::size_t changes_done_ = 0;
  // When the sender, or the link, is free again, in ticks times Bandwidth::messages.
  std::vector<Wide> free_sender_;
  std::unordered_map<std::uint64_t, Wide> free_link_;
  std::unordered_map<std::uint64_t, std::uint64_t> last_arrival_;  // by link, where links are ordered
};

constexpr std::uint64_t link_key(ProcessId from, ProcessId to) {
  return (std::uint64_t{from.value} << 32) | to.value;
}

}  // namespace parley::sim
