// How the campaign driver limits and follows one search.
#pragma once

#include "checker/campaign/search/watcher.hpp"
#include "net/world/trace.hpp"

namespace parley::cli {

struct AttackControl {
  double seconds = 0;                  // a budget beside the runs and the effort of VerbOptions; 0: none
  std::function<double()> clock = {};  // that measures it; thread-safe
  // As in SearchWatcher, with traces that replay as they are.
  decltype(faults::SearchWatcher::advanced) advanced = {};
  std::function<void(const std::string& property, world::Trace)> found = {};
  std::function<void(const std::string& property, world::Trace)> undecided = {};
  double overtime_seconds = 0;  // for a run that may have stalled
};

}  // namespace parley::cli
