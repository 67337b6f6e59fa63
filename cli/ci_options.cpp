#include "cli/ci_options.hpp"

#include "cli/junit.hpp"
#include "cli/result/brief_scope.hpp"
#include "targets/core/option_checks.hpp"
#include "verbs/attack/attack_command.hpp"

namespace parley::cli {

void add_ci_options(CLI::App& app, Command& command) {
  CLI::App& test = *app.get_subcommand("test");
  test.get_option("--set")->allow_extra_args(false);  // files may follow it
  test.add_option("--effort", command.effort,
                  "work for the search around a scenario, in nominal CPU seconds (default 1)")
      ->check(targets::seconds_within(0.01, 1e9));
  test.add_option("--budget", command.runs, "runs for that search")->check(CLI::Range(1U, 1'000'000'000U));
  CLI::App& attack = *app.get_subcommand("attack");
  verbs::AttackCommand& given = command.own<verbs::AttackCommand>();
  attack.add_flag("--keep-going", given.keep_going, "go on after a finding, and collect distinct ones");
  attack.add_flag("--resume", given.resume, "continue the campaign in the output folder, with new seeds");
  attack.add_option("--known", given.known, "causes of findings that do not fail the campaign, one per line")
      ->check(targets::path_name());
  const auto require = [&command](const std::string& name) {
    command.required = static_cast<Strength>(std::ranges::find(kStrengthNames, name) - kStrengthNames.begin());
  };
  for (const char* verb :
       {"attack", "check", "conform", "explore", "load", "replay", "simulate", "test", "tour", "up", "verify"}) {
    app.get_subcommand(verb)
        ->add_option("--junit", command.own<JunitCommand>().junit, "write the verdicts as JUnit XML to this file")
        ->check(targets::path_name());
    app.get_subcommand(verb)->add_flag("--scope", command.own<ScopeOptions>().is_full, "print every limit in full");
    app.get_subcommand(verb)
        ->add_option_function<std::string>("--require", require, "exit with status 3 if a pass is weaker than this")
        ->check(CLI::IsMember(std::vector<std::string>(kStrengthNames.begin(), kStrengthNames.end())));
  }
}

}  // namespace parley::cli
