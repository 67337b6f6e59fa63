#include "targets/automata/options.hpp"

#include "targets/core/option_checks.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace {

void declare_automaton_options(CLI::App& app, Command& command) {
  CLI::App& verify = *app.get_subcommand("verify");
  verbs::VerifyCommand& given = command.own<verbs::VerifyCommand>();
  verify.add_option("--resilience", given.resilience, "replace the resilience condition, such as \"n > 2*t\"")
      ->check(not_empty("a condition"));
  verify
      .add_option("--certificate", given.certificate,
                  "write the proofs as SMT-LIB 2 to this folder, or to this file if it ends in .smt2")
      ->check(path_name());
  verify.add_flag("--tightest", given.tightest, "report how far the resilience condition can be weakened");
  verify.add_flag("--vacuity", given.vacuity, "search fully for vacuous premises, locations and transitions");
  CLI::App& synthesize = *app.get_subcommand("synthesize");
  add_repeatable(synthesize, "--range", command.own<SynthesizeCommand>().ranges,
                 "NAME=LOW..HIGH for an unknown (default: the model's bounds)");
  add_repeatable(synthesize, "--threshold", command.own<SynthesizeCommand>().thresholds,
                 "replace a definition with an expression over unknowns: NAME=EXPRESSION");
}

}  // namespace

const TargetType kAutomatonTarget{"a threshold automaton", open_automata, declare_automaton_options};

}  // namespace parley::targets
