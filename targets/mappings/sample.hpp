// The runs of a campaign, kept as seeds so that any of them can be made again.
#pragma once

#include "checker/campaign/result.hpp"
#include "targets/mappings/events.hpp"
#include "verbs/test/engines.hpp"

namespace parley::mappings {

class CampaignSample {
 public:
  // Makes `verb.runs` runs of the experiment's instance. Throws InputError.
  CampaignSample(Experiment experiment, const VerbOptions& verb, const verbs::AdaptCampaign& adapt);

  // Leaves out the runs in which a correct process's handler fails.
  std::size_t size() const { return routes_.size(); }
  const faults::CampaignResult& campaign() const { return campaign_; }

  void for_each_event(std::size_t run, EventSink sink) const;
  world::Trace trace(std::size_t run) const;
  // Of the first run that violates a safety property of the protocol; not shrunk.
  std::optional<world::Trace> counterexample() const;

 private:
  faults::campaign::RecordedRun record(std::size_t run) const;

  Experiment experiment_;
  std::vector<faults::CampaignInstance> instances_;
  std::vector<faults::campaign::Route> routes_;
  faults::CampaignResult campaign_;
};

}  // namespace parley::mappings
