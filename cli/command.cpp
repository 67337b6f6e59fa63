#include <algorithm>
#include <cstdio>
#include <exception>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>

#include "cli/ci_options.hpp"
#include "cli/dispatch.hpp"
#include "cli/errors.hpp"
#include "cli/help.hpp"
#include "cli/input/arguments.hpp"
#include "cli/junit.hpp"
#include "cli/output.hpp"
#include "cli/report/page.hpp"
#include "cli/result/ending.hpp"
#include "cli/run_command.hpp"
#include "cli/source_tools.hpp"
#include "cli/verbs/verbs.hpp"
#include "cli/words.hpp"
#include "deploy/cluster/cluster_command.hpp"
#include "deploy/node/node_options.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/ranks.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/error.hpp"
#include "targets/core/option_checks.hpp"
#include "targets/core/require_file.hpp"
#include "verbs/command/same_job.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::cli {

namespace {

void add_common(CLI::App& app, Command& command) {
  app.add_option("--seed", command.seed, "random seed (default: the experiment's, or 1)")
      ->check(targets::whole_number());
  app.add_option("--threads", command.threads, "threads to use (default: all cores)")->check(CLI::Range(1U, 1024U));
  app.add_option("--json", command.json, "write the result as JSON to this file, or to -")->check(targets::path_name());
  app.add_option("--out", command.out, "folder for traces, counterexamples and pages")
      ->check(targets::path_name())
      ->capture_default_str();
  app.add_option("--timeout", command.timeout_seconds, "stop after this many seconds")
      ->check(targets::seconds_within(1e-6, 1e9));
  app.add_flag("--quiet", command.quiet, "print only errors");
  CLI::Option* source =
      app.add_option("--source", command.source, "use the protocol in this folder, Python file or module")
          ->check(targets::path_name());
  app.add_flag("--optimize", command.optimize, "compile --source for the fastest simulate; takes longer")
      ->needs(source);
}

// How many there may be is checked after parsing (check_words), where an error can say what was found.
void add_files(CLI::App& app, Command& command, const std::string& name) {
  app.add_option(name, command.files, "")
      ->expected(0, CLI::detail::expected_max_vector_size)
      ->check(targets::path_name());
  app.allow_extras();
}

void add_settings(CLI::App& verb, Command& command) {
  targets::add_repeatable(verb, "--set", command.settings,
                          "override a value of the experiment: PATH=VALUE, such as n=7");
}

CLI::App& add_verb(CLI::App& app, Command& command, const std::string& name, const std::string& files,
                   const std::string& help) {
  CLI::App& verb = *app.add_subcommand(name, help);
  add_common(verb, command);
  add_files(verb, command, files);
  return verb;
}

CLI::App& add_experiment_verb(CLI::App& app, Command& command, const std::string& name, const std::string& help) {
  CLI::App& verb = add_verb(app, command, name, "EXPERIMENT", help);
  add_settings(verb, command);
  return verb;
}

void add_explore_verb(CLI::App& app, Command& command) {
  CLI::App& explore = add_experiment_verb(app, command, "explore", "model-check every schedule of a small instance");
  explore
      .add_option("--engine", command.engine,
                  "bfs (shortest counterexample), dfs (least memory), deepening (fewest faults), "
                  "bounded (fewest departures from the timely run), random (walks) "
                  "or quorums (a quorum is one step)")
      ->check(CLI::IsMember({"bfs", "dfs", "deepening", "bounded", "random", "quorums"}));
  verbs::ExploreCommand& given = command.own<verbs::ExploreCommand>();
  explore
      .add_option("--walks", given.walks,
                  "random walks beside the search (default: no limit; 0: off), or of --engine random (default: 1000)")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{1'000'000'000'000}));
  explore
      .add_option("--liveness", given.liveness,
                  "search for fair cycles: on, off or auto (default: auto, up to 2 million states)")
      ->check(CLI::IsMember({"on", "off", "auto"}));
  explore.add_option("--max-states", given.max_states, "stop after this many states")->check(targets::whole_number());
  explore.add_option("--checkpoint", given.checkpoint, "save the search to this file; resume any search saved there")
      ->check(targets::path_name());
  explore
      .add_option("--spill", given.spill,
                  "spill states to this folder at the memory limit; resume any search saved there")
      ->check(targets::path_name());
  explore.add_flag("--adopt-checkpoint", given.adopt_checkpoint,
                   "resume another build's checkpoint; you vouch that protocol, experiment and options are the same");
  explore.add_flag("--symmetry", given.symmetry, "symmetry reduction: on or off (default)");
  CLI::Option* serve =
      explore.add_flag("--serve", given.serve, "serve a page on localhost for stepping through the states");
  explore.add_option("--port", given.port, "port of that page (default: any free port)")
      ->check(CLI::Range(1, 65535))
      ->needs(serve);
}

