#include "targets/servers/options.hpp"

#include "experiment/document.hpp"
#include "experiment/glance.hpp"
#include "targets/core/option_checks.hpp"

namespace parley::targets {
namespace {

// The options of --bin that also override a description.
constexpr const char* kSharedWithNodes =
    "--workload --node-count --concurrency --rate --latency --nemesis --virtual-time --consistency-models "
    "--recovery-time";

void declare_servers_options(CLI::App& app, Command& command) {
  ServersCommand& given = command.own<ServersCommand>();
  for (const char* name : {"attack", "replay", "test"}) {
    CLI::App& verb = *app.get_subcommand(name);
    CLI::Option* servers =
        verb.add_option("--servers", given.description, "run the unchanged TCP servers that this file describes");
    servers->check(path_name());
    for (const char* other : {"--bin", "--source", "--conform", "--from", "--only", "--strict"})
      if (verb.get_option_no_throw(other) != nullptr) servers->excludes(other);
  }
  CLI::App& attack = *app.get_subcommand("attack");
  std::vector<std::string> shared = CLI::detail::split(kSharedWithNodes, ' ');
  shared.emplace_back("--time-limit");
  for (const std::string& name : shared) attack.get_option(name)->remove_needs(attack.get_option("--bin"));
  attack
      .add_option("--max-outage", given.max_outage, "how long updates may fail while a majority of servers is healthy")
      ->type_name("SECONDS")
      ->needs("--servers");
  app.callback([&attack, &given, shared] {
    for (const std::string& name : shared) {
      if (attack.count(name) == 0) continue;
      if (attack.count("--bin") + attack.count("--servers") == 0 &&
          !experiment::lists_word("--nemesis --time-limit --node-count", name)) {
        // A description of servers is recognised by its members, so a syntax error in it also leads here.
        for (const std::string& file : attack.get_option("EXPERIMENT")->results())
          if (file.ends_with(".json") && std::filesystem::is_regular_file(file)) support::read_json_file(file);
        throw CLI::RequiresError(name, "--bin or --servers");
      }
      given.shared_options.insert(name);
    }
  });
  app.get_subcommand("new")
      ->add_flag("--servers", given.writes_starter, "write a description of TCP servers, with its client")
      ->excludes("--language")
      ->group(kCommonOptions);
}

}  // namespace

const TargetType kServersTarget{
    "servers", open_in_plugin<ServersPlugin>, declare_servers_options, kSharedWithNodes,
    [](const Command& command) { return !command.own<ServersCommand>().description.empty(); }};

}  // namespace parley::targets
