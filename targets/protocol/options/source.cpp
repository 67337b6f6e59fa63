#include "targets/protocol/options/source.hpp"

#include <CLI/CLI.hpp>

#include "targets/core/option_checks.hpp"

namespace parley::targets {

void add_source_options(CLI::App& app, SourceCommand& given) {
  for (CLI::App* verb : app.get_subcommands({})) {
    CLI::Option* source = verb->get_option_no_throw("--source");
    if (source == nullptr || source->get_group().empty()) continue;
    verb->add_flag("--debug", given.debug, "compile for a debugger")->needs(source);
    verb->add_flag("--sanitize", given.sanitize, "report memory errors and overflows with their lines")->needs(source);
    verb->add_flag("--compile-commands", given.compile_commands, "write compile_commands.json into the source folder")
        ->needs(source);
    if (verbs::verb_row(verb->get_name()).has(verbs::VerbRow::kReplays))
      verb->add_option("--break", given.break_at, "stop in gdb or pdb, in the handler of this step; implies --debug")
          ->check(whole_number())
          ->needs(source);
  }
}

}  // namespace parley::targets
