#include "verbs/simulate/whole_time.hpp"

#include <algorithm>

namespace parley::verbs {

bool lasts_whole_time(const Experiment& experiment, std::span<const PropertyInfo> properties, bool has_given_time) {
  if (experiment.document.contains("until")) return experiment.document["until"] == "time";
  const auto completes_work = [](const PropertyInfo& property) {
    return is_liveness(property.kind) && !property.bounds.again_within;
  };
  return has_given_time && std::ranges::none_of(properties, completes_work);
}

}  // namespace parley::verbs
