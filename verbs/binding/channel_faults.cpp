#include "verbs/binding/channel_faults.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "experiment/readers/channels/channel_timing.hpp"
#include "modules/parameters_in_effect.hpp"
#include "support/error.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {
namespace {

bool is_turned_on(const nlohmann::json& document, const char* path) {
  const nlohmann::json::json_pointer pointer(path);
  if (!document.contains(pointer)) return false;
  const nlohmann::json& value = document[pointer];
  return !value.empty() && value != 0 && value != false;
}

// Empty if there is none.
std::string place_of_restart(const Experiment& experiment) {
  for (const char* path : {"/churn", "/attack/crashes", "/explore/restarts"})
    if (is_turned_on(experiment.document, path)) return path;
  for (std::size_t at = 0; at < experiment.faults.crashes.size(); ++at)
    if (experiment.faults.crashes[at].restart_at_tick) return fmt::format("/faults/crashes/{}", at);
  for (std::size_t at = 0; at < experiment.deploy.kills.size(); ++at)
    if (experiment.deploy.kills[at].restart_after_ms) return fmt::format("/deploy/kills/{}", at);
  return "";
}

bool may_be_late(const Experiment& experiment) {
  const nlohmann::json& document = experiment.document;
  for (const char* path :
       {"/network/loss", "/network/partitions", "/network/synchrony/gst", "/faults/pauses", "/joins", "/attack/loss",
        "/attack/pause", "/attack/clock_drift", "/explore/losses", "/explore/clock_drift"})
    if (is_turned_on(document, path)) return true;
  // Queues and work come on top of the bound on delays.
  for (const char* path :
       {"/network/link_changes", "/network/bandwidth", "/network/receive_cap", "/processing", "/crypto"})
    if (is_turned_on(document, path)) return true;
  for (const nlohmann::json& link : document["network"].value("links", nlohmann::json::array()))
    if (is_turned_on(link, "/loss")) return true;
  return document["attack"]["timing"] != "timed" || document["explore"]["timing"] != "timed" ||
         !experiment::answers_within_grace(experiment.place());
}

// The record of a run has these parameters already, unless its nodes did not know them.
void set_implied_parameters(Experiment& experiment) {
  if (experiment.file.extension() == ".jsonl") return;
  for (const auto& [path, name] : {std::pair{"/network/duplication", "duplicates"},
                                   {"/attack/duplication", "duplicates"},
                                   {"/explore/duplications", "duplicates"},
                                   {"/parameters/upfront_percent", "charges_refused"}})
    if (is_turned_on(experiment.document, path) && modules::parameters_in_effect(experiment).contains(name))
      experiment.document["parameters"].emplace(name, true);
}

}  // namespace

void fit_channel_faults(Experiment& experiment) {
  if (!experiment::routes_over_channels(experiment.place()) || !experiment.document.contains("parameters")) return;
  set_implied_parameters(experiment);
  const std::string restart = place_of_restart(experiment);
  const bool is_late = may_be_late(experiment);
  if (restart.empty() && !is_late) return;
  const ProtocolEntry& protocol = find_protocol(experiment);
  if (!restart.empty() && experiment.file.extension() != ".jsonl" && !protocol.has_durable)
    throw InputError(experiment.file.string(), restart,
                     "expected no restart: a node of lightning_network would forget its channels. For an outage use "
                     "faults/pauses or the parameter offline; the protocol lightning_routed has restarts");
  // A copy of an earlier release's protocol lacks the parameter.
  if ((is_late || protocol.has_durable) && modules::parameters_in_effect(experiment).contains("timely"))
    experiment.document["parameters"].emplace("timely", false);
}

}  // namespace parley::verbs
