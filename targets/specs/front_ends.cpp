#include "targets/specs/front_ends.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sstream>
#include <sys/stat.h>
#include <sys/wait.h>

#include "models/finite/tla/library.hpp"
#include "models/finite/tla/resolver.hpp"
#include "modules/build_cache.hpp"
#include "modules/libraries.hpp"
#include "modules/tool.hpp"
#include "net/foreign/scratch_folder.hpp"
#include "support/environment.hpp"
#include "support/json_text.hpp"
#include "support/replace.hpp"
#include "support/text_file.hpp"
#include "targets/specs/algorithms.hpp"
#include "targets/specs/class_path.hpp"

namespace parley::targets {
namespace {

constexpr std::size_t kMostTreeMib = 2048;

modules::ToolRun run_parser(std::vector<std::string> command, const std::atomic<bool>& stop,
                            const std::string& if_missing) {
  constexpr int kCannotRun = 126;
  command.insert(command.begin(), {"env", "NO_COLOR=1"});
  modules::ToolRun run = modules::run_until_stopped(command, &stop);
  if (stop.load()) throw modules::BuildInterrupted();
  if (WIFEXITED(run.status) && WEXITSTATUS(run.status) >= kCannotRun) throw EnvironmentError(if_missing);
  return run;
}

// Its first lines, without Java's stack.
[[noreturn]] void refuse_with(const std::filesystem::path& file, std::string_view parser, std::string_view output) {
  std::vector<std::string_view> lines;
  while (!output.empty() && lines.size() < 8) {
    const std::string_view line = support::trim(support::take_line(output));
    if (line.starts_with("Residual stack") || line.find("XMLExportingException") != std::string_view::npos) break;
    if (!line.empty() && !line.starts_with('^')) lines.push_back(line.substr(0, 300));
  }
  throw InputError(file.string(), "", fmt::format("{} says: {}", parser, fmt::join(lines, " ")));
}

std::string parse_with_sany(const std::filesystem::path& file, const std::string& class_path,
                            finite::pluscal::Modules& algorithms, const std::atomic<bool>& stop) {
  algorithms.require_current();
  std::vector<std::string> classes = specs::class_path_entries(class_path);
  if (classes.empty())
    throw EnvironmentError("cannot find the parser of the TLA+ tools; name tla2tools.jar with --tlc or in PARLEY_TLC");
  const foreign::ScratchFolder scratch;
  const std::filesystem::path modules = scratch.path() + "/modules";
  for (const std::string name : {"Apalache", "Variants"})
    experiment::write_text(modules / (name + ".tla"), finite::built_in_module(name));
  std::vector<std::string> command{"java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xss64m",
                                   "-Dfile.encoding=UTF-8"};
  command.insert(command.end(),
                 {"-Djava.io.tmpdir=" + scratch.path(), "-cp", fmt::format("{}", fmt::join(classes, ":"))});
  command.insert(command.end(), {"tla2sany.xml.XMLExporter", "-o", "-t"});
  classes.push_back(modules);
  for (const std::string& entry : classes)
    if (std::filesystem::is_directory(entry)) command.insert(command.end(), {"-I", entry});
  command.push_back(file.filename().native());
  // SANY looks in the working folder first. Its tree is longer than what is kept of a tool's output.
  const std::string tree = scratch.path() + "/tree.xml";
  const std::string folder = std::filesystem::absolute(file).parent_path();
  command.insert(command.begin(), {"env", "-C", folder, "sh", "-c", R"(exec "$@" >"$0")", tree});
  const modules::ToolRun run =
      run_parser(command, stop, "cannot run java, which the TLA+ tools need; install it, or add it to the PATH");
  const std::string xml = support::read_text_file(tree, kMostTreeMib);
  const std::size_t start = xml.find("<?xml");
  if (run.status != 0 || start == std::string::npos)
    refuse_with(file, "the parser of the TLA+ tools", xml + run.output);
  for (const std::string& entry : classes) read_algorithms_in(entry, xml, algorithms);
  algorithms.require_current();
  return xml.substr(start);
}

// Where the path of each `from "path"` begins.
std::vector<std::size_t> imports_in(std::string_view text) {
  std::vector<std::size_t> starts;
  for (std::size_t at = 0; (at = text.find("from", at)) != std::string_view::npos;) {
    const bool is_word = at > 0 && (std::isspace(static_cast<unsigned char>(text[at - 1])) != 0 || text[at - 1] == '*');
    at = text.find_first_not_of(" \t\r\n", at + 4);
    if (is_word && at != std::string_view::npos && text[at] == '"') starts.push_back(at + 1);
  }
  return starts;
}

std::filesystem::path imported_file(const std::filesystem::path& file, std::string_view text, std::size_t at) {
  const std::string_view name = text.substr(at, text.find('"', at) - at);
  return std::filesystem::path(fmt::format("{}/{}.qnt", file.parent_path().native(), name)).lexically_normal();
}

// Names the files relative to `folder`, or absolutely if they lie outside it.
void add_quint_sources(const std::filesystem::path& file, const std::string& folder, std::vector<std::string>& parts) {
  const std::string name = file.native().substr(file.native().starts_with(folder) ? folder.size() : 0);
  if (std::error_code ignored; std::ranges::count(parts, name) > 0 || !is_regular_file(file, ignored)) return;
  const std::string text = support::read_text_file(file, kMostTreeMib);
  parts.insert(parts.end(), {name, text});
  for (const std::size_t at : imports_in(text)) add_quint_sources(imported_file(file, text, at), folder, parts);
}

// In a source map, for the paths that begin with `from`.
std::string with_other_folder(std::string source_map, const std::string& from, const std::string& to) {
  const auto opened = [](const std::string& folder) {
    std::string quoted = support::write_json(folder);
    quoted.pop_back();
    return quoted;
  };
  replace_all(source_map, opened(from), opened(to));
  return source_map;
}

// It changes when the program is installed anew.
std::string identity_of_program(const std::string& program) {
  struct stat status {};
  stat(modules::program_on_path(program).c_str(), &status);
  return fmt::format("{} {} {}.{}", program, status.st_ino, status.st_ctim.tv_sec, status.st_ctim.tv_nsec);
}

// For a copy in another folder. The definitions go on the first line of the main module, so that no line moves.
std::string with_definitions(const std::filesystem::path& file, const std::string& main, const std::string& added,
                             const std::filesystem::path& folder) {
  std::string text = support::read_text_file(file, kMostTreeMib);
  const std::vector<std::size_t> imports = imports_in(text);
  for (std::size_t at = imports.size(); at-- > 0;)
    if (std::error_code absent; is_regular_file(imported_file(file, text, imports[at]), absent))  // else it is a string
      text.insert(imports[at], file.parent_path().lexically_relative(folder).native() + "/");
  std::size_t place = 0;
  for (std::size_t at = 0; (at = text.find("module ", at)) != std::string::npos; ++at) {
    const std::size_t brace = text.find('{', at);
    const std::string_view name = support::trim(std::string_view(text).substr(at + 7, brace - at - 7));
    const bool is_comment = text.find("//", text.rfind('\n', at) + 1) < at;
    if (is_comment || brace == std::string::npos || name.find(' ') != std::string_view::npos) continue;
    place = brace + 1;
    if (name == (main.empty() ? file.stem().native() : main)) break;
  }
  return text.insert(place, added);
}

// Only `parse` writes a source map.
QuintOutput run_quint(const std::filesystem::path& file, const FiniteCommand& given, const std::string& added,
                      const std::atomic<bool>& stop) {
  const foreign::ScratchFolder scratch;
  const std::string& program = given.quint;
  const std::string tree = scratch.path() + "/tree.json";
  const std::string places = scratch.path() + "/places.json";
  const std::filesystem::path original = absolute(file).lexically_normal();
  const std::string whole = added.empty() ? original : scratch.path() / file.filename();
  if (!added.empty()) experiment::write_text(whole, with_definitions(original, given.main, added, scratch.path()));
  const std::string missing =
      fmt::format("cannot run {}; install Quint, or name it with --quint or in PARLEY_QUINT", program);
  using Words = std::vector<std::string>;
  for (const Words& command :
       {Words{program, "typecheck", whole}, Words{program, "parse", whole, "--out", tree, "--source-map", places}})
    if (const modules::ToolRun run = run_parser(command, stop, missing); run.status != 0)
      refuse_with(file, "Quint", run.output);
  std::string source_map = support::read_text_file(places, kMostTreeMib);
  const std::string copy = support::write_json(whole);
  if (const std::size_t at = source_map.find(copy); at != std::string::npos)
    source_map.replace(at, copy.size(), support::write_json(original.native()));
  return {support::read_text_file(tree, kMostTreeMib), source_map};
}

}  // namespace

std::string tree_of_tla(const std::filesystem::path& file, const std::string& class_path,
                        finite::pluscal::Modules& algorithms, const std::atomic<bool>& stop) {
  if (variable_or("PARLEY_TLA_PARSER") == "sany") return parse_with_sany(file, class_path, algorithms, stop);
  const std::vector<std::string> entries = specs::class_path_entries(class_path);
  const auto second_opinion = [&] {
    try {
      return parse_with_sany(file, class_path, algorithms, stop);
    } catch (const InputError&) {
    } catch (const EnvironmentError&) {
    }
    return std::string();
  };
  try {
    const finite::Resolver own(file, support::read_text_file(file, kMostTreeMib), {entries.begin(), entries.end()},
                               algorithms);
    const std::string xml = own.has_gaps() ? second_opinion() : "";
    return xml.empty() ? own.xml() : xml;
  } catch (const InputError&) {
    std::string xml = second_opinion();
    if (xml.empty()) throw;
    return xml;
  }
}

std::string tree_of_model(const std::string& text, const std::filesystem::path& file, const std::string& class_path,
                          finite::pluscal::Modules& algorithms, const finite::Spec& spec) {
  constexpr std::size_t kBeforeNumber = std::string_view("line ").size();
  const std::filesystem::path model = file.parent_path() / fmt::format("{}.tla", finite::kModelModule);
  const std::vector<std::string> entries = specs::class_path_entries(class_path);
  try {
    return finite::Resolver(model, text, {entries.begin(), entries.end()}, algorithms).xml();
  } catch (const InputError& error) {
    if (error.file() != model.native() || error.place().size() <= kBeforeNumber) throw;
    spec.origin_of(std::strtoul(error.place().c_str() + kBeforeNumber, nullptr, 10)).refuse(error.expectation());
  }
}

QuintOutput parse_with_quint(const std::filesystem::path& file, const FiniteCommand& given, const std::string& added,
                             const std::atomic<bool>& stop) {
  // The cache goes by content, so that a copy in another folder is not parsed again.
  const std::string any_folder = "<source>/";
  const std::filesystem::path whole = absolute(file).lexically_normal();
  const std::string folder = whole.parent_path() / "";
  const auto key = [&] {
    std::vector<std::string> parts{identity_of_program(given.quint), added, added.empty() ? "" : given.main};
    add_quint_sources(whole, folder, parts);
    return "quint2-" + modules::digest_of(parts);
  };
  const std::string name = key();
  try {
    const modules::BuildCache cache;
    return {
        support::read_text_file(cache.entry(name + ".tree"), kMostTreeMib),
        with_other_folder(support::read_text_file(cache.entry(name + ".places"), kMostTreeMib), any_folder, folder)};
  } catch (const std::runtime_error&) {  // it is not in the cache
  }
  QuintOutput output = run_quint(file, given, added, stop);
  if (key() != name) return output;
  try {
    const modules::BuildCache cache;
    cache.write(name + ".tree", output.tree);
    cache.write(name + ".places", with_other_folder(output.source_map, folder, any_folder));
  } catch (const std::runtime_error&) {  // it only saves time
  }
  return output;
}

}  // namespace parley::targets
