#include "targets/protocol/options/testing.hpp"

#include "targets/core/option_checks.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/test/test_command.hpp"

namespace parley::targets {

void add_scenario_options(CLI::App& app, Command& command) {
  app.get_subcommand("test")
      ->add_flag("--strict", command.own<verbs::TestCommand>().strict,
                 "fail at a step that the code does not allow, and do not search")
      ->excludes("--effort")
      ->excludes("--budget");
  app.get_subcommand("attack")
      ->add_option("--from", command.own<verbs::AttackCommand>().from,
                   "search onward from this scenario; EXPERIMENT is then optional")
      ->check(path_name())
      ->excludes("--conform")
      ->excludes("--only");
}

}  // namespace parley::targets
