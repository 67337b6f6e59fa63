#include "targets/foreign/verbs.hpp"

#include <charconv>
#include <fstream>

#include "experiment/evidence.hpp"
#include "experiment/ranks.hpp"
#include "modules/installation.hpp"
#include "net/foreign/json_scan.hpp"
#include "support/error.hpp"
#include "targets/core/search_route.hpp"
#include "targets/foreign/concurrency.hpp"
#include "targets/foreign/real_time/verdicts.hpp"
#include "targets/foreign/real_time_tests.hpp"
#include "targets/foreign/run_report.hpp"
#include "targets/foreign/virtual_time/campaign.hpp"
#include "targets/protocol/scenarios/verbs.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/command/settle.hpp"
#include "verbs/replay/read_traces.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {
namespace {

std::uint32_t concurrency_of(const ForeignCommand& given, bool deterministic) {
  if (given.concurrency.empty()) return given.nodes * (deterministic && !given.virtual_time ? 1 : 2);
  return parse_concurrency(given.concurrency, given.nodes);
}

double availability_of(const std::string& text) {
  double share = 1;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), share);
  if (text != "total" && (error != std::errc() || stop != text.data() + text.size()))
    throw InputError("command line", "--availability", "expected total or a number from 0 to 1; found " + text);
  return share;
}

// Throws InputError at the option that is wrong.
foreign::Instance instance_from(const ForeignCommand& given, bool deterministic) {
  foreign::Settings settings{given.workload,
                             concurrency_of(given, deterministic),
                             given.topology,
                             given.nemesis,
                             given.latency.value_or(deterministic ? 20 : 5),
                             given.rate,
                             given.time_limit,
                             given.nemesis_interval.value_or(given.time_limit / 4),
                             given.recovery_time,
                             deterministic,
                             given.latency_dist,
                             availability_of(given.availability),
                             true,
                             foreign::kClientVersion,
                             given.key_count.value_or(given.workload == "lin-kv" ? 2 : 4),
                             given.node_names};
  settings.traced = given.virtual_time;
  if (!given.isolation.models.empty()) settings.consistency_models = given.isolation.models;
  settings.ignore_unwritten_reads = given.isolation.ignores_unwritten_reads;
  settings.max_txn_length = given.max_txn_length.value_or(settings.max_txn_length);
  settings.max_writes_per_key = given.max_writes_per_key.value_or(settings.max_writes_per_key);
  if (const auto problem = foreign::check_settings(settings, given.nodes)) {
    std::string option = problem->parameter == "n" ? "--node-count" : "--" + problem->parameter;
    if (problem->parameter == "node_names") option = "--nodes";
    std::replace(option.begin(), option.end(), '_', '-');
    throw InputError("command line", option, problem->expectation);
  }
  return foreign::instance_of(settings, given.nodes);
}

std::set<std::uint32_t> byzantine_nodes_of(const ForeignCommand& given, const foreign::Instance& instance) {
  std::set<std::uint32_t> nodes;
  for (const std::string& name : given.byzantine_nodes) {
    const std::optional<ProcessId> id = instance.roster.id_of(name);
    if (!instance.byzantine) throw InputError("command line", "--byzantine-nodes", "needs --nemesis twins or mutate");
    if (!id || !instance.roster.is_node(*id))
      throw InputError("command line", "--byzantine-nodes", "expected the name of a node, found " + name);
    nodes.insert(id->value);
  }
  for (std::uint32_t node = 0; instance.byzantine && given.byzantine_nodes.empty() && node < given.nodes; ++node)
    nodes.insert(node);
  return nodes;
}

// At each rate, one for each node that may be Byzantine.
void add_variants_of(const ForeignCommand& given, const foreign::Instance& instance, nlohmann::json& document) {
  const std::set<std::uint32_t> nodes = byzantine_nodes_of(given, instance);
  if (!nodes.empty()) document["parameters"]["byzantine_node"] = *nodes.begin();
  for (const double rate : given.heavy_rate ? std::vector{given.rate, *given.heavy_rate} : std::vector{given.rate}) {
    if (nodes.empty() && given.heavy_rate) document["attack"]["parameters"].push_back({{"rate", rate}});
    for (const std::uint32_t node : nodes)
      document["attack"]["parameters"].push_back({{"rate", rate}, {"byzantine_node", node}});
  }
}

