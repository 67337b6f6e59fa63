// Many runs of a cluster of servers, over threads and MPI ranks, and what they add up to.
#pragma once

#include "experiment/servers/run.hpp"

namespace parley::servers {

struct CampaignOptions {
  std::function<Plan(std::uint64_t run)> plan_of;
  std::uint64_t runs = UINT64_MAX;
  double seconds = 1e9;  // no run begins after so many, or after so much CPU time
  double cpu_seconds = 1e9;
  bool keeps_going = false;  // for violations of other properties
  bool shrinks = false;
  // Returns the lines and files that tell of a run, under a name such as "counterexample".
  std::function<cli::VerbResult(const Run& run, const std::string& name)> present;
};

// Fills in verdicts, metrics, lines and files. Sets `failure` if the first run did not start. Throws EnvironmentError.
cli::VerbResult run_campaign(const Testbed& testbed, const CampaignOptions& options, std::string& failure);

// The same faults and conditions in another run; attempt 0 is the plan itself.
Plan reseeded(Plan plan, std::uint64_t seed, std::uint64_t attempt);

}  // namespace parley::servers
