// A finding's scenario with its experiment, as a file that stands alone.
#include <fmt/format.h>

#include "checker/scenario/writer.hpp"
#include "experiment/readers/schedule_settings.hpp"
#include "modules/instance.hpp"
#include "modules/sanitizer.hpp"
#include "verbs/attack/attack_summary.hpp"
#include "verbs/attack/findings.hpp"
#include "verbs/test/load.hpp"

namespace parley::verbs {

std::vector<scenario::Step> settings_for(nlohmann::json document, const faults::NetworkFaults& faults) {
  nlohmann::json& attack = document["attack"];
  if (faults.loss) attack["loss"] = true;
  if (faults.duplication) attack["duplication"] = true;
  for (const char* name : {"parameters", "properties", "pin", "hostile", "twins_scenes"})
    if (attack.contains(name)) attack.erase(name);
  if (!document["network"].contains("fifo") && !document["network"].contains("synchrony")) document.erase("network");
  if (!document.contains("topology")) document.erase("seed");
  std::vector<scenario::Step> steps{
      {.action = scenario::Action::kVersion, .text = std::string(scenario::kFormatVersion)}};
  for (const char* name :
       {"protocol", "n", "t", "beyond_resilience", "parameters", "properties", "topology", "seed", "network", "attack"})
    if (const nlohmann::json& value = document[name]; !value.empty())
      steps.push_back(
          {.action = scenario::Action::kSet, .text = fmt::format("{}={}", name, value.dump(-1, ' ', true))});
  return steps;
}

// A scenario runs under the `attack` section, so that must say what the engine of the finding has assumed.
static std::string scenario_of_other_engine(world::Trace trace, bool keeps_durations) {
  const Experiment given = experiment::parse_experiment(trace.experiment, "the trace");
  nlohmann::json attack = trace.experiment.value("attack", nlohmann::json::object());
  if (keeps_durations || trace.engine == "explore")
    for (const char* name : {"timing", "clock_drift", "max_steps"}) attack.erase(name);
  for (const char* name : {"gossip", "corruption", "corrupt_after"}) attack.erase(name);
  if (keeps_durations) attack["timing"] = "timed";
  if (trace.engine == "explore") {
    if (const double drift = experiment::schedule_settings(given).clock_drift; keeps_durations && drift > 0)
      attack["clock_drift"] = drift;
    const std::uint32_t restarts = std::min(given.explore.crashes, given.explore.restarts);
    if (restarts > given.attack.crashes) attack["crashes"] = restarts;
  }
  trace.experiment["attack"] = attack;
  const Experiment experiment = experiment::parse_experiment(trace.experiment, "the trace");
  faults::CampaignOptions options = attack_options(experiment, {});
  const sim::Network& network = experiment.network;
  options.network.loss |=
      trace.engine == "simulate" ? network.loss > 0 || !network.partitions.empty() : experiment.explore.losses > 0;
  const ErasedConfig honest = modules::honest_config<Erased>(experiment);
  const faults::Circumstances derived = scenario::circumstances_of(trace, std::move(options), experiment.faults);
  return scenario_text(trace, &honest, &derived);
}

std::string scenario_text(const world::Trace& trace, const ErasedConfig* config,
                          const faults::Circumstances* circumstances) {
  if (circumstances == nullptr || config == nullptr) {
    if (trace.engine != "simulate")
      return scenario_of_other_engine(trace, trace.experiment.value("/explore/timing"_json_pointer, "") == "timed");
    // Pauses and processing times make a simulation's timers late, which no timed run allows.
    const bool has_timers = std::ranges::count(trace.steps, world::EventKind::kTimer, &world::TraceStep::kind) > 0;
    const std::string text = scenario_of_other_engine(trace, has_timers);
    return text.empty() && has_timers ? scenario_of_other_engine(trace, false) : text;
  }
  std::optional<scenario::Scenario> written = scenario::write_scenario(trace, *config, *circumstances);
  if (!written) return "";
  std::vector<scenario::Step> settings = settings_for(trace.experiment, circumstances->options.network);
  settings.push_back({scenario::Action::kFound});
  if (trace.failure && modules::is_sanitizing()) settings.push_back({scenario::Action::kSanitize});
  written->steps.insert(written->steps.begin(), settings.begin(), settings.end());
  return fmt::format("# Found by parley {}. `parley test` fails on this file while the run violates {}.\n{}",
                     trace.engine, trace.violation, format_scenario(*written));
}

}  // namespace parley::verbs
