// A saved world, named by the way to it. A copy of the world is only a cache: it can be dropped, and is then restored
// by making the moves again. So neither memory nor threads change what a campaign does.
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <vector>

#include "checker/campaign/model/snapshot.hpp"

namespace parley::faults::campaign {

// So many moves, drawn from this seed. The first leg of a run also draws its Setup.
struct Leg {
  std::uint64_t seed = 0;
  std::uint32_t moves = 0;
  bool watches_probe = false;  // as in Execution
};

struct Waypoint {
  std::shared_ptr<const Waypoint> parent;
  Leg leg;
  std::uint32_t instance = 0;
  mutable std::weak_ptr<const Snapshot> copy = {};  // guarded by the WorldCache
};

// From the start of the run; none for null.
std::vector<Leg> legs_to(const Waypoint* waypoint);

// Keeps the latest copies, up to about `bytes`. Thread-safe.
class WorldCache {
 public:
  explicit WorldCache(std::size_t bytes) : most_bytes_(bytes) {}

  std::shared_ptr<const Snapshot> find(const Waypoint& waypoint);
  void keep(const Waypoint& waypoint, const Snapshot& world);

 private:
  std::mutex mutex_;
  std::deque<std::pair<std::shared_ptr<const Snapshot>, std::size_t>> copies_;  // with their sizes, the oldest first
  std::size_t most_bytes_;
  std::size_t bytes_ = 0;
};

}  // namespace parley::faults::campaign
