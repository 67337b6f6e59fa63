// The search of every campaign. It makes runs in generations, between which the archive learns. Each thread has a
// worker (worker.hpp), whose runs start afresh or continue from the archive. Seeds name a run (route.hpp), so it can be
// made again, and work is counted rather than timed (effort.hpp), so a seed always gets the same runs.
#pragma once

#include <functional>
#include <optional>
#include <span>

#include "checker/campaign/result.hpp"
#include "checker/campaign/search/route.hpp"

namespace parley::faults::campaign {

struct SearchTarget {
  std::span<const CampaignInstance> instances;
  // Makes a finding of the first violating run.
  std::function<Finding(const Route&, Cutoff&)> explain;
  // Optional and thread-safe: a further check of each run that ends. It may count in Coverage::witnessed, which has
  // `counters` entries for it after those of the properties.
  std::function<bool(const Route&, Coverage&)> rejects = {};
  std::size_t counters = 0;
};

CampaignResult search(const CampaignOptions& options, const SearchTarget& target);

}  // namespace parley::faults::campaign
