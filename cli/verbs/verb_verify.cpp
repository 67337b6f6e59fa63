// `verify`: one line a specification, FILE SPEC VERDICT SECONDS, as soon as it is decided.
#include <chrono>
#include <fmt/format.h>
#include <optional>

#include "checker/smt/verify.hpp"
#include "cli/command.hpp"
#include "cli/output.hpp"
#include "cli/overrun_guard.hpp"
#include "cli/result/ending.hpp"
#include "cli/symbolic/verify_finite.hpp"
#include "cli/verbs/verify_extras.hpp"
#include "cli/verbs/verify_first_order.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/verify/verify_models.hpp"
#include "support/error.hpp"

namespace parley::cli {

namespace {

void print_result(const ModelResult& model, const SpecResult& spec) {
  say("{} {} {} {:.3f}", model.file.string(), spec.spec, to_string(spec.verdict), spec.seconds);
  if (!spec.reason.empty()) say("  # {}", spec.reason);
  say("\n");
  if (spec.counterexample) say_text(to_table(model.automaton, *spec.counterexample));
}

VerifyOptions options_of(const Command& command) {
  VerifyOptions options;
  options.specs = command.specs;
  if (!command.engine.empty()) options.engine = command.engine;
  if (command.timeout_seconds > 0) {
    options.timeout_seconds = command.timeout_seconds;
    options.end = deadline_after(command.timeout_seconds);
  }
  options.threads = command.threads;
  if (!command.resilience.empty()) options.resilience = command.resilience;
  return options;
}

std::chrono::steady_clock::time_point half_way(std::chrono::steady_clock::time_point end) {
  const auto now = std::chrono::steady_clock::now();
  return end <= now ? end : now + (end - now) / 2;
}

bool names_finite_instance(const Command& command) {
  return command.finite.is_asked_for || (command.files.front().extension() == ".tla" && command.depth);
}

// None for a TLA+ module that is no threshold automaton, if a configuration makes it a finite instance.
std::vector<ModelResult> read_automata(const Command& command, const VerifyOptions& options) try {
  return read_models(command.files, options);
} catch (const InputError& error) {
  std::filesystem::path file = command.files.front();
  if (file.extension() != ".tla" || !std::filesystem::is_regular_file(file)) throw;
  if (command.files.size() == 1 && exists(file.replace_extension(".cfg"))) return {};
  if (!error.place().starts_with("line ")) throw;
  throw InputError(error.file(), error.place(),
                   error.expectation() + "; only a subset of TLA+ is proved for every size. To check a finite " +
                       "instance, give a .cfg file or --inv. " +
                       "To check runs against it, use conform --tla");
}

// One unknown verdict for each specification to check, in the order of the results.
std::vector<PropertyVerdict> pending_verdicts(const std::vector<ModelResult>& models, const VerifyOptions& options) {
  std::vector<PropertyVerdict> verdicts;
  for (const ModelResult& model : models) {
    const std::string prefix = models.size() > 1 ? model.name + "." : "";
    for (const std::string& name : options.specs) verdicts.push_back({.property = prefix + name});
    if (!options.specs.empty()) continue;
    for (const Specification& spec : model.automaton.specifications)
      verdicts.push_back({.property = prefix + spec.name});
  }
  return verdicts;
}

}  // namespace

bool is_first_order_model(const std::filesystem::path& file) {
  const std::string extension = file.extension().string();
  if (extension != ".ta" && extension != ".eta" && extension != ".tla" && extension != ".pyv")
    throw InputError(file.string(), "",
                     "expected the extension .ta, .eta, .qnt, .tla or .pyv, found '" + extension + "'");
  return extension == ".pyv";
}

bool names_first_order_models(const Command& command) {
  const bool pyv = is_first_order_model(command.files.front());
  for (const std::filesystem::path& file : command.files)
    if (is_first_order_model(file) != pyv)
      throw InputError(file.string(), "", "expected .pyv models or threshold automata in one call, found both");
  const auto refuse = [&](bool given, const char* option) {
    if (given) throw InputError(option, "", pyv ? "applies only to threshold automata" : "applies only to .pyv models");
  };
  refuse(!pyv && command.infer, "--infer");
  refuse(!pyv && command.depth.has_value(), "--depth");
  refuse(pyv && !command.resilience.empty(), "--resilience");
  refuse(pyv && command.tightest, "--tightest");
  refuse(pyv && !command.engine.empty() && command.engine != "auto", "--engine");
  if (pyv && command.certificate.extension() == ".smt2")
    throw InputError("--certificate", "", "expected a folder, because a .pyv model has many queries");
  return pyv;
}

int run_verify(const Command& command, const std::atomic<bool>& stop) {
  const auto begin = std::chrono::steady_clock::now();
  if (names_finite_instance(command)) return verify_finite(command, stop);
  keep_freed_memory();
  if (names_first_order_models(command)) return verify_first_order(command, stop);
  const StopRelay relay(stop);
  VerifyOptions options = options_of(command);
  options.stop = relay.token();
  VerifyExtras extras{.vacuity = command.vacuity, .tightest = command.tightest};
  if (!command.certificate.empty()) extras.certificate = command.certificate;
  OverrunGuard guard(command, "verify", "all_specifications", options.stop);
  std::vector<ModelResult> models = read_automata(command, options);
  if (models.empty()) {
    guard.dismiss();
    return verify_finite(command, stop);
  }
  check_extras(extras, models, options);
  guard.update([&](VerbResult& partial) { partial.verdicts = pending_verdicts(models, options); });
  std::size_t decided = 0;
  std::optional<EnvironmentError> not_stored;
  VerifyOptions for_verdicts = options;
  if (extras.any() && options.is_bounded()) for_verdicts.end = half_way(options.end);
  verify_models(models, for_verdicts, [&](ModelResult& model, const SpecResult& spec) {
    guard.update([&](VerbResult& partial) {
      PropertyVerdict& verdict = partial.verdicts.at(decided++);
      verdict = {verdict.property, spec.verdict, spec.seconds, spec.reason, spec.engine};
    });
    if (!command.quiet) print_result(model, spec);
    try {
      store_counterexample(model, spec, command.out);
      if (spec.counterexample && !command.quiet) say("counterexample: {}\n", model.evidence.at(spec.spec).string());
    } catch (const EnvironmentError& error) {
      not_stored = error;
    }
    flush_output();
  });
  try {
    store_schedules(models, command.out, options, [&](const std::string& line) {
      if (!command.quiet) say("{}\n", line);
      flush_output();
    });
  } catch (const EnvironmentError& error) {
    not_stored = error;
  }
  VerbResult result = to_verb_result(models, command.files.front().string());
  result.seed = command.seed.value_or(1);
  guard.update([&](VerbResult& partial) { partial = result; });
  return end_verb(command, result, [&] {
    add_extras(extras, models, options, command.quiet, result);
    guard.dismiss();
    result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    if (not_stored) throw EnvironmentError(*not_stored);
  });
}

}  // namespace parley::cli
