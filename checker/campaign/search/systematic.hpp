// The systematic part of a campaign. Sampling delivers whole rounds, and so seldom makes the few exact departures from
// the timely run that some bugs need. The explorer's bounded search (checker/explore/schedules) tries all runs with 0,
// 1, 2, ... departures, without faulty processes. What it finds is only a candidate, which a campaign then repeats.
#pragma once

#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/result.hpp"

namespace parley::faults::campaign {

// It suits small untimed systems with timeouts. Against Byzantine processes, sampling makes better use of the effort.
bool suits_systematic_search(const CampaignInstance& instance);

struct SystematicResult {
  Coverage coverage;  // only its work
  bool was_cut = false;
  std::string scope;                          // what was checked, for people
  std::function<void(Execution&)> candidate;  // as CampaignOptions::opening; empty: nothing was found
};

// Checks the instance's `always` properties.
SystematicResult search_systematically(const CampaignInstance& instance, double effort);

}  // namespace parley::faults::campaign
