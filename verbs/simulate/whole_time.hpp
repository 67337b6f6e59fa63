// Whether a run ends as soon as its properties are fulfilled, or lasts all of its time.
#pragma once

#include <span>

#include "experiment/experiment.hpp"
#include "protocols/core/property.hpp"

namespace parley::verbs {

// As /until says. Without it, a time that the document gives is a limit if the protocol has a goal that completes its
// work, such as a decision. For any other protocol, the first witness is no reason to stop, so that time is a length.
bool lasts_whole_time(const Experiment& experiment, std::span<const PropertyInfo> properties, bool has_given_time);

}  // namespace parley::verbs
