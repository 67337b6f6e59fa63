// What a search tells its caller while it runs.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

namespace parley::faults {

struct Finding;

// Each member is optional, and is called on the thread that began the search.
struct SearchWatcher {
  // The runs and the effort since the last call. `counted` is as in CampaignResult.
  std::function<void(std::uint64_t runs, double effort, const std::vector<bool>& counted)> advanced = {};
  // A violation that the reference interpreter has repeated, before it is shrunk.
  std::function<void(Finding&)> found = {};
  // The beginning of a run that left its `property` undecided, once for each property.
  std::function<void(Finding&)> undecided = {};
};

}  // namespace parley::faults
