#include "cli/console/earlier_findings.hpp"

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/campaign/folder.hpp"
#include "cli/report/trace/viewer.hpp"
#include "experiment/glance.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/ranks.hpp"
#include "targets/studies/run_study.hpp"
#include "verbs/sweep/earlier_sweep.hpp"

namespace parley::cli {

namespace {

bool is_any_or(const std::string& wanted, const nlohmann::json& found) {
  return wanted.empty() || found == wanted;
}

// By its name, then by its first line. Of any protocol where `protocol` is empty.
bool is_trace_of(const std::filesystem::path& file, std::string_view verb, const std::string& protocol) {
  const std::string name = file.filename().string();
  if (!name.starts_with(verb) || !name.ends_with(".trace.jsonl")) return false;
  nlohmann::json header = experiment::header_of_trace(file);
  const bool is_of_verb =
      header["engine"] == verb || (verb == "explore" && header["engine"] == "attack");  // explore may run a campaign
  return header.contains("parley_trace") && is_of_verb && is_any_or(protocol, header["protocol"]);
}

// Of any study where `study` is empty.
bool is_case_of(const std::filesystem::path& file, std::string_view verb, const std::string& study) {
  const std::string name = file.filename().string();
  if ((!study.empty() && !name.starts_with(study + "-")) || !name.ends_with(targets::kStudyCaseSuffix)) return false;
  std::ifstream in(file);
  const nlohmann::json found = nlohmann::json::parse(in, nullptr, false);
  if (!found.is_object() || found.value("verb", nlohmann::json()) != verb) return false;
  const nlohmann::json experiment = found.value("experiment", nlohmann::json());
  return experiment.is_object() && is_any_or(study, experiment.value("study", nlohmann::json()));
}

}  // namespace

void remove_earlier_findings(const Command& command, const Experiment& experiment, std::string_view verb) {
  if (experiment::ranks() != nullptr && experiment::ranks()->rank() > 0) return;
  const bool simulates = verb == "simulate";
  if (verbs::verb_row(verb).has(verbs::VerbRow::kCampaign)) clear_earlier_campaign(command);
  if (simulates && verbs::verb_of_sweep_in(command.out) == verb) verbs::move_sweep_aside(command.out);
  const auto is_earlier = [&](const std::filesystem::path& file) {
    // A folder tells of one simulation, be it of one experiment, a sweep or a study.
    if (simulates) return is_trace_of(file, verb, "") || is_case_of(file, verb, "");
    return (experiment.is_study ? is_case_of : is_trace_of)(file, verb, experiment.protocol);
  };
  std::error_code error;
  std::vector<std::filesystem::path> kept;
  for (const std::filesystem::path& file : experiment::files_named(command.out, "*")) {
    if (!is_earlier(file) || std::filesystem::equivalent(file, command.files.front(), error)) continue;
    if (!experiment::is_sample_trace(file)) {
      std::ranges::move(experiment::files_of_trace(file), std::back_inserter(kept));
      continue;
    }
    std::filesystem::remove(file, error);
    std::filesystem::remove(command.out / explain::viewer_name(file), error);
  }
  experiment::move_aside(kept);
}

}  // namespace parley::cli
