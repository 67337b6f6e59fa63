// The one driver of campaigns (docs/decisions/0026-one-campaign-driver.md). It has a route (route.hpp) make runs until
// the budget (budget.hpp) is spent, sorts findings by cause (groups.hpp), and keeps what it learns in a journal
// (journal.hpp), from which a campaign can resume.
#pragma once

#include <atomic>

#include "experiment/ranks.hpp"
#include "verbs/driver/journal.hpp"

namespace parley::driver {

struct Plan {
  Budget budget;
  bool keeps_going = false;  // after a new finding
  std::vector<Cause> known = {};
  std::optional<std::uint64_t> max_memory_mib = {};
  const std::atomic<bool>* stop = nullptr;
  experiment::Ranks* ranks = nullptr;
};

// Where a campaign's findings and progress go. Only the first rank's is called.
class Recorder {
 public:
  virtual ~Recorder() = default;

  // Replaces the files of the group. Returns whether they are stored.
  virtual bool save(Group& group, const VerbResult& shown) = 0;
  // For the files of a run whose shrunk form has been saved under another name, or is nothing new.
  virtual void discard(const Group& draft) = 0;
  // The journal has changed. If a group has been saved, that is `news`.
  virtual void note(const Journal& journal, const Group* news) = 0;
};

// Continues the journal until the plan ends the campaign. The result has no traces or files, and no verb, file or seed.
// Throws what the route throws, unless there is a finding to report.
VerbResult run_campaign(const Route& route, const Plan& plan, Journal& journal, Recorder& recorder);

// The same from the start, with the traces and files in the result.
VerbResult run_in_memory(const Route& route, const Plan& plan);

}  // namespace parley::driver
