#include "targets/protocol/options/hosts.hpp"

#include <algorithm>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/node/node_options.hpp"
#include "deploy/store/store_command.hpp"
#include "targets/core/option_checks.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {
namespace {

void add_host_choice(CLI::App& verb, deploy::HostsCommand& given, const std::vector<std::string>& excluded) {
  CLI::Option* hosts =
      verb.add_option("--hosts", given.hosts, "run on these hosts: [USER@]HOST[=ADDRESS[:PORT]], separated by commas")
          ->delimiter(',')
          ->allow_extra_args(false)
          ->check(not_empty("a host"));
  CLI::Option* file = verb.add_option("--hosts-file", given.hosts_file,
                                      "read the hosts from a list, an MPI host file or an Ansible inventory")
                          ->check(path_name())
                          ->excludes(hosts);
  for (const std::string& name : excluded) verb.get_option(name)->excludes(hosts)->excludes(file);
  verb.add_option("--launcher", given.launcher, "how to start a program on a host")
      ->check(CLI::IsMember({"ssh", "mpirun", "srun"}))
      ->capture_default_str();
  verb.add_option("--hosts-folder", given.folder, "folder on each host for the program and the nodes' logs")
      ->check(path_name())
      ->capture_default_str();
  verb.add_option("--login-timeout", given.login_seconds, "how long to wait for a host's login")
      ->check(seconds_within(1, 1e6))
      ->capture_default_str();
}

// Options override the experiment's section `load`, so it matters which of them were given.
std::vector<std::string> given_load_settings(const CLI::App& load, const Command& command) {
  const deploy::StoreCommand& store = command.own<deploy::StoreCommand>();
  const nlohmann::json values{{"rate", store.rate},
                              {"sessions", store.sessions.value_or(0)},
                              {"seconds", command.own<deploy::ClusterCommand>().seconds},
                              {"warm_up", store.warm_up},
                              {"mix", store.mix},
                              {"keys", store.keys},
                              {"skew", store.skew},
                              {"value_bytes", store.value_bytes}};
  std::vector<std::string> settings;
  for (const auto& [name, value] : values.items()) {
    std::string option = "--" + name;
    std::ranges::replace(option, '_', '-');
    if (load.count(option) > 0)
      settings.push_back("load/" + name + "=" + value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  }
  if (load.count("--saturate") > 0)
    settings.emplace_back(load["--saturate"]->as<bool>() ? "load/saturate=true" : "load/saturate=false");
  if (load.count("--generators") > 0) settings.push_back("load/generators=" + load["--generators"]->as<std::string>());
  return settings;
}

}  // namespace

void add_hosts_options(CLI::App& app, Command& command, deploy::HostsCommand& given) {
  add_host_choice(*app.get_subcommand("up"), given, {"--netns", "--ssh", "--metrics"});
  CLI::App& load = *app.get_subcommand("load");
  add_host_choice(load, given, {"--cluster", "--judge"});
  load.add_option("--runs", command.runs, "runs per point (default: 1)")->check(CLI::Range(1U, 1'000'000U));
  load.add_option("--only", command.own<verbs::SweepCommand>().only,
                  "run only the sweep points whose label contains TEXT; may be repeated")
      ->allow_extra_args(false);
  CLI::Option* predict =
      load.add_flag("--predict", given.predict, "calibrate the simulator, and draw its prediction for each point");
  load.add_option("--predict-n", given.predicted_sizes, "also predict these numbers of servers, separated by commas")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::Range(1U, 1000U))
      ->needs(predict);
  load.add_flag("--saturate")->description("raise the rate until the store is overloaded, and name the bottleneck");
  load.add_option("--generators", "how many processes generate the load, on the last hosts (default: 1)")
      ->type_name("UINT")
      ->check(CLI::Range(1U, 1000U));
  for (const char* name : {"--runs", "--only", "--predict", "--saturate", "--generators"})
    load.get_option(name)->excludes("--cluster")->excludes("--judge");
  load.callback([&] { given.load_settings = given_load_settings(load, command); });
  CLI::App& agent = *app.get_subcommand("agent");
  agent.add_option("--drive", given.drive, "generate the load that this file describes")->check(path_name());
  agent
      .add_option("--with-parent", command.own<deploy::NodeCommand>().parent,
                  "exit when the parent with this process id exits")
      ->check(whole_number());
}

}  // namespace parley::targets
