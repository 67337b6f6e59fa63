#include "verbs/test/load.hpp"

#include "experiment/kept_files.hpp"
#include "experiment/settings.hpp"
#include "modules/loaded.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {
namespace {

std::string setting_in(const scenario::Step& step) {
  const std::string_view text = step.text;
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos) return step.text;
  return std::string(support::trim(text.substr(0, equals))).append("=").append(support::trim(text.substr(equals + 1)));
}

nlohmann::json named_document(const scenario::Scenario& parsed) {
  nlohmann::json document = nlohmann::json::object();
  for (const scenario::Step& step : parsed.steps) {
    if (step.action != scenario::Action::kExperiment) continue;
    const std::filesystem::path file = std::filesystem::path(parsed.file).parent_path() / step.text;
    if (!document.empty()) parsed.refuse(step, "expected only one experiment");
    if (!std::filesystem::is_regular_file(file)) parsed.refuse(step, "cannot open " + file.string() + ": no such file");
    document = experiment::read_experiment(file).document;
  }
  return document;
}

// Throws the error again at the `set` line that caused it, if one did.
void blame_line(const scenario::Scenario& parsed, const std::vector<std::string>& overrides, const InputError& error) {
  const auto causes = [&](const std::string& setting) {
    const std::string path = "/" + experiment::path_of_setting(setting) + "/";
    return error.place() == setting || (error.place() + "/").starts_with(path) || path.starts_with(error.place() + "/");
  };
  if (error.place().empty() || std::ranges::any_of(overrides, causes)) return;
  for (auto step = parsed.steps.rbegin(); step != parsed.steps.rend(); ++step)
    if (step->action == scenario::Action::kSet && causes(setting_in(*step)))
      parsed.refuse(*step, error.place() + ": " + error.expectation());
}

}  // namespace

LoadedScenario load_scenario(scenario::Scenario parsed, nlohmann::json base, const std::vector<std::string>& settings) {
  if (base.is_null()) base = named_document(parsed);
  for (const char* name : {"faults", "churn", "joins", "verify", "deploy"}) base.erase(name);
  std::vector<std::string> all;
  for (const scenario::Step& step : parsed.steps)
    if (step.action == scenario::Action::kSet) all.push_back(setting_in(step));
  all.insert(all.end(), settings.begin(), settings.end());
  if (base.empty() && std::ranges::count(all, "protocol", experiment::path_of_setting) == 0)
    throw InputError(parsed.file, "", "expected a line `experiment FILE`, or lines that set protocol, n and t");
  Experiment experiment;
  try {
    experiment = experiment::parse_experiment_text(base.dump(), parsed.file, all).attacked().front();
    if (experiment.protocol == "foreign" && protocol_named(experiment.protocol) == nullptr)
      throw InputError(parsed.file, "", "a scenario never names a program to run; add --bin PROGRAM");
    find_protocol(experiment).validate(experiment);
  } catch (const InputError& error) {
    blame_line(parsed, settings, error);
    throw;
  }
  experiment::AttackSection& attack = experiment.attack;
  attack.pin = {"all"};
  attack.parameters.clear();
  attack.hostile_faulty = attack.twins_scenes = 0;
  return {std::move(parsed), std::move(experiment)};
}

scenario::Scenario read_scenario(const std::filesystem::path& file) {
  constexpr std::size_t kMostMib = 16;
  if (file.string().ends_with(".itf.json"))
    throw InputError(file.string(), "", "expected --mapping FILE with the trace of a model");
  if (file.extension() == ".json" || file.extension() == ".jsonl")
    throw InputError(file.string(), "", "expected a .scenario file, such as the one beside a counterexample's trace");
  return scenario::parse_scenario(support::read_text_file(file, kMostMib), file.string());
}

std::vector<std::filesystem::path> scenario_files(const std::vector<std::filesystem::path>& paths,
                                                  std::string_view ending) {
  std::vector<std::filesystem::path> files;
  for (const std::filesystem::path& path : paths) {
    if (!std::filesystem::is_directory(path)) {
      files.push_back(path);
      continue;
    }
    const std::vector<std::filesystem::path> found = experiment::findings_below(path, ending);
    if (found.empty())
      throw InputError(
          path.string(), "",
          "expected " + std::string(ending) + " files in this folder, found none" +
              (ending == ".scenario" ? "; the traces of a model need --mapping, and findings of servers --servers"
                                     : ""));
    files.insert(files.end(), found.begin(), found.end());
  }
  return files;
}

}  // namespace parley::verbs