Experiment experiment_from(const Command& command, const ForeignCommand& given, bool deterministic) {
  const foreign::Instance instance = instance_from(given, deterministic);
  const foreign::Settings& settings = instance.settings;
  nlohmann::json document{{"protocol", foreign::kProtocolName}, {"n", given.nodes}, {"t", 0}};
  document["parameters"] = {{"workload", settings.workload},
                            {"concurrency", settings.concurrency},
                            {"topology", settings.topology},
                            {"nemesis", settings.nemesis},
                            {"latency", settings.latency},
                            {"rate", settings.rate},
                            {"time_limit", settings.time_limit},
                            {"nemesis_interval", settings.nemesis_interval},
                            {"recovery_time", settings.recovery_time},
                            {"deterministic", deterministic},
                            {"latency_dist", settings.latency_dist},
                            {"availability", settings.availability},
                            {"ids_per_client", settings.ids_per_client},
                            {"client_version", settings.client_version},
                            {"key_count", settings.key_count},
                            {"node_names", settings.node_names}};
  if (instance.has_transactions())
    document["parameters"].update({{"consistency_models", settings.consistency_models},
                                   {"ignore_unwritten_reads", settings.ignore_unwritten_reads},
                                   {"max_txn_length", settings.max_txn_length}});
  if (given.max_writes_per_key) document["parameters"]["max_writes_per_key"] = settings.max_writes_per_key;
  const int crashes = std::ranges::count(settings.nemesis, "kill") > 0 || instance.has_fault("power") ? 6 : 1;
  if (deterministic)
    document["attack"] = {{"loss", instance.has_fault("loss") || instance.has_fault("partition")},
                          {"duplication", instance.has_fault("duplicate")},
                          {"crashes", instance.has_fault("kill") ? crashes : 0},
                          {"scenes", false},  // a scene ends at each timer, so periodic timers use them up at once
                          {"max_steps", 20 * given.nodes * given.nodes + 100 * settings.concurrency},
                          {"pin", nlohmann::json::array({"all"})}};
  if (deterministic && given.virtual_time) {
    document["parameters"]["traced"] = true;
    document["attack"].erase("max_steps");  // the campaign measures what the nodes need
  }
  add_variants_of(given, instance, document);
  Experiment experiment = experiment::parse_experiment_text(document.dump(), given.bin, command.settings);
  verbs::find_protocol(experiment).validate(experiment);
  return experiment;
}

foreign::Program program_from(const Command& command, const ForeignCommand& given) {
  const std::filesystem::path logs = command.out / "nodes";
  std::filesystem::create_directories(logs);
  // A name without a slash is looked up in PATH, unless it is a file here.
  const bool is_here = !given.bin.has_parent_path() && std::filesystem::is_regular_file(given.bin);
  return {is_here ? "." / given.bin : given.bin,
          given.arguments,
          modules::installation().data / "python",
          logs,
          given.log_sends,
          given.log_receipts};
}

void print_logs(const foreign::Program& program, const foreign::Roster& roster) {
  constexpr std::size_t kMaxLineBytes = 4096;
  for (std::uint32_t id = 0; id < roster.nodes; ++id) {
    const std::string name = roster.name_of({id});
    std::ifstream log(program.log_of(name));
    for (std::string line; std::getline(log, line);)
      fmt::print(stderr, "{}: {}\n", name, foreign::excerpt(line, kMaxLineBytes));
  }
}

void note_unused_options(const ForeignCommand& given, VerbResult& result) {
  for (const std::string& word : given.arguments)  // as in command lines that were copied from a web page
    if (word.starts_with("\u2013") || word.starts_with("\u2014"))
      result.lines.push_back(word + " begins with a typographic dash, so it is no option and went to the program");
  if (given.workload.starts_with("txn-")) return;
  const std::pair<const char*, bool> options[] = {
      {"--consistency-models", !given.isolation.models.empty()},
      {"--ignore-unwritten-reads", given.isolation.ignores_unwritten_reads},
      {"--max-txn-length", given.max_txn_length.has_value()},
      {"--max-writes-per-key", given.max_writes_per_key && given.workload != "kafka"}};
  for (const auto& [name, is_unused] : options)
    if (is_unused)
      experiment::add_ignored_setting(fmt::format("{} has no effect on the workload {}", name, given.workload), result);
}

