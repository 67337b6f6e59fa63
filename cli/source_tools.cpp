#include "cli/source_tools.hpp"

#include "modules/compiled/compile.hpp"
#include "modules/installation.hpp"
#include "modules/sanitizer.hpp"
#include "support/error.hpp"
#include "targets/load_source.hpp"

namespace parley::cli {

void prepare_source_tools(const Command& command, const targets::SourceCommand& given) {
  if ((given.sanitize || given.compile_commands) && !targets::is_cpp_source(command.source))
    throw InputError("command line", given.sanitize ? "--sanitize" : "--compile-commands", "applies only to C++");
  if (given.sanitize) modules::start_sanitizer(given.argv, std::filesystem::weakly_canonical(absolute(command.source)));
}

void load_source(const Command& command, const targets::SourceCommand& given) {
  if (given.compile_commands) modules::note_build("wrote " + modules::write_compile_commands(command.source).string());
  targets::load_user_source(command.source, {command.optimize, given.debug || given.break_at, given.sanitize});
}

}  // namespace parley::cli
