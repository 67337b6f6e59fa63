// Runs a whole scenario: its steps, its expectations, and then a campaign's healthy phase.
#pragma once

#include "checker/campaign/search/route.hpp"
#include "checker/scenario/scenario.hpp"

namespace parley::scenario {

struct Remark {
  Step step;
  std::string text;
};

struct Played {
  faults::campaign::RecordedRun run;
  std::vector<Remark> skipped;  // steps that the code does not allow
  std::optional<Remark> unmet;  // the first expectation or scripted step that fails, unless a property is violated
  std::size_t last_line = 0;    // where the run ended; 0: in the healthy phase
  bool was_cut = false;         // by CampaignOptions::stop
  PropertySet tested = {};
  bool has_tossed = false;          // a common coin
  bool has_pending_events = false;  // timers or messages, at the end

  bool violates() const { return run.failure ? !run.is_abandoned : !run.ending.outcome.violated().empty(); }
};

// Checks the properties in `instance.judged`. `plan` has faults beside those that the scenario declares. Throws
// InputError.
Played run_scenario(const Scenario& scenario, const faults::CampaignInstance& instance,
                    const faults::FaultPlan& plan = {}, bool doubts_stalls = true);

}  // namespace parley::scenario
