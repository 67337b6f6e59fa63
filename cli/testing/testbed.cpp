// The testing API of cli/testing.hpp, on the engines of the verbs.
#include <ostream>

#include "cli/command.hpp"
#include "cli/report/trace/text.hpp"
#include "cli/testing.hpp"
#include "experiment/engines/faulty_sets.hpp"
#include "experiment/engines/scope.hpp"
#include "experiment/modules/registry.hpp"
#include "experiment/scenarios/engines.hpp"
#include "experiment/scenarios/findings.hpp"

namespace parley {
namespace {

// Engines find a protocol by its name, which two types in one test program may share.
void make_current(const cli::ProtocolModule& protocol) {
  if (cli::loaded_module(protocol.table->facts.name).table != protocol.table) cli::register_module(protocol);
}

// Whatever protocol a file names, the test is about this one.
std::vector<std::string> settings_with(const cli::ProtocolModule& protocol, std::vector<std::string> settings) {
  make_current(protocol);
  settings.push_back("protocol=" + std::string(protocol.table->facts.name));
  return settings;
}

cli::Experiment testbed_experiment(const std::string& given, const std::vector<std::string>& settings) {
  const bool is_text = given.empty() || given.find('{') == given.find_first_not_of(" \t\r\n");
  cli::Experiment experiment =
      is_text ? cli::parse_experiment_text(given.empty() ? "{}" : given, "the experiment", settings)
              : cli::read_experiment(given, settings);
  const cli::ProtocolEntry& entry = cli::find_protocol(experiment);
  entry.validate(experiment);
  cli::refuse_missing_links(entry, experiment);
  return experiment;
}

cli::VerbOptions testbed_options(const cli::Experiment& experiment) {
  static const std::atomic<bool> never{false};
  cli::VerbOptions options;
  options.seed = experiment.seed.value_or(1);
  options.quiet = true;
  options.stop = &never;
  return options;
}

CheckResult as_check(cli::VerbResult found) {
  CheckResult result;
  result.status = cli::exit_status(found);
  const auto kept = std::ranges::find(found.traces, true, &cli::KeptTrace::counterexample);
  if (kept != found.traces.end()) {
    result.property = kept->trace.violation;
    for (const std::string& line : cli::explanation_lines(explain::explain_trace(kept->trace, result.property), ""))
      result.report += line + '\n';
    const auto file = std::ranges::find(found.files, cli::scenario_name(kept->name), &cli::KeptFile::name);
    if (file != found.files.end()) result.scenario = file->text;
  }
  for (const std::string& line : found.lines) result.report += line + '\n';
  for (const std::string& line : cli::scope_lines(found)) result.report += line + '\n';
  found.metrics.clear();
  result.report += cli::to_lines(found);
  if (!result.scenario.empty()) result.report += '\n' + result.scenario;
  return result;
}

CheckResult test_on(const std::string& experiment, const std::vector<std::string>& settings, scenario::Scenario parsed,
                    bool strict) {
  nlohmann::json base;
  // A scenario that names its protocol is complete, and other parameters would change its run.
  const auto is_protocol = [](const scenario::Step& step) {
    return step.action == scenario::Action::kSet && step.text.starts_with("protocol");
  };
  if (!experiment.empty() && !parsed.has(scenario::Action::kExperiment) &&
      std::ranges::none_of(parsed.steps, is_protocol))
    base = testbed_experiment(experiment, settings).document;
  const cli::LoadedScenario loaded = cli::load_scenario(std::move(parsed), std::move(base), settings);
  return as_check(cli::test_scenario(loaded, testbed_options({}), strict));
}

}  // namespace

std::ostream& operator<<(std::ostream& out, const CheckAssertion& assertion) {
  return out << assertion.report;
}

std::ostream& operator<<(std::ostream& out, const CheckResult& result) {
  return out << result.report;
}

Testbed::Testbed(const cli::ProtocolModule& protocol, std::string experiment)
    : protocol_(protocol), experiment_(std::move(experiment)) {
  cli::register_module(protocol_);
}

Testbed Testbed::with(const std::string& path, const std::string& value) const {
  Testbed changed = *this;
  changed.settings_.push_back(path + "=" + value);
  return changed;
}

CheckResult Testbed::attack(double effort) const {
  const cli::Experiment experiment = testbed_experiment(experiment_, settings_with(protocol_, settings_));
  cli::VerbOptions options = testbed_options(experiment);
  if (effort > 0) options.effort = effort;
  return as_check(cli::find_protocol(experiment).attack(experiment, options));
}

CheckResult Testbed::explore(std::uint64_t max_states) const {
  const cli::Experiment experiment = testbed_experiment(experiment_, settings_with(protocol_, settings_));
  cli::VerbOptions options = testbed_options(experiment);
  options.max_states = max_states;
  return as_check(cli::with_scenarios(cli::explore_faulty_sets(cli::find_protocol(experiment), experiment, options)));
}

CheckResult Testbed::test(const std::string& path) const {
  CheckResult all;
  for (const std::filesystem::path& file : cli::scenario_files({path})) {
    CheckResult one = test_on(experiment_, settings_with(protocol_, settings_), cli::read_scenario(file), false);
    if (!one) return one;
    all.status = std::max(all.status, one.status);
    all.report += one.report;
  }
  return all;
}

CheckResult Testbed::play(const std::string& scenario) const {
  return test_on(experiment_, settings_with(protocol_, settings_), scenario::parse_scenario(scenario, "the scenario"),
                 true);
}

}  // namespace parley
