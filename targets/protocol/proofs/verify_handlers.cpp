// `verify` on a protocol's own code (docs/handler-proofs.md).
#include "checker/derive/remote.hpp"
#include "experiment/evidence.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/scope.hpp"
#include "modules/module.hpp"
#include "support/error.hpp"
#include "targets/protocol/proofs/automaton_page.hpp"
#include "targets/protocol/proofs/compiled_handlers.hpp"
#include "targets/protocol/verbs.hpp"
#include "targets/specs/options.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/verify/handlers/prove_handlers.hpp"
#include "verbs/verify/verify_command.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::targets {
namespace {

// For the derivation and for each property, without --timeout. Most take under a second.
constexpr double kSecondsForPart = 60;

void refuse_options_of_models(const Command& command) {
  const FiniteCommand& finite = command.own<FiniteCommand>();
  const bool names_part_of_model = !finite.invariants.empty() || !finite.temporal.empty() || !finite.config.empty() ||
                                   finite.deadlock ||
                                   !(finite.inductive + finite.init + finite.next + finite.cinit + finite.main).empty();
  const verbs::VerifyCommand& given = command.own<verbs::VerifyCommand>();
  if (!given.resilience.empty() || !given.certificate.empty() || given.tightest || given.vacuity || given.infer ||
      given.depth || names_part_of_model)
    throw InputError(command.source.string(), "",
                     "of the options for models, a protocol takes only --spec, --engine and --set; use the others "
                     "on the .ta file that verify writes");
}

}  // namespace

VerbOutcome verify_handlers(const VerbCall& call) {
  const auto& [command, stop, listener] = call;
  const verbs::HostedProtocol* hosted = verbs::hosted_protocol();
  if (hosted == nullptr ? !is_directory(command.source) : hosted->run_symbolically == nullptr)
    throw InputError(command.source.string(), "",
                     "only handlers in Python, or in a folder of C++, are proved without a model; see docs/conform.md "
                     "for the others");
  refuse_options_of_models(command);
  verbs::keep_freed_memory();
  Experiment experiment = verbs::experiment_of(command);
  verbs::find_protocol(experiment).validate(experiment);
  if (modules::loaded_module(experiment.protocol).table->facts.is_synchronous)
    throw InputError(command.source.string(), "kSynchronous",
                     "expected a protocol without synchronous rounds, since a proof lets timers fire at any time; "
                     "use attack or explore");
  const auto handlers = hosted == nullptr
                            ? compiled_handlers(command.source, experiment, &stop)
                            : derive::remote_handlers(hosted->run_symbolically(experiment), experiment.explore.values);
  const experiment::StopRelay relay(stop);
  VerifyOptions options{
      .specs = command.own<verbs::VerifyCommand>().specs, .threads = command.threads, .stop = relay.token()};
  if (!command.engine.empty()) options.engine = command.engine;
  options.timeout_seconds = command.timeout_seconds > 0 ? command.timeout_seconds : kSecondsForPart;
  if (command.timeout_seconds > 0) options.end = deadline_after(command.timeout_seconds);
  VerbOptions verb;
  verb.seed = command.seed.value_or(1);
  verb.quiet = true;
  verb.stop = &stop;

  verbs::HandlerProof proof = verbs::prove_handlers(*handlers, experiment, options, verb);
  VerbResult& result = proof.result;
  result.verb = command.verb;
  result.file = command.source.string();
  result.seed = verb.seed;
  for (PropertyVerdict& verdict : result.verdicts)
    for (const experiment::KeptTrace& kept : result.traces)
      if (kept.trace.violation == verdict.property) verdict.evidence = (command.out / kept.name).string();
  if (proof.derivation) {
    world::Scope scope = hosted == nullptr ? scope_of_compiled_handlers(experiment) : world::Scope();
    scope.limit("time_bounds", !experiment.attack.bounds.empty(), "not the bounds on time that /attack sets");
    experiment::add_scope(scope, result);
    if (experiment.network.fifo)
      experiment::add_ignored_setting("/network/fifo had no effect: a proof covers any order", result);
    const std::string stem = "verify-" + experiment.protocol;
    result.files.push_back({stem + ".ta", proof.derivation->text});
    result.details["command"] = command.line;
    result.files.push_back({stem + ".html", automaton_page(*proof.derivation, result, stem + ".ta")});
  }
  return {std::move(result)};
}

}  // namespace parley::targets
