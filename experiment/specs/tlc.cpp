#include "experiment/specs/tlc.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>
#include <sys/wait.h>

#include "experiment/modules/tool.hpp"
#include "experiment/result.hpp"
#include "experiment/specs/mapping.hpp"
#include "experiment/specs/tla_modules.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"

namespace parley::specs {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostBatchBytes = std::size_t{32} << 20;  // TLC keeps all events in memory
constexpr std::size_t kMostModuleMib = 16;

// Java's lists of paths have no way to escape their separator.
std::string list_entry(const fs::path& path) {
  std::string whole = fs::weakly_canonical(fs::absolute(path)).string();
  if (whole.find(':') != std::string::npos) throw InputError(whole, "", "expected a path without a colon, for Java");
  return whole;
}

std::string folder_entry(const fs::path& file) {
  return list_entry(fs::absolute(file).parent_path());
}

// TLC reports statistics over the network unless a file in the home folder forbids it, so it gets a home of its own.
std::vector<std::string> tlc_command(const TlcJob& job) {
  std::vector<std::string> classes;
  std::vector<std::string> library{folder_entry(job.mapping), folder_entry(job.spec)};
  for (std::string_view rest = job.class_path; !rest.empty();) {
    const fs::path entry = rest.substr(0, rest.find(':'));
    rest.remove_prefix(std::min(entry.native().size() + 1, rest.size()));
    if (!fs::exists(entry)) throw InputError(entry.string(), "", "cannot open this part of TLC's class path");
    classes.push_back(list_entry(entry));
    if (fs::is_directory(entry)) library.push_back(classes.back());
  }
  if (classes.empty())
    throw EnvironmentError("conform --tla needs TLC; name its tla2tools.jar with --tlc or in PARLEY_TLC");
  const std::string folder = fs::absolute(job.folder).string();
  cli::write_text(job.folder / ".tlaplus" / "esc.txt", "NO_STATISTICS\n");
  std::vector<std::string> command{"env", "-C", folder, "java", "-XX:+UseParallelGC", "-Duser.home=" + folder};
  command.emplace_back("-XX:TieredStopAtLevel=1");  // a batch is too short to repay Java's optimising compiler
  command.push_back(fmt::format("-DTLA-Library={}", fmt::join(library, ":")));
  command.insert(command.end(), {"-cp", fmt::format("{}", fmt::join(classes, ":")), "tlc2.TLC", "-workers", "1"});
  command.insert(command.end(), {"-checkpoint", "0", "-metadir", "states", "-noGenerateSpecTE", "ParleyCheck"});
  return command;
}

// From the first line that reports an error. Without one, the last lines.
std::string error_in(std::string_view output) {
  constexpr std::size_t kShown = 12;
  std::vector<std::string_view> lines;
  bool has_error = false;
  while (!output.empty() && (!has_error || lines.size() < kShown)) {
    const std::string_view line = support::trim(support::take_line(output));
    const bool is_error = line.find("Error") != std::string_view::npos || line.starts_with("Semantic errors") ||
                          line.starts_with("Fatal errors") || line.starts_with("Cannot find");
    if (is_error && !line.starts_with("Parsing file ") && !std::exchange(has_error, true)) lines.clear();
    if (!line.empty()) lines.push_back(line.substr(0, 300));
  }
  return fmt::format("{}", fmt::join(std::span(lines).last(std::min(kShown, lines.size())), " "));
}

// Empty if TLC has searched everything, and has used the specification for it.
std::string run_tlc(const TlcJob& job, const std::vector<std::string>& command) {
  constexpr int kNotFound = 127;
  fs::remove(job.folder / kReachedFile);
  const cli::ToolRun run = cli::run_until_stopped(command, job.stop);
  fs::remove_all(job.folder / "states");
  cli::write_text(job.folder / "tlc.log", run.output);
  if (job.stop->load()) return "stopped by --timeout or an interrupt";
  if (WIFEXITED(run.status) && WEXITSTATUS(run.status) == kNotFound)
    throw EnvironmentError("cannot run java, which TLC needs; install it, or add it to the PATH");
  if (run.status != 0 || !fs::exists(job.folder / kReachedFile))
    return fmt::format("TLC failed: {} (see {})", error_in(run.output), (job.folder / "tlc.log").string());
  for (const fs::path* file : {&job.spec, &job.mapping})
    if (run.output.find(fmt::format("Parsing file {}/{}", folder_entry(*file), file->filename().string())) ==
        std::string::npos)
      return fmt::format(
          "TLC did not read {}; the trace module must extend or instantiate the specification, and no "
          "other module may have either name",
          file->string());
  return "";
}

void add_reached(const TlcJob& job, std::size_t first, std::span<const std::size_t> starts, Validation& all) {
  constexpr std::size_t kMostMib = 1024;
  const std::string file = (job.folder / kReachedFile).string();
  const std::string text = support::read_text_file(file, kMostMib);
  std::string_view rest = text;
  for (std::size_t run = 0; run + 1 < starts.size(); ++run) {
    const nlohmann::json object = faults::parse_json(support::take_line(rest), file);
    const faults::Place reached(object, file);
    const std::uint64_t line = reached.require("line").whole(0, starts[run + 1]);
    if (line == starts[run + 1]) {
      ++all.accepted;
      all.actions += reached.require("taken").whole(0);
      all.has_moved = all.has_moved || reached.require("moved").json() == true;
      continue;
    }
    ++all.rejected;
    Rejection rejection{first + run, {}, reached.require("action").text(), reached.require("state").text()};
    if (line > starts[run]) rejection.step = line - starts[run] - 1;
    if (!all.earliest || rejection.step < all.earliest->step) all.earliest = std::move(rejection);
  }
  all.events += starts.back() - starts.size();
}

}  // namespace

std::vector<std::size_t> write_events(const TlcJob& job, std::size_t first, std::size_t runs, RunSource source) {
  const fs::path file = job.folder / kEventsFile;
  cli::write_text(job.folder / "ParleyEvents.tla", events_module());
  std::ofstream out(file);
  std::vector<std::size_t> starts{1};
  std::string text;
  for (std::size_t run = first, bytes = 0; run < runs && bytes < kMostBatchBytes && !job.stop->load(); ++run) {
    starts.push_back(starts.back());
    text.clear();
    source(run, [&](const Value& event) {
      append_value(event, Notation::kTlc, text);
      text += '\n';
      ++starts.back();
    });
    if (run == first) cli::write_text(job.folder / kHeaderFile, text.substr(0, text.find('\n') + 1));
    out << text;
    bytes += text.size();
  }
  if (!out.flush()) throw EnvironmentError("cannot write " + file.string());
  return starts;
}

Validation validate_runs(const TlcJob& job, std::size_t runs, RunSource source) {
  Validation all;
  all.compares = !matches_everything(support::read_text_file(job.mapping, kMostModuleMib));
  const fs::path config = fs::path(job.mapping).replace_extension(".cfg");
  const std::string own_config = fs::exists(config) ? support::read_text_file(config, kMostModuleMib) : "";
  const std::vector<std::string> command = tlc_command(job);
  cli::write_text(job.folder / "ParleyCheck.cfg", check_config(own_config, config.string()));
  for (std::size_t first = 0; first < runs && all.rejected == 0; first = all.accepted) {
    const std::vector<std::size_t> starts = write_events(job, first, runs, source);
    cli::write_text(job.folder / "ParleyCheck.tla", check_module(job.mapping.stem().string(), starts));
    all.error = run_tlc(job, command);
    if (!all.error.empty()) break;
    add_reached(job, first, starts, all);
  }
  return all;
}

}  // namespace parley::specs
