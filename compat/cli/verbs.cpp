#include "compat/cli/verbs.hpp"

#include "cli/ci_options.hpp"
#include "targets/core/walk/serve.hpp"
#include "targets/first_order/first_order_run.hpp"
#include "targets/protocol/options/testing.hpp"

namespace parley::cli {
namespace {

const std::atomic<bool> kNeverStops{false};

// A released function names its verb, so its callers need not have set one in the command.
int run_as(const char* verb, Command command, const std::atomic<bool>& stop) {
  command.verb = verb;
  return run_on_console(command, stop);
}

// Released functions take these options as an argument, and targets read them from the command.
template <class Options>
Command with_own(Command command, const Options& options) {
  command.own<Options>() = options;
  return command;
}

// For a released function that stands for one target, whatever kind its file is.
int concluded(const Command& command, const std::atomic<bool>& stop,
              const std::function<VerbOutcome(const VerbCall&)>& verb) {
  Console console(command);
  return console.conclude(verb({command, stop, console}));
}

}  // namespace

int run_verify(const Command& command, const std::atomic<bool>& stop) {
  return run_as("verify", command, stop);
}

int run_synthesize(const Command& command, const std::atomic<bool>& stop) {
  return run_as("synthesize", command, stop);
}

int run_simulate(const Command& command, const std::atomic<bool>& stop) {
  return run_as("simulate", command, stop);
}

int run_explore(const Command& command, const std::atomic<bool>& stop) {
  return run_as("explore", command, stop);
}

int run_attack(const Command& command, const std::atomic<bool>& stop) {
  return run_as("attack", command, stop);
}

int run_replay(const Command& command, const std::atomic<bool>& stop) {
  return run_as("replay", command, stop);
}

int run_conform(const Command& command, const std::atomic<bool>& stop) {
  return run_as("conform", command, stop);
}

int run_up(const Command& command, const std::atomic<bool>& stop) {
  return run_as("up", command, stop);
}

int run_gateway(const Command& command, const std::atomic<bool>& stop) {
  return run_as("gateway", command, stop);
}

int run_load(const Command& command, const std::atomic<bool>& stop) {
  return run_as("load", command, stop);
}

int run_tour(const Command& command, const std::atomic<bool>& stop) {
  return run_as("tour", command, stop);
}

int run_member(const Command& command, const std::atomic<bool>& stop) {
  return run_as("member", command, stop);
}

int run_check(const Command& command, const std::atomic<bool>& stop) {
  return run_as("check", command, stop);
}

int verify_first_order(const Command& command, const std::atomic<bool>& stop) {
  return run_as("verify", command, stop);
}

int check_histories(const Command& command, const IsolationOptions& isolation, const std::atomic<bool>& stop) {
  return run_as("check", with_own(command, isolation), stop);
}

int run_controller(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop) {
  return concluded(with_own(command, given), stop, run_on_hosts);
}

std::optional<int> run_foreign(const Command& command, const ForeignCommand& given, const std::atomic<bool>& stop) {
  if (given.language != "c++") return write_node_starter(command, given.language);
  if (given.bin.empty()) return std::nullopt;
  return run_on_console(with_own(command, given), stop);
}

int run_spec_verb(const Command& command, const SpecCommand& given, const ForeignCommand& program,
                  const std::atomic<bool>& stop) {
  return run_on_console(with_own(with_own(command, given), program), stop);
}

int with_nodes(Command command, const ForeignCommand& given, const VerbWithNodes& verb) {
  command.program = program_words(command.own<ForeignCommand>() = given);
  const auto run = [&](const auto& attach, const auto& explain) { return only_status(verb(command, attach, explain)); };
  return Console(command).conclude(run_with_nodes(command, run));
}

int run_test(const Command& command, const std::atomic<bool>& stop, const AttachNodes& attach,
             const ExplainNodes& explain_nodes) {
  return concluded(command, stop, [&](const VerbCall& call) { return test_scenarios(call, attach, explain_nodes); });
}

int run_attack_from(const Command& command, const std::atomic<bool>& stop, const AttachNodes& attach) {
  return concluded(command, stop, [&](const VerbCall& call) { return attack_from_scenario(call, attach); });
}

int run_up_quantas(const Command& command, const nlohmann::json& document, const std::atomic<bool>& stop) {
  return concluded(command, stop, [&](const VerbCall& call) { return up_quantas(call, document); });
}

int serve_walk(const Command& command, const std::atomic<bool>& stop) {
  return concluded(command, stop, [](const VerbCall& call) { return serve_walk(call); });
}

int replay_first_order_run(const Command& command) {
  return concluded(command, kNeverStops, [](const VerbCall& call) { return replay_first_order_run(call); });
}

int finish_study(const Command& command, const Experiment& experiment, StudyVerb verb, const VerbOptions& options) {
  return concluded(command, kNeverStops,
                   [&](const VerbCall& call) { return answer_study(call, experiment, verb, options); });
}

int export_trace(const SpecContext& context) {
  return Console(context.command).conclude(export_run(context));
}

int test_model_traces(const SpecContext& context) {
  return Console(context.command).conclude(follow_model_traces(context));
}

int conform_to_tla(const SpecContext& context) {
  return Console(context.command).conclude(check_against_tla(context));
}

void add_extras(const VerifyExtras& extras, const std::vector<ModelResult>& models, const VerifyOptions& options,
                bool quiet, VerbResult& result) {
  Command command;
  command.quiet = quiet;
  Console console(command);
  add_extras(extras, models, options, console, result);
}

void add_testing_options(CLI::App& app, Command& command) {
  add_ci_options(app, command);
  add_scenario_options(app, command);
}

void add_spec_options(CLI::App& app, Command& command, SpecCommand& given) {
  add_mapping_options(app, command, given);
}

int SpecContext::finish_departure(VerbResult& result, const std::string& requirement, explain::Section section) const {
  return Console(command).conclude(departure(result, requirement, std::move(section)));
}

}  // namespace parley::cli
