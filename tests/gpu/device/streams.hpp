// A stream for each thread. CUDA promises only that a stream's work runs in order, and before a wait for it returns.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <thread>

#include "protocols/core/random.hpp"

namespace parley::gpu::device {

// Not thread-safe.
class Streams {
 public:
  // With seed 0, work runs as late as it may. With any other, random streams also advance whenever work is added.
  explicit Streams(std::uint64_t seed = 0) : is_lazy_(seed == 0), rng_(seed) {}

  void add(std::function<void()> work) {
    queues_[std::this_thread::get_id()].push_back(std::move(work));
    if (is_lazy_) return;
    for (auto& [thread, queue] : queues_) advance(queue, rng_.below(2) * rng_.below(queue.size() + 1));
  }
  // The length of the calling thread's stream so far: what an event records.
  std::uint64_t position() {
    const Queue& queue = queues_[std::this_thread::get_id()];
    return queue.done + queue.size();
  }
  void wait_until(std::uint64_t position) {
    Queue& queue = queues_[std::this_thread::get_id()];
    if (position > queue.done) advance(queue, position - queue.done);
  }
  void finish_all() {
    for (auto& [thread, queue] : queues_) advance(queue, queue.size());
  }

 private:
  struct Queue : std::deque<std::function<void()>> {
    std::uint64_t done = 0;
  };

  static void advance(Queue& queue, std::uint64_t count) {
    for (; count > 0; --count, ++queue.done) {
      queue.front()();
      queue.pop_front();
    }
  }

  bool is_lazy_;
  Rng rng_;
  std::map<std::thread::id, Queue> queues_;
};

}  // namespace parley::gpu::device
