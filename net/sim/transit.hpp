// The messages under way in a simulation: each is counted, given to its link, and entered for its arrival.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "net/sim/links.hpp"
#include "net/sim/payload_pool.hpp"
#include "net/sim/queue.hpp"
#include "net/sim/run_result.hpp"
#include "net/sim/time_scale.hpp"

namespace parley::sim {

template <class Message>
class Transit {
 public:
  // `options` are in the unit of their TimeScale. All references must outlive this object.
  Transit(const Options& options, std::uint32_t servers, std::uint32_t processes, Queue& queue, Rng& rng,
          Counters& counters)
      : options_(options),
        scale_(options),
        n_(servers),
        uniform_(options.network.uniform() && options.pauses.empty() && !options.takes_time()),
        queue_(queue),
        network_rng_(rng),
        counters_(counters),
        links_(options.network, processes, rng),
        common_delay_(options.network.duplication <= 0 && options.pauses.empty() && !scale_.is_fine()
                          ? links_.common_delay()
                          : 0),
        sequences_(processes, 0),
        bytes_sent_(scale_.is_fine() ? processes : 0, 0) {}

  bool is_uniform() const { return uniform_; }
  PayloadPool<Message>& pool() { return pool_; }
  bool is_empty() const { return pool_.live() == 0; }
  void reorder(std::vector<Delivery>& due) { links_.reorder(due); }
  std::uint32_t next_sequence(ProcessId from) const { return sequences_[from.value]; }
  // REQUIRES: the scale is fine.
  std::uint64_t bytes_sent(ProcessId from) const { return bytes_sent_[from.value]; }

  // What is sent from now on leaves so much later than its step is taken.
  void hold_until(std::uint64_t time) { held_ = time - queue_.now(); }
  std::uint64_t leaving_at() const { return queue_.now() + held_; }

  void set_down(ProcessId process, bool is_down) {
    if (is_down) down_.insert(process);
    if (!is_down) down_.erase(process);
  }

  // An output or a write counts at once, and effects happen in order. So no crash takes back what was sent before it.
  void keep_sent(ProcessId from) {
    kept_.resize(sequences_.size());
    kept_[from.value].payloads = sequences_[from.value];
  }
  // What follows waits until the write is on the disk.
  void note_write(ProcessId from, std::uint64_t synced_at) {
    keep_sent(from);
    hold_until(synced_at);
  }

  // At a crash: what still waits for the process's CPU or disk never leaves, and takes no room on its links.
  void drop_unsent(ProcessId from) {
    kept_.resize(sequences_.size());
    Kept& kept = kept_[from.value];
    std::uint64_t last_arrival = queue_.now();
    pool_.for_each_live([&](auto& payload) {
      if (payload.key.from != from || payload.is_unsent) return;
      payload.is_unsent = payload.leaves_at > queue_.now() && payload.key.sequence >= kept.payloads;
      if (payload.is_unsent) return;
      last_arrival = std::max(last_arrival, payload.arrives_by);
      kept.leave_by = std::max(kept.leave_by, payload.leaves_at);
    });
    links_.free_by(from, last_arrival);
  }

  void send(ProcessId from, ProcessId to, Message&& message) {
    const std::uint32_t payload = add_payload(from, std::move(message));
    send_to(from, to, payload);
    if (pool_[payload].uses == 0) pool_.retire(payload);
  }

  void send(ProcessId from, const ProcessSet& receivers, Message&& message) {
    const std::uint32_t payload = add_payload(from, std::move(message));
    receivers.for_each([&](ProcessId to) { send_to(from, to, payload); });
    if (pool_[payload].uses == 0) pool_.retire(payload);
  }

