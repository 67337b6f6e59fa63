// `load`: how much a replicated store takes, how long its answers take, and whether they are right.
#include "deploy/store/load.hpp"

#include <charconv>
#include <chrono>
#include <fmt/format.h>
#include <functional>
#include <set>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/operation_times.hpp"
#include "deploy/cluster/run_figures.hpp"
#include "deploy/history/store_history.hpp"
#include "deploy/store/store_cluster.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/readers/load_mix.hpp"
#include "experiment/scope.hpp"
#include "explain/timeline/timeline.hpp"
#include "net/store/load/load.hpp"
#include "net/store/load/load_signs.hpp"
#include "net/tcp/random_seed.hpp"
#include "support/error.hpp"
#include "verbs/command/command.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::deploy {
namespace {

// Not UTF-8, so no key that is written through a gateway starts with it. Histories leave it out.
constexpr std::string_view kLoadKeyPrefix = "\xff";

void add_metrics(const StoreCommand& command, const store::LoadReport& report, VerbResult& result) {
  result.metrics["operations"] = static_cast<double>(report.latency.count());
  result.metrics["operations_per_second"] =
      report.seconds > 0 ? static_cast<double>(report.served) / report.seconds : 0;
  result.metrics["unanswered"] = static_cast<double>(report.unanswered);
  result.metrics["turned_away"] = static_cast<double>(report.turned_away);
  const std::uint64_t failed = report.unanswered + report.turned_away;
  add_success(static_cast<double>(report.answered), static_cast<double>(failed), result);
  const auto from = static_cast<std::uint64_t>(command.warm_up * 1e9);
  const bool is_overloaded = command.rate > 0 && (report.turned_away > 0 || store::is_overloaded(report.history, from));
  result.metrics["overloaded"] = is_overloaded ? 1 : 0;
  if (report.turned_away > 0) {
    result.lines.push_back(
        fmt::format("overloaded or unavailable: {} requests were never sent, and the latencies leave them out",
                    report.turned_away));
  } else if (is_overloaded) {
    result.lines.push_back(
        "overloaded or unavailable: requests still queued at the end, so the latencies depend on the run's length");
  }
  if (is_overloaded && report.unanswered == 0 && store::lacks_sessions(report.history, from))
    result.lines.emplace_back("the number of sessions limits the rate, not the store; raise --sessions");
  if (report.unanswered > 0 && report.latency.count() > 0)
    result.lines.emplace_back("the latencies leave out the requests that have no answer");
  if (report.latency.count() > 0) return add_latencies(report.latency, result.metrics);
  result.lines.push_back("no latencies: no request of the measured time was answered");
}

PropertyVerdict judge_answers(const Command& command, const store::LoadReport& report) {
  PropertyVerdict verdict{"answers", Verdict::kHolds};
  if (report.unanswered == 0 && report.answered > 0) return verdict;
  verdict.verdict = Verdict::kUnknown;
  verdict.note = fmt::format("{} requests have no answer, {} have one", report.unanswered, report.answered);
  if (report.answered == 0 && !command.own<ClusterCommand>().cluster.empty())
    verdict.note += "; check that a quorum of the servers runs with this cluster file";
  return verdict;
}

// Whoever ends a run early still wants to know whether it was right, if that can be said soon.
std::function<bool()> patience(const std::atomic<bool>& stop) {
  if (!stop.load()) return [&stop] { return stop.load(); };
  constexpr std::chrono::seconds kSoon{2};
  return [until = std::chrono::steady_clock::now() + kSoon] { return std::chrono::steady_clock::now() > until; };
}

// Whether a value appears that this run did not write and that cannot be the initial one.
bool shows_other_writers(const history::KeyOperations& key) {
  std::uint64_t first_write = history::kNever;
  for (const history::KvOperation* operation : key)
    if (history::access_of(*operation).update != history::Update::kNone)
      first_write = std::min(first_write, operation->returned);
  std::set<std::string_view> known{""};
  for (const history::KvOperation* operation : key) {
    known.insert(operation->value);
    if (operation->invoked <= first_write) known.insert(history::access_of(*operation).operand);
  }
  return std::any_of(key.begin(), key.end(), [&](const history::KvOperation* operation) {
    return operation->observed && !known.contains(*operation->observed);
  });
}

void keep_load_violation(const Command& command, const history::KeyOperations& key,
                         const history::CheckOptions& options, VerbResult& result) {
  const history::Violation violation = history::minimize_violation(key, options);
  const std::filesystem::path path = command.out / kLoadCounterexample;
  keep_load_counterexample(command.out, history::to_json_lines(history::shortest_violating_prefix(key, options)));
  result.files.push_back({kLoadCounterexamplePage, explain::timeline_html(violation, result.file)});
  result.lines.push_back(explain::timeline_text(violation));
  result.lines.push_back(
      fmt::format("counterexample: {}, again with parley load --judge {}", path.string(), path.string()));
}

// A running cluster may have other clients: the history of a key that they write is incomplete, and proves nothing.
void judge(const Command& command, const history::KvHistory& operations, const std::atomic<bool>& stop,
           VerbResult& result) {
  const auto begin = std::chrono::steady_clock::now();
  const history::CheckOptions options{std::nullopt, {.must_stop = patience(stop)}};
  std::vector<history::KeyOperations> keys = history::split_by_key(operations);
  const bool is_shared = !command.own<ClusterCommand>().cluster.empty() && command.own<StoreCommand>().judge.empty();
  const std::size_t foreign = is_shared ? std::erase_if(keys, shows_other_writers) : 0;
  const history::KvVerdict found = history::check_keys(std::move(keys), options);
  PropertyVerdict verdict = linearizability_verdict(found, options);
  if (found.verdict == Verdict::kViolated) keep_load_violation(command, found.operations, options, result);
  if (found.verdict == Verdict::kHolds && foreign > 0) {
    verdict.verdict = Verdict::kUnknown;
    verdict.note = fmt::format("others write to {} of the keys as well; run one load at a time", foreign);
  }
  verdict.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  result.verdicts.push_back(std::move(verdict));
}

}  // namespace

