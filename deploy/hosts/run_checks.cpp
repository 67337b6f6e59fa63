#include "deploy/hosts/run_checks.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "deploy/cluster/timed_faults.hpp"
#include "deploy/hosts/driver.hpp"
#include "experiment/evidence.hpp"
#include "models/readers/ta_reader.hpp"
#include "support/error.hpp"
#include "verbs/conform/conform_command.hpp"
#include "verbs/conform/conform_trace.hpp"
#include "verbs/conform/own_automaton.hpp"
#include "verbs/conform/proof.hpp"
#include "verbs/replay/clock_bounds.hpp"
#include "verbs/verify/model_file.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::deploy::hosts {
namespace {

void add_not_applicable(const std::string& property, const std::string& why, VerbResult& result) {
  result.verdicts.push_back({property, Verdict::kUnknown, 0, why});
  experiment::set_aside(property, result);
}

void conform_to_file(Command command, const std::filesystem::path& file, const ProtocolEntry& entry,
                     const std::atomic<bool>& stop, VerbResult& result) {
  const experiment::KeptTrace& kept = result.traces.back();
  const std::string property = "conforms to " + file.filename().string();
  VerbResult found;
  if (file.extension() == ".pyv") {
    if (verbs::refinement_of(entry.name) == nullptr)
      return add_not_applicable(property, "there is no mapping to it", result);
    command.own<verbs::ConformCommand>().model = file;
    found = verbs::conform_first_order(command, kept.trace, kept.name, stop);
  } else {
    const ThresholdAutomaton model = verbs::read_model_file(file);
    if (std::ranges::count(entry.models, model.name) == 0)
      return add_not_applicable(property, "there is no mapping to it", result);
    found = verbs::conform_trace(kept.trace, kept.name, model, stop);
  }
  if (found.facts.contains("out_of_scope")) return add_not_applicable(property, found.facts["out_of_scope"], result);
  for (PropertyVerdict& verdict : found.verdicts) {
    verdict.property = property;
    result.verdicts.push_back(std::move(verdict));
  }
}

}  // namespace

void add_conformance(const Command& command, const Experiment& experiment, const std::atomic<bool>& stop,
                     VerbResult& result) {
  const ProtocolEntry& entry = verbs::find_protocol(experiment);
  std::vector<std::filesystem::path> files = experiment.verify.models;
  try {
    if (files.empty() && !entry.models.empty()) files.push_back(verbs::own_automaton(entry, command.source));
    for (const std::filesystem::path& file : files) conform_to_file(command, file, entry, stop, result);
  } catch (const InputError& error) {
    // Hours of other runs must not be lost to one trace that a mapping refuses.
    result.verdicts.push_back({"conformance", Verdict::kUnknown, 0, error.what()});
    if (files.empty()) experiment::set_aside("conformance", result);
  }
}

nlohmann::json step_timeline(const world::Trace& trace, double begin) {
  std::vector<double> steps;
  for (const world::TraceStep& step : trace.steps) {
    const auto bucket = static_cast<std::size_t>(static_cast<double>(step.tick) / 1e6 / kBucketSeconds);
    steps.resize(std::max(steps.size(), bucket + 1));
    ++steps[bucket];
  }
  nlohmann::json timeline = nlohmann::json::array();
  for (const double count : steps)
    timeline.push_back({{"seconds", begin + kBucketSeconds * (static_cast<double>(timeline.size()) + 0.5)},
                        {"per_second", count / kBucketSeconds}});
  return timeline;
}

double fault_seconds(const nlohmann::json& fault) {
  return fault.value("happened", fault.at("planned").get<double>());
}

void add_faults_of_nodes(const Experiment& experiment, double seconds, double start_error, nlohmann::json& list) {
  for (const auto& [kind, process, planned] : faults_of_nodes(experiment, seconds)) {
    list.push_back({{"kind", kind}, {"process", process}, {"planned", planned}});
    // A sender looks at its clock for each message, so only the clock can make a partition late.
    if (process == kNoProcess)
      list.back().update(
          {{"process", nullptr}, {"happened", planned}, {"error", start_error + verbs::kMaxDrift * planned}});
  }
  auto& all = list.get_ref<nlohmann::json::array_t&>();
  std::ranges::stable_sort(all, {}, fault_seconds);
}

std::string bottleneck_line(const nlohmann::json& run) {
  const nlohmann::json limit = run.value("bottleneck", nlohmann::json());
  if (limit.is_null()) return "";
  return fmt::format("bottleneck: {} ({})", limit.value("kind", ""), limit.value("evidence", ""));
}

std::string fault_text(const nlohmann::json& fault) {
  const std::string kind = fault.at("kind");
  return fault.at("process").is_null() ? kind : kind + " of " + fault["process"].dump();
}

}  // namespace parley::deploy::hosts
