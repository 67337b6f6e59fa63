// The route of servers: how a campaign makes, confirms and shrinks a run.
#pragma once

#include "targets/servers/run.hpp"
#include "verbs/driver/route.hpp"

namespace parley::servers {

struct CampaignOptions {
  std::function<Plan(std::uint64_t run)> plan_of;
  bool shrinks = false;
  // Returns the lines and files that tell of a run, under this name.
  std::function<VerbResult(const Run& run, const std::string& name)> present;
  // Optional. It sees the first run, even an interrupted one, and may refuse a cluster that has not started.
  std::function<void(const Run& run)> inspect_first = {};
};

// Both arguments must outlive it.
driver::Route route_of(const Testbed& testbed, const CampaignOptions& options);

// The same faults and conditions in another run; attempt 0 is the plan itself.
Plan reseeded(Plan plan, std::uint64_t seed, std::uint64_t attempt);

}  // namespace parley::servers
