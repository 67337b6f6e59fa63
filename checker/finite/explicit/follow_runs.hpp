// Whether recorded runs are behaviours of a specification, in which two variables point into their events.
//
// One variable is the line of the current event, and the other the sequence of its actions that are still to be taken.
// A run conforms if some path of states gets from its first line to the first line of the next run. The search is depth
// first, since almost any path does. A state or step that breaks a property only ends its own path: another choice may
// match the same events and keep the property.
#pragma once

#include <string>
#include <vector>

namespace parley::finite {

class Workshop;

struct RunsToFollow {
  std::string line;  // the names of the two variables
  std::string actions;
  std::vector<std::size_t> starts;  // the first line of each run, and then the line after the last
};

// The furthest state that a run has reached.
struct FollowedRun {
  std::size_t line = 0;
  std::size_t taken = 0;   // actions on the way there
  bool has_moved = false;  // one of them changed another variable
  std::string action;      // the next one, if any
  std::string state;       // the other variables
  std::string broken;      // the property that this state, or the step to it, breaks
};

struct FollowedRuns {
  std::vector<FollowedRun> runs;
  std::string obstacle;  // if it is not empty, `runs` says nothing
  std::vector<std::string> warnings = {};
};

// Needs a Turn. Throws InputError.
FollowedRuns follow_runs(Workshop& workshop, const RunsToFollow& given);

}  // namespace parley::finite
