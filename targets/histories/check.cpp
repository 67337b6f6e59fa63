#include "targets/histories/check.hpp"

#include <chrono>
#include <fmt/format.h>
#include <future>
#include <set>
#include <thread>
#include <variant>

#include "checker/history/files/history_file.hpp"
#include "checker/history/files/jepsen_event.hpp"
#include "checker/history/kafka/history.hpp"
#include "checker/history/objects/objects.hpp"
#include "checker/history/transactions/anomaly_json.hpp"
#include "checker/history/transactions/check.hpp"
#include "checker/history/transactions/reader.hpp"
#include "checker/history/violation.hpp"
#include "deploy/history/store_history.hpp"
#include "explain/timeline/timeline.hpp"
#include "explain/views/page_frame.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "support/text_file.hpp"
#include "targets/histories/anomaly_page.hpp"
#include "targets/histories/options.hpp"

namespace parley::targets {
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

// A long file or a silent pipe is read on a thread that owns all it uses, so it can be left behind.
template <class File>
std::optional<File> read_until(File (*read)(const std::filesystem::path&), const std::filesystem::path& path,
                               const std::atomic<bool>& stop) {
  constexpr std::uintmax_t kShortFileBytes = 1 << 20;
  if (stop) return std::nullopt;
  std::error_code error;
  if (std::filesystem::file_size(path, error) <= kShortFileBytes && !error) return read(path);
  std::packaged_task<File()> task([read, path] { return read(path); });
  std::future<File> file = task.get_future();
  std::thread(std::move(task)).detach();
  while (file.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready)
    if (stop) return std::nullopt;
  return file.get();
}

std::variant<history::HistoryFile, txn::HistoryFile, kafka::HistoryFile, objects::HistoryFile> read_any_history(
    const std::filesystem::path& path) {
  const std::string text = support::read_text_file(path, history::kMaxHistoryMib);
  if (std::optional<kafka::HistoryFile> file = kafka::parse_logs(text, path.string())) return *std::move(file);
  if (std::optional<txn::HistoryFile> file = txn::parse_transactions(text, path.string())) return *std::move(file);
  if (std::optional<objects::HistoryFile> file = objects::parse_objects(text, path.string())) return *std::move(file);
  return history::parse_history(text, path.string());
}

class HistoryChecks {
 public:
  explicit HistoryChecks(const VerbCall& call) : command_(call.command), stop_(call.stop), listener_(call.listener) {
    for (const std::string& name : isolation_.models)
      if (txn::find_model(name) == nullptr)
        throw InputError("command line", "--consistency-models", txn::check_model_name(name));
    options_.initial = command_.own<CheckCommand>().initial;
    if (command_.own<CheckCommand>().initial == "any") options_.initial.reset();
    if (command_.max_memory_mib) options_.limits.max_bytes = *command_.max_memory_mib << 20;
    options_.limits.must_stop = [&stop = stop_] { return stop.load(); };
  }

  // An unreadable file does not cost the verdicts of the others.
  VerbOutcome run() {
    bool has_bad_file = false;
    for (const std::filesystem::path& path : command_.files) {
      try {
        check_file(path);
      } catch (const InputError& error) {
        if (command_.files.size() == 1) throw;
        support::complain(error.what());
        result_.verdicts.push_back({property_of(path, "linearizability"), Verdict::kUnknown, 0, error.what()});
        has_bad_file = true;
      }
    }
    VerbOutcome outcome = told(std::move(result_));
    if (has_bad_file) outcome.finally = [](int) { return experiment::kExitUnusable; };
    return outcome;
  }

 private:
  std::string property_of(const std::filesystem::path& path, const std::string& name) const {
    return command_.files.size() == 1 ? name : path.string() + ':' + name;
  }

  void check_file(const std::filesystem::path& path) {
    begin_ = std::chrono::steady_clock::now();
    const auto file = read_until(&read_any_history, path, stop_);
    if (!file) return report(path, {"linearizability", Verdict::kUnknown, 0, "stopped before the file was read"}, "");
    std::visit([&](const auto& content) { this->check_content(path, content); }, *file);
  }