void add_experiment_verbs(CLI::App& app, Command& command) {
  add_experiment_verb(app, command, "tour", "run every engine that applies and write one report");
  add_explore_verb(app, command);
  CLI::App& simulate =
      add_experiment_verb(app, command, "simulate", "simulate seeded runs with latency, loss and crashes");
  simulate.add_option("--runs,--budget", command.runs, "independent runs")->check(CLI::Range(1U, 1'000'000'000U));
  CLI::App& attack =
      add_experiment_verb(app, command, "attack", "search for violations under faults, and shrink the first one");
  attack.add_option("--budget,--runs", command.runs, "runs to try")->check(CLI::Range(1U, 1'000'000'000U));
  for (CLI::App* verb : {&attack, app.get_subcommand("explore")})
    verb->add_option("--max-memory", command.max_memory_mib, "memory limit in MiB (default: half of the machine's)")
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 24));
  for (CLI::App* verb : {&attack, app.get_subcommand("tour")}) {
    verb->add_option("--effort", command.effort, "work for a campaign, in nominal CPU seconds (default 10)")
        ->check(targets::seconds_within(0.01, 1e9))
        ->envname("PARLEY_EFFORT");
    verb->callback([&command, verb] {  // the variable only sets the default, which a budget replaces
      const CLI::Option* effort = verb->get_option("--effort");
      const bool has_own = verbs::verb_row(verb->get_name()).has(verbs::VerbRow::kCampaign) &&
                           verb->count("--bin") + verb->count("--time-limit") > 0;
      if ((command.runs || has_own) && std::ranges::count(verb->parse_order(), effort) == 0) command.effort.reset();
    });
  }
  add_experiment_verb(app, command, "up", "run a cluster of real processes and check its trace");
}

void add_store_verbs(CLI::App& app, Command& command) {
  add_experiment_verb(app, command, "gateway", "serve a replicated key-value store over HTTP or a line protocol");
  add_experiment_verb(app, command, "load", "benchmark a replicated store and check linearizability");
  add_verb(app, command, "check", "HISTORY", "check recorded histories for linearizability or isolation");
  add_verb(app, command, "member", "ACTION", "change the members of a running Raft cluster, or replace a key");
}

void add_model_verbs(CLI::App& app, Command& command) {
  CLI::App& verify =
      add_verb(app, command, "verify", "MODEL", "prove a model or Python handlers, or check a TLA+ or Quint instance");
  CLI::App& synthesize =
      add_verb(app, command, "synthesize", "MODEL", "find values of a model's unknowns that make it correct");
  for (CLI::App* verb : {&verify, &synthesize}) {
    verb->add_option("--spec", command.own<verbs::VerifyCommand>().specs,
                     "check only this specification; may be repeated");
    verb->add_option("--engine", command.engine, "auto, or an engine by name");
  }
  verify
      .add_option("--depth,--length,--max-steps", command.own<verbs::VerifyCommand>().depth,
                  "steps of bounded search (default 10; .pyv: 12)")
      ->check(CLI::Range(0, 10'000));
  add_verb(app, command, "export", "TRACE", "write a recorded run as structured data");
  add_verb(app, command, "conform", "TRACE", "check a recorded run against a model");
}

void add_other_verbs(CLI::App& app, Command& command) {
  add_settings(
      add_verb(app, command, "test", "SCENARIO", "run scenario files, or folders of them, as regression tests"),
      command);
  add_settings(add_verb(app, command, "replay", "TRACE", "re-execute a trace step by step and draw it"), command);
  CLI::App& node = *app.add_subcommand("node", "run one node of a cluster");
  add_common(node, command);
  deploy::ClusterCommand& asked = command.own<deploy::ClusterCommand>();
  node.add_option("--cluster", asked.cluster, "the cluster file")->check(targets::path_name())->required();
  deploy::NodeCommand& given = command.own<deploy::NodeCommand>();
  node.add_option("--id", given.id, "this node's process id")->check(targets::whole_number())->required();
  node.add_option("--key", given.key, "its key file (default: keys/<id>.key beside the cluster file)");
  node.add_option("--time-limit,--seconds", asked.seconds, "stop after this many seconds")
      ->check(targets::seconds_within(0.1, 86400));
  node.add_option("--metrics", asked.metrics, "serve /metrics, /healthz and /readyz at HOST:PORT");
  node.add_option("--trace-mib", given.trace_mib, "stop tracing at this many MiB; the node keeps running")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 20))
      ->capture_default_str();
  targets::add_repeatable(
      node, "--disk-fault", given.disk_faults,
      "inject a disk fault (full, sync_error or torn_write): KIND:FROM:UNTIL, in ms from the start");
  node.add_flag("--no-trace", given.no_trace, "write no trace; the run cannot be replayed");
  node.add_option("--log-level", given.log.level,
                  "minimum level of events on standard error (default: warning, with --quiet error)")
      ->check(CLI::IsMember({"debug", "info", "warning", "error", "off"}));
  node.add_option("--log-format", given.log.format, "text or json, one line per event")
      ->check(CLI::IsMember({"text", "json"}));
  node.add_flag("--status", given.status, "print the node's status to standard output every 500 ms");
  node.add_option("--print-output", given.printed_outputs, "with --quiet: print outputs that begin with TEXT");
  node.add_option("--with-parent", given.parent, "exit when the parent with this process id exits")
      ->check(targets::whole_number());
  add_verb(app, command, "keygen", "FILE", "create an Ed25519 secret key if missing, and print its public key");
  CLI::App& create = *app.add_subcommand("new", "write a starter: DIR for C++, or a file such as NAME.py or NAME.tla");
  add_files(create, command, "DIR");
  create.add_flag("--quiet", command.quiet, "print only errors");
  CLI::App& report = add_verb(app, command, "report", "DIR", "build an HTML report from a folder of results");
  report.add_flag("--run", command.own<ReportOptions>().run,
                  "run the experiment DIR, or each one in it, and write a page for each");
  targets::add_repeatable(report, "--note", command.own<ReportOptions>().notes, "begin the page with this paragraph");
  CLI::App& list = *app.add_subcommand("list", "list protocols and studies, and the verbs that apply to them");
  add_common(list, command);
  list.add_flag("--kinds", command.own<ListCommand>().kinds, "list the kinds of file, and the verbs that take each");
  list.add_flag("--kernels", command.own<ListCommand>().kernels,
                "list the batch kernels with their backends and measured rates");
  add_common(*app.add_subcommand("doctor", "say which features work here, and how to get the others"), command);
}

// The verb and the options that all MPI ranks must share. Files are compared later, by content.
std::string shared_words(const CLI::App& verb) {
  std::string words = verb.get_name();
  for (const CLI::Option* option : verb.get_options()) {
    const std::string name = option->get_name();
    const bool is_local =
        name == "--threads" || name == "--max-memory" || name == "--out" || name == "--json" || name == "--quiet";
    if (is_local || name == "--junit" || option->get_positional()) continue;
    const bool is_file = name == "--source" || name == "--model" || name == "--known";
    for (const std::string& value : option->results()) words += fmt::format(" {}={}", name, is_file ? "..." : value);
  }
  return words;
}

// A missing file is the plainer error, so it comes first.
void require_same_command(const CLI::App& verb, const Command& command) {
  experiment::on_all_ranks([&] {
    for (const std::filesystem::path& file : command.files) targets::require_file(file);
    return true;
  });
  verbs::require_same_text("the command", shared_words(verb));
}

void add_verbs(CLI::App& app, Command& command) {
  app.set_version_flag("--version", PARLEY_VERSION);
  app.require_subcommand(1);
  add_experiment_verbs(app, command);
  add_model_verbs(app, command);
  add_store_verbs(app, command);
  add_other_verbs(app, command);
  add_common(*app.add_subcommand("agent", "run the nodes of one host; up and load start it themselves"), command);
  add_ci_options(app, command);
  simplify_help(app);
  add_options_of_targets(app, command);
  add_shared_words(app, command, command.own<targets::ForeignCommand>());
  app.add_subcommand("tlc", "check a TLA+ specification, with TLC's options, output and exit statuses");
  app.footer(
      "Most verbs take a protocol, a node, servers, a model or a history as their file: parley list --kinds\n"
      "Example: parley new echo.py && parley attack echo.py");
}

int run_parsed(const CLI::App& verb, const NamedInput& input, Command& command) {
  command.out_given = targets::was_given(verb, "--out");
  command.quiet = command.quiet || command.json == "-" || command.own<JunitCommand>().junit == "-";
  if (command.quiet && !targets::was_given(verb, "--log-level")) command.own<deploy::NodeCommand>().log.level = "error";
  interpret_attack_words(verb, command.own<targets::ForeignCommand>(), command);
  prepare_source_tools(command, command.own<targets::SourceCommand>());
  if (experiment::ranks() != nullptr) require_same_command(verb, command);
  const int status = with_junit(command, [&] { return dispatch(command); });
  if (!input.wants_report || status == experiment::kExitUnusable) return status;
  Command report = command;
  report.files = {command.out};
  report.json.reset();
  try {
    return status_after_storing(static_cast<experiment::ExitStatus>(status),
                                [&] { run_report(report, experiment::stop_flag()); });
  } catch (const InputError& error) {  // about some other file in that folder
    support::complain(std::string("warning: no page was written: ") + error.what());
    return status;
  }
}

}  // namespace

int run_command(int argc, char** argv) {
  support::open_streams();
  refuse_exits_of_handlers();
  CLI::App app{"Parley: model-check, simulate, attack and deploy distributed protocols, and prove their models.",
               "parley"};
  Command command;
  command.own<targets::SourceCommand>().argv = argv;
  add_verbs(app, command);
  command.line = cluster::shell_line(std::vector<std::string>(argv, argv + argc));
  NamedInput input;
  const auto run = [&] {
    bool wants_all = false;
    try {
      std::vector<std::string> words = prepare_words(argc, argv, app);
      std::ranges::reverse(words);
      if (verbs::verb_row(words.front()).has(verbs::VerbRow::kOwnWords)) {
        command.verb = words.front();
        command.own_words.assign(words.begin() + 1, words.end());
        return dispatch(command);
      }
      wants_all = words.back() == "--help-all";
      if (wants_all) words.back() = "--help";
      if (!words.front().starts_with('-')) input = place_arguments(words, app);
      if (!words.front().starts_with('-')) command.verb = words.front();
      command.kind = input.kind;
      if (input.is_refused && words.back() != "--help") return refuse(input.advice);
      app.parse(std::vector(words.rbegin(), words.rend()));
      command.verb = app.get_subcommands().front()->get_name();
      check_words(*app.get_subcommand(command.verb), command);
    } catch (const CLI::ParseError& error) {
      const std::string help = command.verb.empty() ? "--help" : command.verb + " --help";
      if (error.get_exit_code() != 0)
        return refuse(fmt::format("command line: {} (see parley {}){}{}", error.what(), help,
                                  input.advice.empty() ? "" : "; ", input.advice));
      if (command.verb.empty()) return app.exit(error);
      support::say_text(help_of(*app.get_subcommand(command.verb), input.kind, wants_all));
      return 0;
    }
    return run_parsed(*app.get_subcommand(command.verb), input, command);
  };
  const int status = guarded(command, run, input.advice);
  const int written = guarded(command, [] {
    support::finish_output();
    return static_cast<int>(experiment::kExitHolds);
  });
  return status == experiment::kExitHolds ? written : status;
}

}  // namespace parley::cli
