// From a violating run to a short trace that the reference interpreter has replayed. shrink_core.hpp proposes smaller
// lists of events, and run_shrinker.hpp runs each to see whether the violation remains. smaller_values.hpp shrinks the
// values in the steps, and repeats.hpp finds where a liveness trace begins to repeat itself.
#pragma once

#include "checker/campaign/result.hpp"
#include "checker/campaign/search/route.hpp"

namespace parley::faults::campaign {
class SuspectedStall;
}

// What a scenario needs beside the finding's trace.
struct parley::faults::Circumstances {
  CampaignOptions options;
  Case least;
  std::vector<double> clocks = {};
  campaign::Healing healing = {};
  bool has_flexible_timers = false;
  bool is_livelock = false;
  std::vector<std::uint64_t> origins = {};
  std::vector<campaign::Pause> pauses = {};
  std::shared_ptr<const campaign::SuspectedStall> suspect = {};  // given: the violation is yet to be confirmed
};

namespace parley::faults::campaign {

// A smaller run must break nothing that this one left whole.
Goal goal_of(const CampaignInstance& instance, const RecordedRun& recorded);

// Of `least`, which shows the violation of `recorded`. None if the reference interpreter disagrees.
std::optional<Finding> describe_case(const CampaignInstance& instance, const ErasedConfig& config,
                                     const RecordedRun& recorded, const Case& least);

// The same of a shorter run; none also if `recorded` violates nothing.
std::optional<Finding> shrunk_finding(const CampaignOptions& options, const CampaignInstance& instance,
                                      const ErasedConfig& config, const RecordedRun& recorded, Cutoff& cutoff);

// An EnvironmentError, for a run that has ended otherwise when it was repeated.
[[noreturn]] void throw_unrepeatable();

// Throws EnvironmentError if the run passes when it is repeated.
Finding finding_of(const CampaignOptions& options, const CampaignInstance& instance, const Route& route,
                   Cutoff& cutoff);

}  // namespace parley::faults::campaign