  void refuse_isolation_options(const std::filesystem::path& path) const {
    if (!isolation_.models.empty() || isolation_.ignores_unwritten_reads)
      throw InputError(path.string(), "",
                       "expected transactions; --consistency-models and --ignore-unwritten-reads apply only to them");
  }

  void check_content(const std::filesystem::path& path, const kafka::HistoryFile& file) {
    refuse_isolation_options(path);
    if (!command_.own<CheckCommand>().initial.empty())
      throw InputError(path.string(), "", "expected registers with --initial; logs start empty");
    std::string details = summarize({{"operations", file.operations},
                                     {"nemesis_events", file.nemesis_events},
                                     {"ignored_lines", file.other_lines}});
    for (const kafka::Result& found : kafka::check_logs(file))
      report(path, {found.property, found.verdict, 0, found.note}, std::exchange(details, {}));
  }

  void check_content(const std::filesystem::path& path, const objects::HistoryFile& file) {
    refuse_isolation_options(path);
    if (!command_.own<CheckCommand>().initial.empty())
      throw InputError(path.string(), "", "expected registers with --initial; a set starts empty, and a lock free");
    std::string details = summarize({{"operations", file.operations.size()},
                                     {"nemesis_events", file.nemesis_events},
                                     {"ignored_lines", file.other_lines}});
    for (const objects::Result& found : objects::check_object(file))
      report(path, {found.property, found.verdict, 0, found.note}, std::exchange(details, {}));
  }

  void check_content(const std::filesystem::path& path, const history::HistoryFile& file) {
    refuse_isolation_options(path);
    if (options_.initial) options_.initial = as_in_history(command_.own<CheckCommand>().initial, file.operations);
    const history::KvVerdict found = history::check_keys(history::split_by_key(file.operations), options_);
    PropertyVerdict verdict = deploy::linearizability_verdict(found, options_);
    const auto count = [&](history::Outcome outcome) {
      return static_cast<std::size_t>(std::ranges::count(file.operations, outcome, &history::KvOperation::outcome));
    };
    std::string details = summarize({{"operations", file.operations.size()},
                                     {"failed", count(history::Outcome::kFailed)},
                                     {"unanswered", count(history::Outcome::kPending)},
                                     {"nemesis_events", file.nemesis_events},
                                     {"ignored_lines", file.other_lines}});
    if (found.verdict == Verdict::kViolated) details += keep_violation(path, found.operations, verdict);
    verdict.property = "linearizability";
    report(path, verdict, details);
  }

  void check_content(const std::filesystem::path& path, const txn::HistoryFile& file) {
    const txn::History& recorded = file.history;
    if (recorded.has_lists && !command_.own<CheckCommand>().initial.empty())
      throw InputError(path.string(), "", "expected registers with --initial; lists start empty");
    txn::Options options{command_.own<CheckCommand>().initial, isolation_.ignores_unwritten_reads};
    if (!options_.initial) options.initial.reset();
    options.stop = &stop_;
    const auto count = [&](txn::Status status) {
      return static_cast<std::size_t>(std::ranges::count(recorded.transactions, status, &txn::Transaction::status));
    };
    std::string details = summarize({{"transactions", recorded.size()},
                                     {"failed", count(txn::Status::kAborted)},
                                     {"unanswered", count(txn::Status::kUnknown)},
                                     {"nemesis_events", file.nemesis_events},
                                     {"ignored_lines", file.other_lines}});
    for (const std::string& name :
         isolation_.models.empty() ? std::vector{std::string(txn::kDefaultModel)} : isolation_.models) {
      const txn::Model& model = *txn::find_model(name);
      const txn::Result found = txn::check_history(recorded, model, options);
      PropertyVerdict verdict{std::string(model.name), found.verdict, 0, found.note};
      if (found.verdict == Verdict::kHolds && found.ignored_reads > 0)
        verdict.note = fmt::format("ignored reads of unwritten values: {}", found.ignored_reads);
      if (found.verdict == Verdict::kHolds && !found.is_tested)
        verdict = {verdict.property, Verdict::kUnknown, 0, "never tested: it needs a committed read of a written key"};
      if (found.verdict == Verdict::kViolated) details += keep_anomalies(path, recorded, found.anomalies, verdict);
      report(path, verdict, std::exchange(details, {}));
    }
  }