// The time limit may be a budget, which a resumed campaign can change.
verbs::Campaigns::Subject subject_of(const Experiment& experiment) {
  nlohmann::json document = experiment.document;
  for (const char* name : {"time_limit", "nemesis_interval"}) document["parameters"].erase(name);
  return {experiment.file.filename(), {{"the choice of nodes, workload and faults", document.dump()}}};
}

// None if the program asks for virtual time.
std::optional<VerbResult> attack_by_the_clock(verbs::Campaigns& campaigns, const Experiment& experiment,
                                              const VerbOptions& options, foreign::RealTimeRoute& runs) {
  try {
    const driver::Budget budget{options.effort ? options.runs : options.runs.value_or(experiment.attacked().size()),
                                options.effort};
    VerbResult result = campaigns.run(runs.beginning_with(options.seed), budget, subject_of(experiment));
    runs.conclude(result);
    if (campaigns.command().own<verbs::AttackCommand>().keep_going && !options.runs && !options.effort)
      result.lines.emplace_back("--keep-going needs --budget or --effort in real time, where the default is one run");
    return result;
  } catch (const foreign::WantsExtension&) {
    return std::nullopt;
  }
}

VerbOutcome attack_program(const VerbCall& call) {
  Command command = call.command;
  ForeignCommand given = command.own<ForeignCommand>();
  const std::atomic<bool>& stop = call.stop;
  for (const std::filesystem::path& word : command.files) given.arguments.push_back(word.string());
  for (const std::string& setting : command.settings)
    if (!setting.starts_with("attack/max_steps=") && !setting.starts_with("attack/crashes="))
      throw InputError("--set", setting, "expected attack/max_steps or attack/crashes with --bin");
  if (command.own<verbs::AttackCommand>().conform)
    throw InputError("command line", "--bin", "expected no --conform, which reads the states of C++ code");
  command.files = {given.bin};
  command.program = program_words(given);
  const Experiment first = experiment_from(command, given, given.virtual_time);
  verbs::Campaigns& campaigns = call.listener.open_campaigns(command, stop);
  const foreign::Program program = program_from(campaigns.command(), given);
  // Said before a run removes the logs of the last one.
  if (!given.virtual_time && program.path.has_parent_path() && !exists(program.path))
    throw EnvironmentError(fmt::format("node {} cannot start: {}: No such file or directory",
                                       foreign::instance_of(first).roster.node_name(0), program.path.string()));
  VerbOptions options = verbs::verb_options(command, first, stop);
  if (!options.runs) options.runs = given.test_count;
  foreign::RealTimeRoute real_time(first, program, given.reruns, stop);
  std::optional<VerbResult> result;
  if (!given.virtual_time) result = attack_by_the_clock(campaigns, first, options, real_time);
  if (!result) {
    const Experiment experiment = experiment_from(command, given, true);
    foreign::Attachment attachment(program, foreign::instance_of(experiment));
    const auto attack = [&](const Experiment& asked, const VerbOptions& verb) {
      return foreign::attack_in_virtual_time(asked, verb, attachment);
    };
    result =
        campaigns.run(search_route(experiment, options, attack), search_budget(experiment, options), subject_of(first));
    if (command.own<verbs::AttackCommand>().time_limit && (options.runs || options.effort))
      experiment::add_ignored_setting("in virtual time, --budget and --effort replace --time-limit", *result);
    if (given.log_sends || given.log_receipts)
      experiment::add_ignored_setting("--log-net-send and --log-net-recv apply only in real time", *result);
    if (given.latency_dist != ForeignCommand{}.latency_dist || given.nemesis_interval)
      experiment::add_ignored_setting("--latency-dist and --nemesis-interval apply only in real time", *result);
  }
  note_unused_options(given, *result);
  result->file = given.bin;
  result->seed = options.seed;
  verbs::settle_result(command, *result);
  add_run_report(real_time.last, foreign::instance_of(first), *result, campaigns.files());
  if (given.log_stderr) print_logs(program, foreign::instance_of(first).roster);
  result->lines.push_back("standard error of the nodes: " + program.logs.string());
  return {*std::move(result)};
}

