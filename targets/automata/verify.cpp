// `verify`: each specification is told as soon as it is decided.
#include "checker/smt/verify.hpp"

#include <chrono>
#include <fmt/format.h>
#include <optional>

#include "experiment/interrupt.hpp"
#include "support/error.hpp"
#include "targets/automata/options.hpp"
#include "targets/automata/verify_extras.hpp"
#include "targets/core/stop_guard.hpp"
#include "targets/first_order/options.hpp"
#include "targets/specs/options.hpp"
#include "verbs/verify/verify_command.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::targets {

namespace {

VerifyOptions options_of(const Command& command) {
  VerifyOptions options;
  const verbs::VerifyCommand& given = command.own<verbs::VerifyCommand>();
  options.specs = given.specs;
  if (!command.engine.empty()) options.engine = command.engine;
  if (command.timeout_seconds > 0) {
    options.timeout_seconds = command.timeout_seconds;
    options.end = deadline_after(command.timeout_seconds);
  }
  options.threads = command.threads;
  if (!given.resilience.empty()) options.resilience = given.resilience;
  return options;
}

std::chrono::steady_clock::time_point half_way(std::chrono::steady_clock::time_point end) {
  const auto now = std::chrono::steady_clock::now();
  return end <= now ? end : now + (end - now) / 2;
}

// None for a TLA+ module that is no threshold automaton, if a configuration makes it a finite instance.
std::vector<verbs::ModelResult> read_automata(const Command& command, const VerifyOptions& options) try {
  return verbs::read_models(command.files, options);
} catch (const InputError& error) {
  std::filesystem::path file = command.files.front();
  if (file.extension() != ".tla" || !std::filesystem::is_regular_file(file)) throw;
  if (command.files.size() == 1 && exists(file.replace_extension(".cfg"))) return {};
  if (!error.place().starts_with("line ")) throw;
  throw InputError(error.file(), error.place(),
                   error.expectation() + "; only a subset of TLA+ is proved for every size. To check a finite " +
                       "instance, give a .cfg file or --inv. " + "To check runs against it, use conform --tla");
}

// One unknown verdict for each specification to check, in the order of the results.
std::vector<PropertyVerdict> pending_verdicts(const std::vector<verbs::ModelResult>& models,
                                              const VerifyOptions& options) {
  std::vector<PropertyVerdict> verdicts;
  for (const verbs::ModelResult& model : models) {
    const std::string prefix = models.size() > 1 ? model.name + "." : "";
    for (const std::string& name : options.specs) verdicts.push_back({.property = prefix + name});
    if (!options.specs.empty()) continue;
    for (const Specification& spec : model.automaton.specifications)
      verdicts.push_back({.property = prefix + spec.name});
  }
  return verdicts;
}

}  // namespace

VerbOutcome verify_automata(const VerbCall& call) {
  const Command& command = call.command;
  const auto begin = std::chrono::steady_clock::now();
  verbs::keep_freed_memory();
  names_first_order_models(command);  // refuses their files and options
  const experiment::StopRelay relay(call.stop);
  VerifyOptions options = options_of(command);
  options.stop = relay.token();
  const verbs::VerifyCommand& given = command.own<verbs::VerifyCommand>();
  VerifyExtras extras{.vacuity = given.vacuity, .tightest = given.tightest};
  if (!given.certificate.empty()) extras.certificate = given.certificate;
  StopGuard guard(command, call.listener, "verify", "all_specifications", options.stop);
  std::vector<verbs::ModelResult> models = read_automata(command, options);
  if (models.empty()) {
    guard.dismiss();
    return modules::plugin<SpecsTarget>().open(command).run(call.listener, call.stop);
  }
  check_extras(extras, models, options);
  guard.update([&](VerbResult& partial) { partial.verdicts = pending_verdicts(models, options); });
  std::size_t decided = 0;
  VerbOutcome outcome = told({});
  VerifyOptions for_verdicts = options;
  if (extras.any() && options.is_bounded()) for_verdicts.end = half_way(options.end);
  verbs::verify_models(models, for_verdicts, [&](verbs::ModelResult& model, const SpecResult& spec) {
    guard.update([&](VerbResult& partial) {
      PropertyVerdict& verdict = partial.verdicts.at(decided++);
      verdict = {verdict.property, spec.verdict, spec.seconds, spec.reason, spec.engine};
    });
    call.listener.decided(model.file, {spec.spec, spec.verdict, spec.seconds, spec.reason});
    if (spec.counterexample) call.listener.tell(to_table(model.automaton, *spec.counterexample));
    outcome.attempt([&] {
      verbs::store_counterexample(model, spec, command.out);
      if (spec.counterexample) call.tell("counterexample: {}\n", model.evidence.at(spec.spec).string());
    });
  });
  const auto tell = [&](const std::string& line) { call.tell("{}\n", line); };
  outcome.attempt([&] { verbs::store_schedules(models, command.out, options, tell); });
  VerbResult& result = outcome.result = verbs::to_verb_result(models, command.files.front().string());
  result.seed = command.seed.value_or(1);
  guard.update([&](VerbResult& partial) { partial = result; });
  outcome.attempt([&] { add_extras(extras, models, options, call.listener, result); });
  guard.dismiss();
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  return outcome;
}

}  // namespace parley::targets