void keep_load_counterexample(const std::filesystem::path& out, const std::string& history) {
  const std::filesystem::path path = out / kLoadCounterexample;
  if (experiment::has_other_text(path, history)) experiment::move_aside({path, out / kLoadCounterexamplePage});
  experiment::write_text(path, history);
}

void add_latencies(const store::Histogram& latency, std::map<std::string, double>& metrics) {
  constexpr double kNanoseconds = 1e6;  // in a millisecond
  for (const auto& [name, share] : {std::pair("p50", 0.5), std::pair("p90", 0.9), std::pair("p99", 0.99),
                                    std::pair("p99_9", 0.999), std::pair("p99_99", 0.9999), std::pair("max", 1.0)})
    metrics[fmt::format("latency_ms_{}", name)] = static_cast<double>(latency.quantile(share)) / kNanoseconds;
  metrics["latency_ms_mean"] = latency.mean() / kNanoseconds;
}

store::Mix read_mix(const StoreCommand& command) {
  return experiment::read_mix(experiment::LoadSection{
      .mix = command.mix, .keys = command.keys, .skew = command.skew, .value_bytes = command.value_bytes});
}

store::LoadOptions load_options(const Command& command, const StoreCluster& cluster, std::size_t sessions) {
  store::LoadOptions options;
  options.mix = read_mix(command.own<StoreCommand>());
  options.rate = command.own<StoreCommand>().rate;
  options.askers = static_cast<std::uint32_t>(sessions);
  options.max_in_flight = sessions;
  options.warm_up = std::chrono::duration<double>(command.own<StoreCommand>().warm_up);
  const double seconds = command.own<ClusterCommand>().seconds;
  options.length = std::chrono::duration<double>(seconds > 0 ? seconds : 10);
  options.seed = command.seed.value_or(cluster.experiment().seed.value_or(1));
  options.run = fmt::format("-{:08x}", static_cast<std::uint32_t>(tcp::random_seed()));
  if (options.mix.value_bytes > cluster.text_bytes())
    throw InputError("command line", "--value-bytes",
                     fmt::format("expected at most {}, the cluster's text_bytes", cluster.text_bytes()));
  return options;
}