VerbOutcome attack_nodes(const VerbCall& call) {
  if (call.command.own<verbs::AttackCommand>().from.empty()) {
    foreign::register_protocol();
    return attack_program(call);
  }
  return run_with_nodes(
      call.command, [&](const auto& attach, const auto& /*explain*/) { return attack_from_scenario(call, attach); });
}

VerbOutcome replay_program(const VerbCall& call) {
  const Command& command = call.command;
  const ForeignCommand& given = command.own<ForeignCommand>();
  foreign::register_protocol();
  if (!command.settings.empty()) throw InputError("command line", "--bin", "expected no --set with replay");
  const std::filesystem::path& file = command.files.front();
  const world::Trace trace = verbs::read_traces(command.files).trace;
  const Experiment experiment = verbs::experiment_of(trace, file);
  if (experiment.protocol != foreign::kProtocolName)
    throw InputError(file.string(), "line 1", "expected a counterexample of attack --bin");
  const foreign::Instance instance = foreign::instance_of(experiment);
  const foreign::Program program = program_from(command, given);
  program.remove_logs(instance.roster);
  if (!instance.settings.deterministic) {
    VerbResult result = foreign::rerun_trace(experiment, trace, program, given.reruns, call.stop);
    result.lines.push_back("standard error of the nodes: " + program.logs.string());
    return {std::move(result)};
  }
  foreign::Attachment attachment(program, instance);
  VerbOutcome outcome = replay_protocol(call);
  VerbResult explained;
  foreign::explain_trace(experiment, trace, attachment, explained);
  std::ranges::move(explained.lines, std::back_inserter(outcome.result.lines));
  return outcome;
}

// A scenario states its own workload, faults and mode.
VerbOutcome test_program(const VerbCall& call) {
  Command command = call.command;

  const std::vector<std::filesystem::path> traces = take_real_time_traces(command.files);
  return run_with_nodes(command, [&](const auto& attach, const auto& explain) {
    VerbResult reruns;
    if (!traces.empty())
      reruns = test_real_time_traces(command, traces, program_from(command, command.own<ForeignCommand>()), call.stop);
    if (command.files.empty()) return VerbOutcome{reruns};
    return test_scenarios(call.with(command), attach, [&](VerbResult& one) {
      explain(one);
      std::ranges::move(std::exchange(reruns.verdicts, {}), std::back_inserter(one.verdicts));
      std::ranges::move(std::exchange(reruns.lines, {}), std::back_inserter(one.lines));
    });
  });
}

}  // namespace

VerbOutcome run_with_nodes(const Command& command, const NodeVerb& verb) {
  const ForeignCommand& given = command.own<ForeignCommand>();
  foreign::register_protocol();
  std::optional<foreign::Attachment> attachment;
  const AttachNodes attach = [&](const Experiment& experiment, const VerbOptions& options) {
    if (experiment.protocol != foreign::kProtocolName)
      throw InputError(experiment.file.string(), "", "expected a scenario of attack --bin, whose protocol is foreign");
    attachment.emplace(program_from(command, given), foreign::instance_of(experiment));
    return [&attachment, experiment, options](faults::CampaignOptions& campaign) {
      foreign::adapt_scenario(campaign, experiment, options, *attachment);
    };
  };
  VerbOutcome outcome = verb(attach, [&](VerbResult& result) {
    for (const experiment::KeptTrace& kept : result.traces)
      foreign::explain_trace(verbs::experiment_of(kept.trace, result.file), kept.trace, *attachment, result);
  });
  if (!outcome.explained) outcome.explained = explain_counterexamples(command, outcome.result);  // while the nodes run
  return outcome;
}

Target open_nodes(Command command) {
  static constexpr Target::Verb kVerbs[] = {
      {"attack", attack_nodes}, {"replay", replay_program}, {"test", test_program}};
  if (experiment::ranks() != nullptr)
    throw InputError("command line", "--bin",
                     "expected one process, not several MPI ranks, which would share the nodes' logs; give each job "
                     "its own --seed and --out");
  if (!command.own<verbs::SweepCommand>().only.empty()) throw InputError("command line", "--bin", "expected no --only");
  command.program = program_words(command.own<ForeignCommand>());
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets
