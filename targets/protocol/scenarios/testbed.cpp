// The testing API of targets/protocol/scenarios/testbed.hpp, as a caller of the protocol target.
#include "targets/protocol/scenarios/testbed.hpp"

#include <fmt/format.h>
#include <ostream>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/trace_text.hpp"
#include "modules/loaded.hpp"
#include "modules/system_calls.hpp"
#include "net/cluster/shell_words.hpp"
#include "protocols/core/lent_system.hpp"
#include "targets/protocol/options.hpp"
#include "verbs/attack/findings.hpp"
#include "verbs/command/instances.hpp"
#include "verbs/command/settle.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/test/engines.hpp"
#include "verbs/test/test_command.hpp"

namespace parley {
namespace {

// Engines find a protocol by its name, which two types in one test program may share.
void make_current(const modules::ProtocolModule& protocol) {
  if (modules::loaded_module(protocol.table->facts.name).table != protocol.table) verbs::register_module(protocol);
}

constexpr const char* kLacksChecks =
    "the handlers lack bounds checks or assert; compile them with -UNDEBUG -D_GLIBCXX_ASSERTIONS -include "
    "checker/campaign/probe/checked_iterators.hpp";

const std::atomic<bool> kNever{false};  // nothing stops a check

// A call of the API as the command that it stands for.
struct TestbedCall {
  Command command;
  bool has_experiment;

  TestbedCall(const char* verb, const modules::ProtocolModule& protocol, const std::string& given,
              const std::vector<std::string>& settings)
      : has_experiment(!given.empty()) {
    make_current(protocol);
    forget_system_uses();
    if (given.find('{') == given.find_first_not_of(" \t\r\n")) command.experiment = given.empty() ? "{}" : given;
    command.verb = verb;
    command.files = {command.experiment ? "the experiment" : given};
    command.threads = 1;
    command.quiet = true;
    command.settings = settings;
    // Whatever protocol a file names, the test is about this one.
    command.settings.push_back("protocol=" + std::string(protocol.table->facts.name));
  }

  std::vector<SweepPoint> points() const { return verbs::read_instances(command); }

  // Without --source, which only the user knows.
  std::string line() const {
    std::vector<std::string> words{"parley", command.verb,
                                   command.experiment ? "FILE" : command.files.front().string()};
    for (const std::string& setting : command.settings) words.insert(words.end(), {"--set", setting});
    if (command.effort) words.push_back(fmt::format("--effort={}", *command.effort));
    if (command.own<verbs::ExploreCommand>().max_states)
      words.push_back(fmt::format("--max-states={}", *command.own<verbs::ExploreCommand>().max_states));
    if (command.own<verbs::TestCommand>().strict) words.emplace_back("--strict");
    return cluster::shell_line(words);
  }

  VerbResult run() const {
    verbs::Listener silent;
    return targets::open_protocol(command).run(silent, kNever).result;
  }
};

CheckResult as_check(const TestbedCall& call, VerbResult found, bool is_checked) {
  Command command = call.command;
  command.line = call.line();
  verbs::settle_result(command, found);
  world::Scope build;
  build.limit("unchecked", !is_checked, kLacksChecks);
  experiment::add_scope(build, found);
  CheckResult result;
  result.status = experiment::exit_status(found);
  result.strength = experiment::strength_of(found).value_or(Strength::kSampled);
  const auto kept = std::ranges::find(found.traces, true, &experiment::KeptTrace::counterexample);
  if (kept != found.traces.end()) {
    result.property = kept->trace.violation;
    for (const std::string& line : explain::explanation_lines(explain::explain_trace(kept->trace, result.property), ""))
      result.report += line + '\n';
    const auto file = std::ranges::find(found.files, verbs::scenario_name(kept->name), &experiment::KeptFile::name);
    if (file != found.files.end()) result.scenario = file->text;
  }
  found.metrics.clear();
  result.report += explain::own_lines(found) + experiment::to_lines(found) +
                   explain::frame_text(explain::frame_of(experiment::to_json(found)));
  if (!result.scenario.empty()) result.report += '\n' + result.scenario;
  return result;
}

CheckResult test_on(TestbedCall call, scenario::Scenario parsed, bool is_checked) {
  nlohmann::json base;
  // A scenario that names its protocol is complete, and other parameters would change its run.
  const auto is_protocol = [](const scenario::Step& step) {
    return step.action == scenario::Action::kSet && step.text.starts_with("protocol");
  };
  if (call.has_experiment && !parsed.has(scenario::Action::kExperiment) &&
      std::ranges::none_of(parsed.steps, is_protocol))
    base = call.points().front().experiment.document;
  const verbs::LoadedScenario loaded = verbs::load_scenario(std::move(parsed), std::move(base), call.command.settings);
  verbs::refuse_missing_links(verbs::find_protocol(loaded.experiment), loaded.experiment);
  VerbOptions options = verbs::verb_options(call.command, {}, kNever);
  options.effort.reset();
  VerbResult result = verbs::test_scenario(loaded, options, call.command.own<verbs::TestCommand>().strict);
  // This build may be unable to see the failure that the scenario was kept for.
  if (PropertyVerdict& one = result.verdicts.front();
      !is_checked && one.verdict == Verdict::kHolds &&
      std::ranges::count(loaded.scenario.steps, kHandlersReturn.name, &scenario::Step::text) > 0)
    one = {one.property, Verdict::kUnknown, one.seconds, kLacksChecks};
  call.command.experiment.reset();
  call.command.files = {loaded.experiment.file};
  result.seed = options.seed;
  return as_check(call, std::move(result), is_checked);
}

}  // namespace

std::ostream& operator<<(std::ostream& out, const CheckAssertion& assertion) {
  return out << assertion.report;
}

std::ostream& operator<<(std::ostream& out, const CheckResult& result) {
  return out << result.report;
}

Testbed::Testbed(const modules::ProtocolModule& protocol, std::string experiment, bool is_checked)
    : protocol_(protocol), experiment_(std::move(experiment)), is_checked_(is_checked) {
  modules::lend_system_to(protocol_.table->facts.name);
  verbs::register_module(protocol_);
}

Testbed Testbed::with(const std::string& path, const std::string& value) const {
  Testbed changed = *this;
  changed.settings_.push_back(path + "=" + value);
  return changed;
}

CheckResult Testbed::attack(double effort) const {
  TestbedCall call("attack", protocol_, experiment_, settings_);
  if (effort > 0) call.command.effort = effort;
  return as_check(call, call.run(), is_checked_);
}

CheckResult Testbed::explore(std::uint64_t max_states) const {
  TestbedCall call("explore", protocol_, experiment_, settings_);
  call.command.own<verbs::ExploreCommand>().max_states = max_states;
  return as_check(call, call.run(), is_checked_);
}

CheckResult Testbed::test(const std::string& path) const {
  CheckResult all;
  for (const std::filesystem::path& file : verbs::scenario_files({path})) {
    CheckResult one = test_on({"test", protocol_, experiment_, settings_}, verbs::read_scenario(file), is_checked_);
    if (!one) return one;
    all.status = std::max(all.status, one.status);
    all.report += one.report;
  }
  return all;
}

CheckResult Testbed::play(const std::string& scenario) const {
  TestbedCall call("test", protocol_, experiment_, settings_);
  call.command.own<verbs::TestCommand>().strict = true;
  return test_on(call, scenario::parse_scenario(scenario, "the scenario"), is_checked_);
}

}  // namespace parley
