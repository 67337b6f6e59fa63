// What waits before receivers that take so many messages a tick from each link: a queue for each link that has one.
#pragma once

#include <cstdint>
#include <deque>
#include <unordered_map>
#include <vector>

#include "net/sim/due.hpp"
#include "net/sim/link_counts.hpp"
#include "net/sim/options.hpp"

namespace parley::sim {

class Backlog {
 public:
  explicit Backlog(const ReceiveCap& cap) : cap_(cap) {}

  bool empty() const { return waiting_.empty(); }

  // Takes what is due at a tick (`key_of` says of a delivery which link it came by) and leaves in `due` what is
  // received in it: first what waited, link by link in the order in which they began to wait, then what has just
  // arrived. What no queue had room for goes to `lost`. What waits for the `paused` goes on waiting.
  template <class KeyOf>
  void admit(std::vector<Delivery>& due, KeyOf&& key_of, std::vector<Delivery>& lost, const ProcessSet& paused = {}) {
    taken_.begin_tick(waiting_.size() + due.size());
    received_.clear();
    take_waiting(paused);
    for (const Delivery& delivery : due) {
      const std::uint64_t link = key_of(delivery);
      std::uint64_t& taken = taken_[link];
      if (taken < cap_.messages) {
        ++taken;
        received_.push_back(delivery);
      } else if (!wait(link, taken, delivery)) {
        lost.push_back(delivery);
      }
    }
    due.swap(received_);
  }

 private:
  static constexpr std::uint64_t kWaits = ~std::uint64_t{0};  // in place of a count: the link has a queue

  // Whether there was room.
  bool wait(std::uint64_t link, std::uint64_t& taken, const Delivery& delivery);
  void take_waiting(const ProcessSet& paused);

  ReceiveCap cap_;
  std::unordered_map<std::uint64_t, std::deque<Delivery>> queues_;  // by link; none is empty
  std::vector<std::uint64_t> waiting_;                              // its keys, in the order in which they came
  LinkCounts taken_;                                                // at this tick
  std::vector<Delivery> received_;
};

}  // namespace parley::sim
