#include "verbs/core/channel_limits.hpp"

#include "experiment/readers/channels/channel_timing.hpp"
#include "experiment/scope.hpp"
#include "modules/parameters_in_effect.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

VerbResult with_channel_limits(const Experiment& experiment, VerbResult result) {
  if (!experiment::routes_over_channels(experiment.place())) return result;
  const nlohmann::json parameters = modules::parameters_in_effect(experiment);
  const bool may_be_late = !parameters.value("timely", true);
  world::Scope scope;
  scope.limit("late_answers", may_be_late && !experiment.document.contains("properties"),
              "no_forced_close is not checked, because an answer may come after grace_blocks");
  const bool may_lose_offers = may_be_late || find_protocol(experiment).has_durable;
  scope.limit("upfront", may_lose_offers && parameters.value("charges_refused", false),
              "a node may forgo the upfront fee of an offer that it does not forward");
  if (result.metrics.contains("excused_nodes") && result.metrics.contains("burnt_dust")) {
    scope.limit("excused", result.metrics.at("excused_nodes") > 0,
                "nodes were offline for too long, so their losses and payments were not judged");
    scope.limit("dust", result.metrics.at("burnt_dust") > 0, "dust was burnt, which counts as paid and not as a loss");
  } else if (find_protocol(experiment).has_durable) {
    scope.limit("excused", may_be_late,
                "a node that misses more than commitments/offline_blocks blocks in a row may lose money");
    scope.limit("dust", parameters.value(nlohmann::json::json_pointer("/commitments/dust_limit"), 0.0) > 0,
                "dust that is burnt counts as paid and not as a loss");
  }
  if (!scope.limits.empty()) experiment::add_scope(scope, result);
  return result;
}

}  // namespace parley::verbs
