#include "targets/mappings/tlc.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>
#include <map>
#include <sys/wait.h>

#include "experiment/result.hpp"
#include "modules/tool.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"
#include "targets/mappings/tla_modules.hpp"
#include "targets/mappings/tla_renaming.hpp"
#include "targets/mappings/tla_sources.hpp"
#include "targets/specs/class_path.hpp"

namespace parley::mappings {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostBatchBytes = std::size_t{32} << 20;  // TLC keeps all events in memory
constexpr std::size_t kMostOwnBytes = std::size_t{4} << 20;     // so does Parley, but it starts in milliseconds
constexpr std::string_view kRenamedFolder = "renamed";
constexpr std::string_view kDepthFirstQueue = "StateDeque";

std::string folder_entry(const fs::path& file) {
  return specs::list_entry(fs::absolute(file).parent_path());
}

std::vector<std::string> module_folders(const TlcJob& job) {
  std::vector<std::string> folders{folder_entry(job.mapping), folder_entry(job.spec)};
  for (const fs::path* link : {&job.mapping, &job.spec}) folders.push_back(folder_entry(fs::weakly_canonical(*link)));
  return folders;
}

// TLC reports statistics over the network unless a file in the home folder forbids it, so it gets a home of its own.
std::vector<std::string> tlc_command(const TlcJob& job) {
  const std::vector<std::string> classes = specs::class_path_entries(job.class_path);
  std::vector<std::string> library = module_folders(job);
  library.insert(library.begin(), specs::list_entry(job.folder / kRenamedFolder));
  for (const std::string& entry : classes)
    if (fs::is_directory(entry)) library.push_back(entry);
  if (classes.empty()) throw EnvironmentError("expected tla2tools.jar after --tlc");
  const std::string folder = fs::absolute(job.folder).string();
  experiment::write_text(job.folder / ".tlaplus" / "esc.txt", "NO_STATISTICS\n");
  std::vector<std::string> command{"env", "-C", folder, "java", "-XX:+UseParallelGC", "-Duser.home=" + folder};
  command.emplace_back("-XX:TieredStopAtLevel=1");  // a batch is too short to repay Java's optimising compiler
  command.push_back(fmt::format("-Dtlc2.tool.queue.IStateQueue={}", kDepthFirstQueue));
  command.push_back(fmt::format("-DTLA-Library={}", fmt::join(library, ":")));
  command.insert(command.end(), {"-cp", fmt::format("{}", fmt::join(classes, ":")), "tlc2.TLC", "-workers", "1"});
  command.insert(command.end(), {"-lncheck", "off"});  // a finite run says nothing about fairness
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

// TLC names its queue when it starts, unless it stops at an option that it does not know.
void require_recent_tlc(std::string_view output) {
  const auto has = [&](std::string_view text) { return output.find(text) != std::string_view::npos; };
  if (!has("TLC2 Version") || has(kDepthFirstQueue) || !(has("unrecognized option") || has("StateQueue"))) return;
  output.remove_prefix(output.find("TLC2 Version"));
  throw EnvironmentError(
      fmt::format("{} is too old; conform --tla needs the tla2tools.jar of release 1.8.0", support::take_line(output)));
}

bool has_parsed(std::string_view output, const fs::path& file) {
  const auto names = [&](const fs::path& path) {
    return output.find("Parsing file " + path.string()) != std::string_view::npos;
  };
  return names(folder_entry(file) / file.filename()) || names(fs::canonical(file));
}

// The part of a PROPERTY that TLC reports as violated; empty if there is none.
std::string broken_property(std::string_view output) {
  while (!output.empty()) {
    const std::string_view line = support::take_line(output);
    const std::size_t end =
        std::min({line.find(" is violated"), line.find(" was violated"), line.find(" were violated")});
    for (const std::string_view start : {"Error: Action property", "Error: Property", "Error: Invariant",
                                         "Error: Temporal property", "Error: Temporal properties"})
      if (line.starts_with(start) && end != std::string_view::npos)
        return fmt::format("the property{}", line.substr(start.size(), end - start.size()));
  }
  return "";
}

struct RunText {
  std::size_t run = 0;
  std::size_t lines = 0;
  std::optional<std::size_t> first_stand_in;  // a line, from 0
  std::string text = {};

  std::string header() const { return text.substr(0, text.find('\n') + 1); }
};

RunText text_of_run(const TlcJob& job, std::size_t run, RunSource source, bool quotes_wide = false) {
  std::vector<Value> events;
  source(run, [&](const Value& event) { events.push_back(event); });
  if (quotes_wide) quote_wide_integers(events, job.width());
  RunText made{run, events.size(), narrow_integers(events, job.width())};
  for (const Value& event : events) {
    append_value(event, Notation::kJson, made.text);
    made.text += '\n';
  }
  return made;
}

// Returns the line of each run's header, and then the line after the last.
std::vector<std::size_t> write_batch(const TlcJob& job, std::span<const RunText> batch) {
  const fs::path file = job.folder / kEventsFile;
  experiment::write_text(job.folder / "ParleyEvents.tla",
                         events_module(job.follow == nullptr ? fs::path(kHeaderFile).native()
                                                             : fs::absolute(job.folder / kHeaderFile).native()));
  if (!batch.empty()) experiment::write_text(job.folder / kHeaderFile, batch.front().header());
  std::ofstream out(file);
  std::vector<std::size_t> starts{1};
  for (const RunText& run : batch) {
    out << run.text;
    starts.push_back(starts.back() + run.lines);
  }
  if (!out.flush()) throw EnvironmentError("cannot write " + file.string());
  return starts;
}

// A line of kReachedFile.
struct Reached {
  Rejection place;  // its run is an index into the batch
  bool is_end = false;
  bool has_moved = false;
  bool is_only_path = false;
  std::size_t taken = 0;
};

std::vector<Reached> read_reached(const fs::path& file, std::span<const std::size_t> starts) {
  constexpr std::size_t kMostMib = 1024;
  const std::string text = support::read_text_file(file, kMostMib);
  std::string_view rest = text;
  std::vector<Reached> all(starts.size() + 1);
  for (Reached& reached : all) {
    const nlohmann::json object = support::parse_json(support::take_line(rest), file.native());
    const support::Place root(object, file.native());
    const std::size_t run = std::max<std::size_t>(root.require("run").whole(0, starts.size() - 1), 1) - 1;
    const std::uint64_t line = root.require("line").whole(0, starts[run + 1]);
    const std::string broken = root.require("broken").text();
    reached.place = {run, {}, root.require("action").text(), root.require("state").text()};
    if (!broken.empty()) reached.place.broken = "the invariant " + broken;
    if (line > starts[run]) reached.place.step = line - starts[run] - 1;
    reached.is_end = line == starts[run + 1];
    reached.has_moved = root.require("moved").json() == true;
    reached.taken = root.require("taken").whole(0);
    reached.is_only_path = root.require("states").whole(0) == line - starts[run] + reached.taken + 1;
  }
  return all;
}

class Validator {
 public:
  explicit Validator(const TlcJob& job) : job_(job) {
    all_.compares = !matches_everything(support::read_text_file(job.mapping, kMostModuleMib));
    const fs::path file = fs::path(job.mapping).replace_extension(".cfg");
    if (fs::exists(file)) own_config_ = support::read_text_file(file, kMostModuleMib);
    config_ = split_config(own_config_, file.string());
    const std::string root = job.mapping.stem().string();
    load_source(root, module_folders(job), sources_);
    if (job.follow != nullptr) return;
    command_ = tlc_command(job);
    fs::remove_all(job.folder / kRenamedFolder);
    for (const auto& [source, text] : rename_loaded_variables(root, sources_))
      experiment::write_text(copies_[fs::canonical(source)] = job.folder / kRenamedFolder / source.filename(), text);
  }

  // Constants may depend on the header, so each start of TLC gets runs that share theirs.
  Validation run(std::size_t runs, RunSource source) && {
    std::map<std::string, std::vector<RunText>> waiting;
    std::size_t bytes = 0;
    for (std::size_t next = 0; (next < runs || !waiting.empty()) && all_.rejected == 0 && all_.error.empty();) {
      if (job_.stop->load()) {
        all_.error = kStopped;
      } else if (next < runs && bytes < (job_.follow == nullptr ? kMostBatchBytes : kMostOwnBytes)) {
        RunText made = text_of_run(job_, next++, source);
        bytes += made.text.size();
        std::vector<RunText>& batch = waiting[made.header()];
        batch.push_back(std::move(made));
      } else {
        const auto largest = std::ranges::max_element(waiting, {}, [](const auto& one) { return one.second.size(); });
        check_batch(largest->second);
        for (const RunText& done : largest->second) bytes -= done.text.size();
        waiting.erase(largest);
      }
    }
    if (doubted_ && all_.rejected == 0 && all_.error.empty())
      check_without_stand_ins(text_of_run(job_, *doubted_, source, true));
    if (doubt_.empty() && all_.narrowed > 0 && has_large_bound())
      doubt_ = "the specification has large numbers, which a stand-in cannot be compared with";
    if (all_.error.empty()) all_.error = doubt_;
    return std::move(all_);
  }

 private:
  static constexpr std::string_view kStopped = "stopped by --timeout or an interrupt";
  static constexpr std::string_view kHowToLink =
      "the trace module must extend or instantiate the specification, and no other module may have either name";

  bool has_large_bound() const {
    return may_bound_stand_ins(config_.text, job_.width()) || std::ranges::any_of(sources_, [&](const auto& one) {
             return may_bound_stand_ins(one.second.text, job_.width());
           });
  }

  // TLC's last state, and then the furthest of each run. Nothing after an error.
  std::vector<Reached> start_tlc(std::span<const RunText> batch, bool checks_properties) {
    constexpr int kNotFound = 127;
    const std::vector<std::size_t> starts = write_batch(job_, batch);
    std::string config = config_.text;
    for (const std::string& name : config_.properties)
      if (checks_properties) config += fmt::format("PROPERTY {}\n", name);
    experiment::write_text(job_.folder / "ParleyCheck.cfg", config);
    experiment::write_text(job_.folder / "ParleyCheck.tla",
                           check_module(job_.mapping.stem().string(), starts, config_));
    fs::remove(job_.folder / kReachedFile);
    const modules::ToolRun run = modules::run_until_stopped(command_, job_.stop);
    fs::remove_all(job_.folder / "states");
    log_ = checks_properties ? run.output : log_ + run.output;
    experiment::write_text(job_.folder / "tlc.log", log_);
    if (WIFEXITED(run.status) && WEXITSTATUS(run.status) == kNotFound)
      throw EnvironmentError("cannot run java, which TLC needs; install it, or add it to the PATH");
    require_recent_tlc(run.output);
    all_.error = failure_of(run);
    if (!all_.error.empty()) return {};
    std::vector<Reached> reached = read_reached(job_.folder / kReachedFile, starts);
    if (run.output.find("Error: Temporal propert") != std::string::npos) reached.front() = reached.back();
    reached.pop_back();
    reached.front().place.broken = broken_property(run.output);
    return reached;
  }

  // As start_tlc(), but no property ends the search, so the first is empty.
  std::vector<Reached> follow(std::span<const RunText> batch) {
    std::string prefix = "Parley_";
    const auto has_prefix = [&](const auto& one) { return one.second.text.find(prefix) != std::string::npos; };
    while (std::ranges::any_of(sources_, has_prefix)) prefix += '_';
    const finite::RunsToFollow given{prefix + "Line", prefix + "Actions", write_batch(job_, batch)};
    const fs::path module = job_.folder / "ParleyCheck.tla";
    experiment::write_text(module, follow_module(job_.mapping.stem().native(), given.starts,
                                                 fs::absolute(job_.folder / kEventsFile).native(), prefix));
    experiment::write_text(
        job_.folder / "ParleyCheck.cfg",
        fmt::format("{0}\nINIT {1}Init NEXT {1}Next INVARIANT {1}Counts CHECK_DEADLOCK FALSE\n", own_config_, prefix));
    const finite::FollowedRuns found = job_.follow(
        module, fmt::format("{}:{}", fmt::join(module_folders(job_), ":"), job_.class_path), given, *job_.stop);
    all_.error = found.obstacle;
    for (const fs::path* file : {&job_.spec, &job_.mapping})
      if (const auto read = sources_.find(file->stem());
          read == sources_.end() || !fs::equivalent(read->second.file, *file))
        all_.error = fmt::format("Parley did not read {}; {}", file->string(), kHowToLink);
    if (!all_.error.empty()) return {};
    std::vector<Reached> all(1);
    for (const finite::FollowedRun& run : found.runs) {
      const std::size_t at = all.size() - 1;
      Rejection place{at, {}, run.action, run.state};
      if (run.line > given.starts[at]) place.step = run.line - given.starts[at] - 1;
      const bool is_invariant = std::ranges::count(config_.invariants, run.broken) > 0;
      if (!run.broken.empty()) place.broken = (is_invariant ? "the invariant " : "the property ") + run.broken;
      all.push_back({place, run.line == given.starts[at + 1], run.has_moved, false, run.taken});
    }
    return all;
  }

  std::string failure_of(const modules::ToolRun& run) const {
    if (job_.stop->load()) return std::string(kStopped);
    if ((run.status != 0 && broken_property(run.output).empty()) || !fs::exists(job_.folder / kReachedFile))
      return fmt::format("TLC failed: {} (see {})", error_in(run.output), (job_.folder / "tlc.log").string());
    for (const fs::path* file : {&job_.spec, &job_.mapping})
      if (const auto copy = copies_.find(fs::canonical(*file));
          !has_parsed(run.output, copy == copies_.end() ? *file : copy->second))
        return fmt::format("TLC did not read {}; {}", file->string(), kHowToLink);
    return "";
  }

  void check_batch(std::span<const RunText> batch) {
    const std::vector<Reached> reached = job_.follow != nullptr ? follow(batch) : start_tlc(batch, true);
    if (reached.empty()) return;
    if (const Rejection& last = reached.front().place; !last.broken.empty()) return confirm(batch[last.run], last);
    for (const Reached& one : std::span(reached).subspan(1)) {
      const RunText& run = batch[one.place.run];
      all_.events += run.lines - 1;
      if (run.first_stand_in) ++all_.narrowed;
      if (!one.is_end) {
        reject(run, one.place);
        continue;
      }
      ++all_.accepted;
      all_.actions += one.taken;
      all_.has_moved = all_.has_moved || one.has_moved;
    }
  }

  // TLC stops at a broken property, although another behaviour might match the run and keep it.
  void confirm(const RunText& run, const Rejection& place) {
    const std::vector<Reached> alone = start_tlc({&run, 1}, false);
    if (alone.empty()) return;
    if (alone.back().is_only_path) return reject(run, place);
    if (!alone.back().is_end) return reject(run, alone.back().place);
    doubt_ = fmt::format("one of several behaviours breaks {} at step {} of run {}; let TraceTake leave less open",
                         place.broken, place.step.value_or(0), run.run);
  }

  // If TLC rejects the run with strings too, and without an error, it has not calculated with the wide integers.
  void check_without_stand_ins(const RunText& run) {
    Validation before = all_;
    check_batch({&run, 1});
    before.rejected = all_.rejected;
    before.earliest = all_.earliest;
    all_ = std::move(before);
  }

  void reject(const RunText& run, Rejection rejection) {
    if (run.first_stand_in && rejection.step && *run.first_stand_in <= *rejection.step + 1) {
      doubted_ = run.run;
      doubt_ = fmt::format("run {} is rejected at step {}, perhaps over a stand-in for an integer beyond {} bits",
                           run.run, *rejection.step, job_.width().bits);
      return;
    }
    ++all_.rejected;
    rejection.run = run.run;
    if (!all_.earliest || rejection.step < all_.earliest->step) all_.earliest = std::move(rejection);
  }

  const TlcJob& job_;
  std::vector<std::string> command_;
  std::string own_config_;
  CheckConfig config_;
  SourceModules sources_;
  std::map<fs::path, fs::path> copies_;  // what TLC reads in place of a module
  Validation all_;
  std::string doubt_;                   // why some run is undecided; the others are still checked
  std::optional<std::size_t> doubted_;  // a run that was rejected after a stand-in
  std::string log_;
};

}  // namespace

std::vector<std::size_t> write_events(const TlcJob& job, std::size_t first, std::size_t runs, RunSource source) {
  std::vector<RunText> batch;
  for (std::size_t run = first, bytes = 0; run < runs && bytes < kMostBatchBytes && !job.stop->load(); ++run)
    bytes += batch.emplace_back(text_of_run(job, run, source)).text.size();
  return write_batch(job, batch);
}

Validation validate_runs(const TlcJob& job, std::size_t runs, RunSource source) {
  return Validator(job).run(runs, source);
}

}  // namespace parley::mappings
