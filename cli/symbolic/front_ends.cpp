#include "cli/symbolic/front_ends.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>

#include "experiment/modules/tool.hpp"
#include "net/foreign/scratch_folder.hpp"
#include "support/text_file.hpp"
#include "targets/specs/class_path.hpp"

namespace parley::cli {
namespace {

constexpr std::size_t kMostTreeMib = 2048;

// For specifications written for Apalache, where its own modules are not at hand. The reader replaces the bodies that
// are BuiltIn.
constexpr const char* kApalacheModule = R"(---- MODULE Apalache ----
LOCAL INSTANCE Naturals
LOCAL BuiltIn == {}
a__ := b__ == a__ = b__
Skolem(a__) == a__
Expand(a__) == a__
ConstCardinality(a__) == a__
Gen(a__) == BuiltIn
Guess(a__) == BuiltIn
SetAsFun(a__) == BuiltIn
ApaFoldSet(f__(_, _), a__, b__) == BuiltIn
ApaFoldSeqLeft(f__(_, _), a__, b__) == BuiltIn
Repeat(f__(_, _), n__, a__) == ApaFoldSet(f__, a__, 1..n__)
MkSeq(n__, f__(_)) == [i__ \in 1..n__ |-> f__(i__)]
FunAsSeq(f__, n__, m__) == [i__ \in 1..(IF n__ < m__ THEN n__ ELSE m__) |-> f__[i__]]
====
)";
constexpr const char* kVariantsModule = R"(---- MODULE Variants ----
UNIT == "U_OF_UNIT"
LOCAL BuiltIn == {}
Variant(t__, a__) == BuiltIn
VariantTag(v__) == BuiltIn
VariantGetUnsafe(t__, v__) == BuiltIn
VariantGetOrElse(t__, v__, a__) == BuiltIn
VariantFilter(t__, s__) == BuiltIn
====
)";

ToolRun run_parser(std::vector<std::string> command, const std::atomic<bool>& stop, const std::string& if_missing) {
  constexpr int kCannotRun = 126;
  command.insert(command.begin(), {"env", "NO_COLOR=1"});
  ToolRun run = run_until_stopped(command, &stop);
  if (stop.load()) throw BuildInterrupted();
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

}  // namespace

std::string parse_with_sany(const std::filesystem::path& file, const std::string& class_path,
                            const std::atomic<bool>& stop) {
  std::vector<std::string> classes = specs::class_path_entries(class_path);
  if (classes.empty())
    throw EnvironmentError(
        "checking a finite instance needs the parser of the TLA+ tools; name tla2tools.jar with --tlc or in "
        "PARLEY_TLC");
  const foreign::ScratchFolder scratch;
  const std::filesystem::path modules = scratch.path() + "/modules";
  write_text(modules / "Apalache.tla", kApalacheModule);
  write_text(modules / "Variants.tla", kVariantsModule);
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
  const ToolRun run =
      run_parser(command, stop, "cannot run java, which the TLA+ tools need; install it, or add it to the PATH");
  const std::string xml = support::read_text_file(tree, kMostTreeMib);
  const std::size_t start = xml.find("<?xml");
  if (run.status != 0 || start == std::string::npos)
    refuse_with(file, "the parser of the TLA+ tools", xml + run.output);
  return xml.substr(start);
}

// Only `parse` writes a source map.
QuintOutput parse_with_quint(const std::filesystem::path& file, const std::string& program,
                             const std::atomic<bool>& stop) {
  const foreign::ScratchFolder scratch;
  const std::string tree = scratch.path() + "/tree.json";
  const std::string places = scratch.path() + "/places.json";
  const std::string whole = std::filesystem::absolute(file);
  const std::string missing =
      fmt::format("cannot run {}; install Quint, or name it with --quint or in PARLEY_QUINT", program);
  using Words = std::vector<std::string>;
  for (const Words& command :
       {Words{program, "typecheck", whole}, Words{program, "parse", whole, "--out", tree, "--source-map", places}})
    if (const ToolRun run = run_parser(command, stop, missing); run.status != 0) refuse_with(file, "Quint", run.output);
  return {support::read_text_file(tree, kMostTreeMib), support::read_text_file(places, kMostTreeMib)};
}

}  // namespace parley::cli
