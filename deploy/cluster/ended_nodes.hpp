// Nodes that a user has started have no plan, so a replay counts each as correct throughout. But one that has ended
// while the others went on has crashed, and may no longer be a leader or hold a lock.
#pragma once

#include "verbs/replay/read_traces.hpp"

namespace parley::deploy {

// Judges the safety properties of `result` again, with those crashes. A verdict is unknown if it depends on when a node
// was killed.
void judge_ended_nodes(const Experiment& experiment, const verbs::FoundTrace& found, VerbResult& result);

}  // namespace parley::deploy
