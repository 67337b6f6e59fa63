// The steps that a process may take again and again, although it ends in one location.
//
// Such a step stays in its location. It is not endless if it fills an entry that no step there empties, as there are
// only so many senders. Otherwise it needs an endless input: a Byzantine message, or what another such step sends or
// arms. The result is the greatest set with that property.
#pragma once

#include "checker/derive/process.hpp"

namespace parley::derive {

// They point into `process`.
std::vector<const Transition*> endless_steps(const Process& process, bool is_byzantine);

bool has_effect(const Path& path, Effect::Kind kind, Item item);

}  // namespace parley::derive