// Several waves of sessions would outlast the warm-up, and so can a first election.
std::chrono::seconds opening_patience(std::size_t sessions, bool awaits_election) {
  return std::chrono::seconds(awaits_election || sessions > store::SessionPool::kOpenAtOnce ? 10 : 0);
}

void add_answers(const Command& command, const store::LoadReport& report, VerbResult& result) {
  result.seconds = report.seconds;
  result.verdicts.push_back(judge_answers(command, report));
  add_metrics(command.own<StoreCommand>(), report, result);
}

void judge_load(const Command& command, const store::LoadReport& report, const std::string& failure,
                const std::atomic<bool>& stop, VerbResult& result) {
  add_answers(command, report, result);
  if (!failure.empty()) result.verdicts.push_back({"cluster", Verdict::kUnknown, 0, failure});
  // A store that was started here is empty. Without a real answer, the operations that say so would pass for a test.
  const bool adds_start = command.own<ClusterCommand>().cluster.empty() && report.answered > 0;
  judge(command, to_kv_history(adds_start ? with_empty_start(report.history) : report.history), stop, result);
}

nlohmann::json describe_load(const store::LoadReport& report, double begin, double warm_up) {
  const auto seconds_of = [begin](std::uint64_t nanoseconds) { return begin + static_cast<double>(nanoseconds) / 1e9; };
  std::vector<OperationTime> times;
  times.reserve(report.history.size());
  for (const store::Exchange& exchange : report.history) {
    times.push_back({seconds_of(exchange.due), std::nullopt});
    if (exchange.answer) times.back().done = seconds_of(exchange.answered);
  }
  return describe_operations(std::move(times), begin + warm_up, begin + warm_up + report.seconds);
}

VerbResult judge_recorded_load(const Command& command, const std::optional<history::HistoryFile>& file,
                               const std::atomic<bool>& stop) {
  VerbResult result = verbs::empty_result(command.verb, command.own<StoreCommand>().judge);
  if (file) {
    result.metrics["operations"] = static_cast<double>(file->operations.size());
    if (file->other_lines > 0) result.metrics["ignored_lines"] = static_cast<double>(file->other_lines);
    judge(command, file->operations, stop, result);
  } else {
    result.verdicts.push_back({"linearizability", Verdict::kUnknown, 0, "stopped before the check finished"});
  }
  return result;
}

MeasuredLoad load_running_store(const Command& command, const std::atomic<bool>& stop) {
  static_cast<void>(read_mix(command.own<StoreCommand>()));  // before a key is locked
  StoreCluster cluster(command, stop);
  store::Load load(cluster.io(), load_options(command, cluster, cluster.pool().size()),
                   [&pool = cluster.pool()](store::Request request, auto done) {
                     request.text.name.insert(0, kLoadKeyPrefix);
                     pool.submit(std::move(request), std::move(done));
                   });
  cluster.await_sessions(opening_patience(cluster.pool().size(), false),
                         [&](bool) { load.start([&cluster] { cluster.end(); }); });
  cluster.run(0, [&load] { load.stop(); });
  if (!cluster.failure().empty() && load.answered() == 0) throw EnvironmentError(cluster.failure());
  store::LoadReport report = load.take();
  VerbResult result;
  result.verb = command.verb;
  result.file = cluster.experiment().file.string();
  result.seed = command.seed.value_or(cluster.experiment().seed.value_or(1));
  judge_load(command, report, cluster.failure(), stop, result);
  result.metrics["sessions"] = static_cast<double>(cluster.pool().size());
  cluster.report_unreachable(result);
  result.details["operations"] = describe_load(report, 0, command.own<StoreCommand>().warm_up);
  report_stall(result.details["operations"], cluster.experiment(), {}, result);
  experiment::add_scope(
      {{}, {}, {{"replicas", "only the answers to this run's requests; the replicas were not compared"}}}, result);
  return {std::move(result), std::move(report)};
}

}  // namespace parley::deploy
