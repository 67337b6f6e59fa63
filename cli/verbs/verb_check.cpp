#include "cli/verbs/verb_check.hpp"

#include <chrono>
#include <fmt/format.h>
#include <future>
#include <set>
#include <thread>

#include "checker/history/history_file.hpp"
#include "checker/history/violation.hpp"
#include "cli/output.hpp"
#include "cli/report/timeline.hpp"
#include "experiment/cluster/store_history.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

// An EDN register's strings are stored with their quotes, which a shell removes, and its nil as the empty text.
std::string as_in_history(const std::string& initial, const history::KvHistory& operations) {
  const auto occurs = [&](const std::string& value) {
    return std::ranges::any_of(operations,
                               [&](const auto& one) { return one.observed == value || one.expected == value; });
  };
  if (initial.empty() || occurs(initial)) return initial;
  if (initial == "nil") return {};
  const std::string quoted = '"' + initial + '"';
  return occurs(quoted) ? quoted : initial;
}

class HistoryChecks {
 public:
  HistoryChecks(const Command& command, const std::atomic<bool>& stop) : command_(command), stop_(stop) {
    options_.initial = command.initial;
    if (command.initial == "any") options_.initial.reset();
    if (command.max_memory_mib) options_.limits.max_bytes = *command.max_memory_mib << 20;
    options_.limits.must_stop = [&stop] { return stop.load(); };
    result_.verb = command.verb;
    result_.file = command.files.front().string();
    result_.seed = command.seed.value_or(1);
  }

  // An unreadable file does not cost the verdicts of the others.
  int run() {
    bool has_bad_file = false;
    for (const std::filesystem::path& path : command_.files) {
      try {
        check_file(path);
      } catch (const InputError& error) {
        if (command_.files.size() == 1) throw;
        complain(error.what());
        result_.verdicts.push_back({property_of(path), Verdict::kUnknown, 0, error.what()});
        has_bad_file = true;
      }
    }
    const int status = status_after_storing(exit_status(result_), [&] { store(result_, command_.out, command_.json); });
    return has_bad_file ? kExitUnusable : status;
  }

 private:
  std::string property_of(const std::filesystem::path& path) const {
    return command_.files.size() == 1 ? "linearizability" : path.string() + ":linearizability";
  }

  void check_file(const std::filesystem::path& path) {
    const auto begin = std::chrono::steady_clock::now();
    PropertyVerdict verdict{"", Verdict::kUnknown, 0, "stopped before the file was read"};
    std::string details;
    if (const std::optional<history::HistoryFile> file = read_history_until(path, stop_)) {
      if (options_.initial) options_.initial = as_in_history(command_.initial, file->operations);
      const history::KvVerdict found = history::check_keys(history::split_by_key(file->operations), options_);
      verdict = linearizability_verdict(found, options_);
      details = summarize(*file);
      if (found.verdict == Verdict::kViolated) details += keep_violation(path, found.operations, verdict);
    }
    verdict.property = property_of(path);
    verdict.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    result_.seconds += verdict.seconds;
    result_.verdicts.push_back(verdict);
    if (command_.quiet) return;
    say("{} linearizability {} {:.3f}{}\n{}", path.string(), to_string(verdict.verdict), verdict.seconds,
        verdict.note.empty() ? "" : "  # " + verdict.note, details);
    flush_output();
  }

  std::string summarize(const history::HistoryFile& file) {
    const auto count = [&](history::Outcome outcome) {
      return static_cast<std::size_t>(std::count_if(file.operations.begin(), file.operations.end(),
                                                    [&](const auto& one) { return one.outcome == outcome; }));
    };
    const std::pair<const char*, std::size_t> counts[] = {{"operations", file.operations.size()},
                                                          {"failed", count(history::Outcome::kFailed)},
                                                          {"unanswered", count(history::Outcome::kPending)},
                                                          {"nemesis_events", file.nemesis_events},
                                                          {"ignored_lines", file.other_lines}};
    std::string line;
    for (const auto& [name, number] : counts) {
      result_.metrics[name] += static_cast<double>(number);
      if (number > 0) line += fmt::format("  {} {}", name, number);
    }
    return line + '\n';
  }

  // Returns the lines to print.
  std::string keep_violation(const std::filesystem::path& path, const history::KeyOperations& key,
                             PropertyVerdict& verdict) {
    history::CheckOptions any_start = history::with_small_budget(options_, key.size());
    any_start.initial.reset();
    if (options_.initial && history::check_key(key, any_start) == Verdict::kHolds)
      verdict.note += "; another initial value would (--initial any)";
    const history::Violation violation = history::minimize_violation(key, options_);
    std::string name = path.stem().string();  // Jepsen calls every history history.edn
    for (int copy = 2; !names_.insert(name).second; ++copy) name = fmt::format("{}-{}", path.stem().string(), copy);
    const auto keep = [&](const char* extension, std::string text) {
      result_.files.push_back({name + "-counterexample" + extension, std::move(text)});
      return (command_.out / result_.files.back().name).string();
    };
    verdict.evidence = keep(".history.jsonl", history::to_json_lines(violation.operations));
    return fmt::format("{}\ncounterexample: {}\ntimeline: {}\n", timeline_text(violation), verdict.evidence,
                       keep(".html", timeline_html(violation, path.filename().string())));
  }

  const Command& command_;
  const std::atomic<bool>& stop_;
  history::CheckOptions options_;
  VerbResult result_;
  std::set<std::string> names_;
};

}  // namespace

// A long file or a silent pipe is read on a thread that owns all it uses, so it can be left behind.
std::optional<history::HistoryFile> read_history_until(const std::filesystem::path& path,
                                                       const std::atomic<bool>& stop) {
  constexpr std::uintmax_t kShortFileBytes = 1 << 20;
  if (stop) return std::nullopt;
  std::error_code error;
  if (std::filesystem::file_size(path, error) <= kShortFileBytes && !error) return history::read_history_file(path);
  std::packaged_task<history::HistoryFile()> task([path] { return history::read_history_file(path); });
  std::future<history::HistoryFile> file = task.get_future();
  std::thread(std::move(task)).detach();
  while (file.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready)
    if (stop) return std::nullopt;
  return file.get();
}

int run_check(const Command& command, const std::atomic<bool>& stop) {
  return HistoryChecks(command, stop).run();
}

}  // namespace parley::cli
