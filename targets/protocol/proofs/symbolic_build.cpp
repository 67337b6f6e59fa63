#include "targets/protocol/proofs/symbolic_build.hpp"

#include <fmt/format.h>
#include <fstream>
#include <sstream>
#include <sys/wait.h>

#include "experiment/interrupt.hpp"
#include "experiment/result.hpp"
#include "modules/build_cache.hpp"
#include "modules/compiled/compile.hpp"
#include "modules/compiled/enum_definitions.hpp"
#include "modules/installation.hpp"
#include "modules/tool.hpp"
#include "modules/toolchain.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/replace.hpp"
#include "targets/protocol/proofs/lookups.hpp"
#include "targets/protocol/proofs/unseen_access.hpp"

namespace parley::targets {
namespace {

class SymbolicBuild {
 public:
  SymbolicBuild(const modules::SourceFolder& folder, SourcePlaces& places) : folder_(folder), places_(places) {}

  std::filesystem::path run() const {
    const modules::Toolchain toolchain = modules::describe_toolchain(flags_);
    std::vector<std::string> search_path = toolchain.search_path;
    search_path.insert(search_path.begin(), folder_.root);
    const std::filesystem::path entry = write_entry_point();
    // The library holds the checks that an object in the cache has passed.
    const std::string key = modules::digest_of(
        with_flags({entry, toolchain.identity, modules::file_identity(modules::installation().library)}));
    std::filesystem::path object = cache_.find_object(key, search_path).file;
    if (object.empty()) {
      modules::note_build("compiling " + folder_.protocol.stem().string() + " with symbolic values");
      object = cache_.keep_object(key, compile(entry, key), search_path).file;
      if (object.empty())
        throw InputError(folder_.root.string(), "", "the files keep changing while they are compiled");
    }
    // What it imports, the program has.
    const std::string name = object.stem().string() + ".so";
    if (!exists(cache_.entry(name))) {
      modules::run_tools({{flags_.front(), "-shared", "-Wl,-Bsymbolic", object, modules::installation().library, "-o",
                           cache_.draft(name)}},
                         folder_.root.string() + ": the symbolic build does not link");
      cache_.publish(name, name);
    }
    return cache_.entry(name);
  }

 private:
  std::vector<std::string> with_flags(const std::vector<std::string>& more) const {
    std::vector<std::string> command = flags_;
    command.emplace_back("-fno-sanitize=all");  // its checks would count as calls and comparisons of the handlers
    command.insert(command.end(), more.begin(), more.end());
    return command;
  }

  std::filesystem::path write_entry_point() const {
    std::string includes = fmt::format("#include \"{}\"\n", folder_.protocol.string());
    for (const std::filesystem::path& file : folder_.sources)
      if (file != folder_.refinement) includes += fmt::format("#include \"{}\"\n", file.string());
    std::string text =
        support::read_file(modules::installation().includes.front() / "modules/compiled/symbolic_module.cpp.in");
    replace_all(text, "@NAME@", folder_.protocol.stem().string());
    replace_all(text, "@INCLUDES@", includes);
    return cache_.write(modules::digest_of({text}) + ".cpp", text);
  }

  // The plain build has compiled, so an error is about the symbolic types.
  void run_compiler(const std::vector<std::string>& arguments) const {
    const modules::ToolRun run = modules::run_until_stopped(with_flags(arguments), nullptr);
    if (run.status == 0) return;
    if (WIFSIGNALED(run.status)) throw modules::BuildInterrupted();
    if (run.output.find("Parley: n and t are no Counts") != std::string::npos)
      throw places_.obstacle_at(places_.of_word("Config"),
                                "a proof cannot follow plain numbers; include \"parley/count.hpp\", and declare both "
                                "n and t as Count");
    const std::size_t error = run.output.find("error: ");
    if (error == std::string::npos) throw EnvironmentError("the compiler has failed: " + run.output);
    const std::size_t begin = run.output.rfind('\n', error) + 1;
    const std::size_t end = std::min(run.output.find('\n', error), run.output.size());
    const std::string_view output = run.output;
    const std::string_view line = output.substr(begin, end - begin);
    const derive::SourceLine place =
        places_.first_in(line).value_or(places_.first_in(output.substr(0, end)).value_or(places_.of_word("Protocol")));
    if (line.find("old-style cast") != std::string_view::npos)
      throw places_.obstacle_at(place, "a cast in the style of C could get at the bytes of a count; use static_cast");
    throw places_.obstacle_at(
        place, fmt::format("this does not compile with symbolic counts and ids; give both sides of ?:, min and max the "
                           "type Count, and do not hash, encode or sign them ({})",
                           output.substr(error, end - error)));
  }

  void refuse(const std::optional<UnseenAccess>& found) const {
    if (found)
      throw places_.obstacle_at(found->word.empty() ? found->place : places_.of_word(found->word), found->advice);
  }

  // Returns the time at which the compiler started.
  std::filesystem::file_time_type compile(const std::filesystem::path& entry, const std::string& key) const {
    const experiment::DeadlinePause pause;
    const std::filesystem::path expanded = cache_.draft(key + ".ii");
    run_compiler({"-w", "-E", entry, "-o", expanded});
    std::ostringstream text;
    text << std::ifstream(expanded).rdbuf();
    const std::string enums = modules::enum_definitions_header(modules::find_enum_definitions(text.view()));
    const std::filesystem::path enums_header = cache_.write(modules::digest_of({enums}) + ".hpp", enums);
    const std::filesystem::file_time_type started = cache_.now();
    // With -fwhole-program, the object has only what a handler can reach. Without optimisation, each call has its line.
    const std::filesystem::path object = cache_.draft(key + ".o");
    // The test of a divisor is a comparison, so the integer that makes it zero is seen even if the quotient is dropped.
    run_compiler({"-O0", "-g1", "-fwhole-program", "-ftoplevel-reorder", "-fsanitize-coverage=trace-cmp",
                  "-fsanitize=integer-divide-by-zero", "-fsanitize-trap=integer-divide-by-zero", "-include",
                  enums_header, "-MD", "-MT", "object", "-MF", cache_.draft(key + ".d"), "-c", entry, "-o", object,
                  fmt::format("-DPARLEY_HAS_LOOKUPS={}", has_lookups(text.view()))});
    refuse(unseen_access_in_code(text.view()));
    const std::string symbols =
        modules::tool_output({"nm", "--demangle", "--format=sysv", object}, "a proof needs GNU nm");
    if (symbols.find("parley_symbolic_parameters|") == std::string::npos)
      throw EnvironmentError("a proof needs GNU nm, to see what the handlers call");
    refuse(unseen_access_in_symbols(symbols));
    return started;
  }

  const modules::SourceFolder& folder_;
  SourcePlaces& places_;
  std::vector<std::string> flags_ = modules::compile_command_of(folder_.root);
  modules::BuildCache cache_;
};

}  // namespace

std::filesystem::path symbolic_build_of(const modules::SourceFolder& folder, SourcePlaces& places) {
  return SymbolicBuild(folder, places).run();
}

}  // namespace parley::targets
