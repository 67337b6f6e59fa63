// A fault campaign: many seeded runs, in parallel; the first violation, by number of run, is shrunk and left as a trace
// that replays. The result is a function of the options and the instance alone, whatever the number of threads, unless
// `max_seconds` cuts it short. search/ makes the runs from the faults of moves/ and the steps of model/, archive/ picks
// the states to continue from, monitors/ judges progress, and shrink/ makes the trace.
#pragma once

#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/options.hpp"
#include "checker/campaign/result.hpp"
#include "protocols/core/erase.hpp"

namespace parley::faults {

CampaignResult run_campaign(const CampaignOptions& options, const ErasedConfig& config);

// REQUIRES: P::validate(config) finds no problem, and a plan in `options` none either.
template <Process P>
CampaignResult run_campaign(const CampaignOptions& options, const typename P::Config& config) {
  return run_campaign(options, erase_config<P>(config));
}

}  // namespace parley::faults
