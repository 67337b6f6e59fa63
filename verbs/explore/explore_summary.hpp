// Options and results of the explorer, as experiments state and verbs report them.
#pragma once

#include <span>

#include "checker/explore/options.hpp"
#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

explore::Synchrony synchrony_of(const Experiment& experiment);
// `properties` are those of the problem that is explored.
explore::ExploreOptions explore_options(const Experiment& experiment, const VerbOptions& verb,
                                        std::span<const PropertyInfo> properties);
VerbResult summarise(const Experiment& experiment, const VerbOptions& verb, explore::ExploreResult found);
bool is_unchecked(const PropertyVerdict& verdict);
// An invariant that a reduction cannot preserve is `unknown` if the experiment lists its properties. Otherwise this
// moves it from the verdicts to a line and to `not_checked` in the JSON object; the exit status ignores it.
void set_aside_unchecked(const Experiment& experiment, VerbResult& result);

}  // namespace parley::verbs
