#include "targets/mappings/options.hpp"

#include "targets/core/option_checks.hpp"

namespace parley::targets {

void add_mapping_options(CLI::App& app, Command& command, SpecCommand& given) {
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
  conform.add_option("--tlc", given.tlc, "let TLC evaluate the modules: its class path, such as tla2tools.jar")
      ->needs(tla);
  conform.add_option("--runs", command.runs, "runs of the experiment's campaign to check (default: 100)")
      ->check(CLI::Range(1U, 1'000'000U))
      ->needs(tla);
  conform.add_option("--set", command.settings, "override a value of the experiment: PATH=VALUE, such as n=7")
      ->allow_extra_args(false)
      ->needs(tla);
  if (CLI::Option* bin = conform.get_option_no_throw("--bin")) bin->needs(tla);
}

const TargetType kMappingTarget{
    "", open_in_plugin<MappingsPlugin>,
    [](CLI::App& app, Command& command) { add_mapping_options(app, command, command.own<SpecCommand>()); }, "",
    [](const Command& command) { return command.own<SpecCommand>().applies_to(command); }};

}  // namespace parley::targets