  void report(const std::filesystem::path& path, PropertyVerdict verdict, const std::string& details) {
    const auto now = std::chrono::steady_clock::now();
    verdict.seconds = std::chrono::duration<double>(now - std::exchange(begin_, now)).count();
    result_.seconds += verdict.seconds;
    result_.verdicts.emplace_back(verdict).property = property_of(path, verdict.property);
    listener_.decided(path, verdict);
    listener_.tell(details);
  }

  std::string summarize(std::initializer_list<std::pair<const char*, std::size_t>> counts) {
    std::string line;
    for (const auto& [name, number] : counts) {
      result_.metrics[name] += static_cast<double>(number);
      if (number > 0) line += fmt::format("  {} {}", name, number);
    }
    return line + '\n';
  }

  std::string fresh_name(const std::filesystem::path& path) {
    std::string name = path.stem().string();  // Jepsen calls every history history.edn
    for (int copy = 2; !names_.insert(name).second; ++copy) name = fmt::format("{}-{}", path.stem().string(), copy);
    return name + "-counterexample";
  }

  std::string keep(const std::string& name, std::string text) {
    result_.files.push_back({name, std::move(text)});
    return (command_.out / name).string();
  }

  // These two return the lines to print.
  std::string keep_anomalies(const std::filesystem::path& path, const txn::History& recorded,
                             const std::vector<txn::Anomaly>& anomalies, PropertyVerdict& verdict) {
    std::string text;
    for (const txn::Anomaly& anomaly : anomalies) {
      for (const std::string& line : txn::lines_of(recorded, anomaly)) text += "  " + line + '\n';
      if (anomaly.name == "unwritten-read")
        text += "    If the history lacks some writes, see --initial and --ignore-unwritten-reads.\n";
    }
    const nlohmann::json all = txn::anomalies_to_json(recorded, anomalies);
    for (const nlohmann::json& anomaly : all)
      result_.details["anomalies"].emplace_back(anomaly)["property"] = property_of(path, verdict.property);
    verdict.evidence =
        keep(fresh_name(path) + ".html",
             explain::page_html(path.filename().string() + " violates " + verdict.property, anomalies_html(all)));
    return text + "page: " + verdict.evidence + '\n';
  }

  std::string keep_violation(const std::filesystem::path& path, const history::KeyOperations& key,
                             PropertyVerdict& verdict) {
    history::CheckOptions any_start = history::with_small_budget(options_, key.size());
    any_start.initial.reset();
    if (options_.initial && history::check_key(key, any_start) == Verdict::kHolds)
      verdict.note += "; another initial value would (--initial any)";
    const history::Violation violation = history::minimize_violation(key, options_);
    const std::string name = fresh_name(path);
    verdict.evidence = keep(name + ".history.jsonl", history::to_json_lines(violation.operations));
    return fmt::format("{}\ncounterexample: {}\ntimeline: {}\n", explain::timeline_text(violation), verdict.evidence,
                       keep(name + ".html", explain::timeline_html(violation, path.filename().string())));
  }

  const Command& command_;
  const IsolationOptions& isolation_ = command_.own<IsolationOptions>();
  const std::atomic<bool>& stop_;
  verbs::Listener& listener_;
  history::CheckOptions options_;
  std::chrono::steady_clock::time_point begin_;  // of the work for the next verdict
  VerbResult result_ = verbs::empty_result(command_);
  std::set<std::string> names_;
};

}  // namespace

std::optional<history::HistoryFile> read_history_until(const std::filesystem::path& path,
                                                       const std::atomic<bool>& stop) {
  return read_until(&history::read_history_file, path, stop);
}

Target open_histories(Command command) {
  static constexpr Target::Verb kVerbs[] = {{"check", [](const VerbCall& call) { return HistoryChecks(call).run(); }}};
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets
