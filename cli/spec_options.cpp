#include "cli/spec_options.hpp"

#include "cli/option_checks.hpp"

namespace parley::cli {

void add_spec_options(CLI::App& app, Command& command, SpecCommand& given) {
  app.get_subcommand("export")
      ->add_option("--format", given.format, "jsonl (default), with one event per line, or itf")
      ->check(CLI::IsMember({"jsonl", "itf"}));
  app.get_subcommand("test")
      ->add_option("--mapping", given.mapping, "run ITF traces of Quint or Apalache, with this mapping to steps")
      ->check(path_name())
      ->excludes("--effort")
      ->excludes("--budget");
  CLI::App& conform = *app.get_subcommand("conform");
  CLI::Option* tla =
      conform.add_option("--tla", given.tla, "check a trace, or runs of an experiment, against this TLA+ module")
          ->check(path_name())
          ->excludes("--model");
  conform.add_option("--mapping", given.mapping, "the trace module (default: write a skeleton of one)")
      ->check(path_name())
      ->needs(tla);
  conform.add_option("--tlc", given.tlc, "TLC's class path, such as tla2tools.jar (default: PARLEY_TLC)")->needs(tla);
  conform.add_option("--runs", command.runs, "runs of the experiment's campaign to check (default: 100)")
      ->check(CLI::Range(1U, 1'000'000U))
      ->needs(tla);
  conform.add_option("--set", command.settings, "override a value of the experiment: PATH=VALUE, such as n=7")
      ->allow_extra_args(false)
      ->needs(tla);
}

}  // namespace parley::cli
