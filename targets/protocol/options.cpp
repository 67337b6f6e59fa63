#include "targets/protocol/options.hpp"

#include "deploy/cluster/cluster_command.hpp"
#include "targets/core/option_checks.hpp"
#include "targets/protocol/options/hosts.hpp"
#include "targets/protocol/options/source.hpp"
#include "targets/protocol/options/store.hpp"
#include "targets/protocol/options/testing.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/conform/conform_command.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {
namespace {

void declare_search_options(CLI::App& app, Command& command) {
  CLI::App& explore = *app.get_subcommand("explore");
  explore.add_flag("--reduction", command.own<verbs::ExploreCommand>().reduction,
                   "merge equivalent local states: on or off (default)");
  explore.add_flag("--partial-order", command.own<verbs::ExploreCommand>().partial_order,
                   "partial-order reduction: on or off (default)");
  CLI::App& attack = *app.get_subcommand("attack");
  CLI::Option* checks = attack.add_flag("--conform", command.own<verbs::AttackCommand>().conform,
                                        "check each run against a first-order model");
  attack.add_option("--model", command.own<verbs::ConformCommand>().model, "that model (default: the protocol's own)")
      ->check(path_name())
      ->needs(checks);
  app.get_subcommand("conform")
      ->add_option("--model", command.own<verbs::ConformCommand>().model,
                   "a threshold automaton, or a .pyv model (default: the protocol's own)")
      ->check(path_name());
  for (const char* verb : {"simulate", "attack", "up"})
    app.get_subcommand(verb)
        ->add_option("--only", command.own<verbs::SweepCommand>().only,
                     "run only the sweep points whose label contains TEXT; may be repeated")
        ->allow_extra_args(false);
}

void declare_up_options(CLI::App& up, Command& command) {
  deploy::ClusterCommand& given = command.own<deploy::ClusterCommand>();
  up.add_option("--time-limit,--seconds", given.seconds, "run this long, unless a property is violated earlier")
      ->check(seconds_within(0.1, 86400));
  up.add_option("--metrics", given.metrics, "serve /metrics, /healthz and /readyz at HOST:PORT + process id");
  up.add_option("--runs", command.runs, "runs per point of a sweep or a QUANTAS document")
      ->check(CLI::Range(1U, 1'000'000U));
  up.add_flag("--netns", given.netns, "run each process in its own network namespace (needs root)");
  up.add_flag("--ssh", given.ssh, "write the cluster file and keys for /deploy/hosts, and print each host's command");
}

void declare_protocol_options(CLI::App& app, Command& command) {
  declare_search_options(app, command);
  declare_up_options(*app.get_subcommand("up"), command);
  add_gateway_options(*app.get_subcommand("gateway"), command);
  add_load_options(*app.get_subcommand("load"), command);
  add_member_options(*app.get_subcommand("member"), command);
  add_scenario_options(app, command);
  add_hosts_options(app, command, command.own<deploy::HostsCommand>());
  add_source_options(app, command.own<SourceCommand>());
}

}  // namespace

const TargetType kProtocolTarget{
    "a protocol",
    open_protocol,
    declare_protocol_options,
    "--source --optimize --nemesis --node-count",
    [](const Command& command) { return command.names_code_alone() || command.own<SourceCommand>().break_at; },
    /*has_own_tour=*/true};

}  // namespace parley::targets
