// Shrinks a campaign's run that conformance rejects, with the passes that shrink a violation.
#pragma once

#include <span>
#include <string>

#include "checker/campaign/model/recording.hpp"
#include "checker/campaign/run_campaign.hpp"
#include "checker/campaign/search/cutoff.hpp"
#include "checker/campaign/search/route.hpp"
#include "checker/campaign/shrink/case.hpp"
#include "verbs/conform/proof.hpp"

namespace parley::verbs {

struct RejectedRun {
  faults::FaultPlan plan;
  std::span<const world::Event<faults::Mixed<Erased>>> events;
  faults::Outcome outcome;
  std::string reason;
  const faults::campaign::RecordedRun* recorded = nullptr;  // without it, times and losses are unknown
};

// The result is rejected by the same rule of the model, and still violates the properties that `run` violates.
faults::Case shrink_rejection(const RejectedRun& run, const MappedModel& mapped,
                              const faults::CampaignInstance& instance, const faults::CampaignOptions& options,
                              faults::Cutoff& cutoff);

}  // namespace parley::verbs
