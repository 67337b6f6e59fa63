#include "net/sim/backlog.hpp"

namespace parley::sim {

bool Backlog::wait(std::uint64_t link, std::uint64_t& taken, const Delivery& delivery) {
  if (cap_.queue == 0) return false;
  std::deque<Delivery>& queue = queues_[link];
  if (taken != kWaits) {
    taken = kWaits;
    waiting_.push_back(link);
  }
  if (queue.size() >= cap_.queue) return false;
  queue.push_back(delivery);
  return true;
}

void Backlog::take_waiting(const ProcessSet& paused) {
  std::size_t kept = 0;
  for (const std::uint64_t link : waiting_) {
    const auto place = queues_.find(link);
    std::deque<Delivery>& queue = place->second;
    std::uint64_t& taken = taken_[link];
    const std::uint64_t most = paused.contains(ProcessId{queue.front().to}) ? 0 : cap_.messages;
    for (; taken < most && !queue.empty(); ++taken) {
      received_.push_back(queue.front());
      queue.pop_front();
    }
    if (queue.empty()) {
      queues_.erase(place);
    } else {
      taken = kWaits;
      waiting_[kept++] = link;
    }
  }
  waiting_.resize(kept);
}

}  // namespace parley::sim