  void send_all(ProcessId from, Message&& message) {
    const std::uint32_t payload = add_payload(from, std::move(message));
    if (uniform_) {
      pool_[payload].uses = 1;
      count_sent(n_ - (from.value < n_ ? 1 : 0));
      queue_.add_broadcast(payload);
      return;
    }
    if (common_delay_ != 0) return send_together(from, payload);
    const Neighbours receivers = options_.network.topology.neighbours(from, n_);
    for (std::uint32_t index = 0; index < receivers.size(); ++index) send_to(from, receivers[index], payload);
    std::uint64_t reached = receivers.size();
    if (!options_.network.changes.empty()) {
      links_.added(from, queue_.now(), added_);
      for (const ProcessId to : added_) send_to(from, to, payload);
      reached += added_.size();
    }
    const std::uint64_t others = n_ - (from.value < n_ ? 1 : 0);
    count_sent(others - reached);
    counters_.unlinked += others - reached;
    if (pool_[payload].uses == 0) pool_.retire(payload);
  }

 private:
  // The first payloads of a process, which no crash takes back.
  struct Kept {
    std::uint32_t payloads = 0;
    std::uint64_t leave_by = 0;  // as of its last crash
  };

  std::uint32_t add_payload(ProcessId from, Message&& message) {
    links_.weigh(message);
    return pool_.add(std::move(message), {from, sequences_[from.value]++}, leaving_at());
  }

  // To everybody else, when every message takes as long as any other.
  void send_together(ProcessId from, std::uint32_t payload) {
    const std::uint32_t receivers = n_ - (from.value < n_ ? 1 : 0);
    count_sent(receivers);
    pool_[payload].uses = receivers;
    if (receivers == 0) return pool_.retire(payload);
    queue_.add_to_all(leaving_at() + common_delay_, payload, from, n_);
  }

  // Of the payload that was added last.
  void count_sent(std::uint64_t receivers) {
    counters_.sent += receivers;
    counters_.bytes += receivers * links_.payload_bytes();
  }

  void send_to(ProcessId from, ProcessId to, std::uint32_t payload) {
    count_sent(1);
    const Fate fate = links_.fate(from, to, queue_.now());
    if (fate != Fate::kArrives) {
      ++(fate == Fate::kLost ? counters_.lost : counters_.unlinked);
      return;
    }
    schedule(payload, from, to);
    if (network_rng_.chance(options_.network.duplication)) {
      ++counters_.duplicated;
      schedule(payload, from, to);
    }
  }

  void schedule(std::uint32_t payload, ProcessId from, ProcessId to) {
    const std::uint64_t delay = scale_.is_fine() ? fine_delay(from, to) : links_.delay(from, to, leaving_at());
    if (delay == 0) {
      ++counters_.lost;
      return;
    }
    ++pool_[payload].uses;
    pool_[payload].arrives_by = std::max(pool_[payload].arrives_by, leaving_at() + delay);
    queue_.add(options_.awake_at(to, leaving_at() + delay), Delivery{payload, to.value});
  }

  // 0: lost. A real node uses no link to reach itself, and has no connection to one that is down.
  // On a FIFO link that would leave a gap behind older messages, which may still arrive after a restart.
  std::uint64_t fine_delay(ProcessId from, ProcessId to) {
    std::uint64_t delay = 1;
    if (options_.processing && down_.contains(to) && !options_.network.fifo) return 0;
    if (!options_.processing || from != to) {
      delay = links_.delay(from, to, leaving_at());
      bytes_sent_[from.value] += links_.payload_bytes();
    } else if (!kept_.empty() && kept_[from.value].leave_by > leaving_at()) {
      delay += kept_[from.value].leave_by - leaving_at();  // it must not overtake those from before a crash
    }
    const bool acts_per_tick = options_.network.receive_cap || options_.network.reordering > 0;
    return acts_per_tick && delay > 0 ? scale_.next_whole_tick(leaving_at() + delay - 1) - leaving_at() : delay;
  }

  const Options& options_;
  TimeScale scale_;
  std::uint32_t n_;
  bool uniform_;
  Queue& queue_;
  Rng& network_rng_;
  Counters& counters_;
  Links links_;
  std::uint64_t common_delay_;  // after which every message is delivered, once; 0: not so
  PayloadPool<Message> pool_;
  std::vector<std::uint32_t> sequences_;  // payloads sent, by process
  std::vector<Kept> kept_;                // by process; empty if steps take no time
  std::vector<std::uint64_t> bytes_sent_;
  std::uint64_t held_ = 0;
  ProcessSet down_;
  std::vector<ProcessId> added_;
};

}  // namespace parley::sim
