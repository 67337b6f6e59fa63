// What the verdicts of a campaign on servers cover.
#pragma once

#include "targets/servers/run.hpp"

namespace parley::servers {

// The kind that --nemesis calls it.
std::string drawn_kind(const Fault& fault);

// Adds the metrics from which add_campaign_scope() works.
void count_for_scope(const Run& run, VerbResult& result);
// The same for a run that is saved as a finding.
void count_in_finding(const Run& run, VerbResult& shown);

// A fault is on only if it has struck.
void add_campaign_scope(const Testbed& testbed, VerbResult& result);
// What the metrics of a run or a campaign say of outages.
std::vector<std::string> outage_lines(const std::map<std::string, double>& metrics);

}  // namespace parley::servers
