// How the campaign driver limits and follows one search.
#pragma once

#include "checker/campaign/search/watcher.hpp"
#include "experiment/result.hpp"
#include "net/world/trace.hpp"

namespace parley::verbs {

// A long wait that the search has ended (checker/campaign/search/suspects.hpp). It may outlive the attack.
struct SuspectedRun {
  using IsAlike = std::function<bool(const world::Trace& shorter)>;

  world::Trace trace;
  // The result of this one run, whose metric `effort` includes shrinking. None if `is_over` has ended it.
  std::function<std::optional<VerbResult>(const IsAlike&, const std::function<bool()>& is_over)> settle;
};

struct AttackControl {
  double seconds = 0;                  // a budget beside the runs and the effort of VerbOptions; 0: none
  std::function<double()> clock = {};  // that measures it; thread-safe
  // As in SearchWatcher, with traces that replay as they are.
  decltype(faults::SearchWatcher::advanced) advanced = {};
  std::function<void(const std::string& property, world::Trace)> found = {};
  std::function<void(const std::string& property, world::Trace)> undecided = {};
  double overtime_seconds = 0;                       // for a run that may have stalled
  std::function<void(SuspectedRun)> suspected = {};  // needed if `advanced` is a Suspicion
  std::function<void(double effort)> shrunk = {};    // what it took to make the finding small
};

}  // namespace parley::verbs
