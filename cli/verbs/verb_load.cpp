// `load`: how much a replicated store takes, how long its answers take, and whether they are right.
#include <charconv>
#include <chrono>
#include <fmt/format.h>
#include <functional>

#include "cli/command.hpp"
#include "cli/output.hpp"
#include "cli/verbs/store_cluster.hpp"
#include "experiment/cluster/store_history.hpp"
#include "net/store/load.hpp"
#include "net/tcp/random_seed.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

store::Mix read_mix(const StoreCommand& command) {
  store::Mix mix;
  mix.keys = command.keys;
  mix.skew = command.skew;
  mix.value_bytes = command.value_bytes;
  std::string_view rest = command.mix;
  for (std::uint32_t* const share : {&mix.gets, &mix.puts, &mix.swaps}) {
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), *share);
    const bool last = share == &mix.swaps;
    const bool ends = end == rest.data() + rest.size();
    if (error != std::errc() || *share > 1'000'000 || last != ends || (!ends && *end != ':'))
      throw InputError("command line", "--mix", "expected shares GET:SET:CAS, such as 50:40:10, found " + command.mix);
    rest.remove_prefix(std::min(rest.size(), static_cast<std::size_t>(end - rest.data()) + 1));
  }
  if (mix.gets + mix.puts + mix.swaps == 0)
    throw InputError("command line", "--mix", "expected a share above 0, found " + command.mix);
  return mix;
}

void add_latencies(const store::Histogram& latency, std::map<std::string, double>& metrics) {
  constexpr double kNanoseconds = 1e6;  // in a millisecond
  for (const auto& [name, share] : {std::pair("p50", 0.5), std::pair("p90", 0.9), std::pair("p99", 0.99),
                                    std::pair("p99_9", 0.999), std::pair("p99_99", 0.9999), std::pair("max", 1.0)})
    metrics[fmt::format("latency_ms_{}", name)] = static_cast<double>(latency.quantile(share)) / kNanoseconds;
  metrics["latency_ms_mean"] = latency.mean() / kNanoseconds;
}

void add_metrics(const store::LoadReport& report, VerbResult& result) {
  result.metrics["operations"] = static_cast<double>(report.latency.count());
  result.metrics["operations_per_second"] =
      report.seconds > 0 ? static_cast<double>(report.served) / report.seconds : 0;
  result.metrics["unanswered"] = static_cast<double>(report.unanswered);
  result.metrics["turned_away"] = static_cast<double>(report.turned_away);
  if (report.latency.count() > 0) return add_latencies(report.latency, result.metrics);
  result.lines.push_back("no latencies: no request of the measured time was answered");
}

PropertyVerdict judge_answers(const Command& command, const store::LoadReport& report) {
  PropertyVerdict verdict{"answers", Verdict::kHolds};
  if (report.unanswered == 0 && report.answered > 0) return verdict;
  verdict.verdict = Verdict::kUnknown;
  verdict.note = fmt::format("{} requests have no answer, {} have one", report.unanswered, report.answered);
  if (report.answered == 0 && !command.cluster.empty())
    verdict.note += fmt::format(
        "; if the servers run, they may know these clients by later requests than {} does: use the folder in which "
        "they "
        "ran before (--out), or other clients (--id)",
        command.out.string());
  return verdict;
}

// Whoever ends a run early still wants to know whether it was right, if that can be said soon.
std::function<bool()> patience(const std::atomic<bool>& stop) {
  if (!stop.load()) return [&stop] { return stop.load(); };
  constexpr std::chrono::seconds kSoon{2};
  return [until = std::chrono::steady_clock::now() + kSoon] { return std::chrono::steady_clock::now() > until; };
}

// The counterexample is small enough to look at: requests of one key.
void judge(const Command& command, const StoreHistory& history, const std::atomic<bool>& stop, VerbResult& result) {
  StoreHistory part;
  result.verdicts.push_back(judge_history(history, part, patience(stop)));
  if (part.empty()) return;
  std::filesystem::create_directories(command.out);
  const std::filesystem::path path = command.out / "load-counterexample.history.jsonl";
  write_history(part, path);
  result.lines.push_back(
      fmt::format("counterexample: {}, again with parley load --judge {}", path.string(), path.string()));
}

int judge_file(const Command& command, const std::atomic<bool>& stop) {
  VerbResult result;
  result.verb = command.verb;
  result.file = command.store.judge.string();
  const StoreHistory history = read_history(command.store.judge);
  result.metrics["operations"] = static_cast<double>(history.size());
  judge(command, history, stop, result);
  return finish(command, result);
}

store::LoadOptions load_options(const Command& command, const StoreCluster& cluster, std::size_t sessions) {
  store::LoadOptions options;
  options.mix = read_mix(command.store);
  options.rate = command.store.rate;
  options.askers = static_cast<std::uint32_t>(sessions);
  options.warm_up = std::chrono::duration<double>(command.store.warm_up);
  options.length = std::chrono::duration<double>(command.seconds > 0 ? command.seconds : 10);
  options.seed = command.seed.value_or(cluster.experiment().seed.value_or(1));
  options.run = fmt::format("-{:08x}", static_cast<std::uint32_t>(tcp::random_seed()));
  if (options.mix.value_bytes > cluster.text_bytes())
    throw InputError("command line", "--value-bytes",
                     fmt::format("expected at most {}, the cluster's text_bytes", cluster.text_bytes()));
  return options;
}

}  // namespace

int run_load(const Command& command, const std::atomic<bool>& stop) {
  if (!command.store.judge.empty()) return judge_file(command, stop);
  static_cast<void>(read_mix(command.store));  // before a cluster is started
  if (!command.store.history.empty()) require_writable(command.store.history);
  StoreCluster cluster(command, stop);
  store::Load load(cluster.io(), load_options(command, cluster, cluster.pool().size()),
                   [&pool = cluster.pool()](store::Request request, auto done) {
                     pool.submit(std::move(request), std::move(done));
                   });
  load.start([&cluster] { cluster.end(); });
  cluster.run(0, [&load] { load.stop(); });
  if (!cluster.failure().empty() && load.answered() == 0) throw EnvironmentError(cluster.failure());
  const store::LoadReport report = load.take();
  VerbResult result = cluster.judge_traces().value_or(VerbResult{});
  result.verb = command.verb;
  result.file = cluster.experiment().file.string();
  result.seed = command.seed.value_or(cluster.experiment().seed.value_or(1));
  result.seconds = report.seconds;
  result.verdicts.push_back(judge_answers(command, report));
  if (!cluster.failure().empty()) result.verdicts.push_back({"cluster", Verdict::kUnknown, 0, cluster.failure()});
  const bool was_new = command.cluster.empty();  // started here
  judge(command, was_new ? with_empty_start(report.history) : report.history, stop, result);
  add_metrics(report, result);
  result.metrics["sessions"] = static_cast<double>(cluster.pool().size());
  const int status = finish(command, result);
  if (!command.store.history.empty()) write_history(report.history, command.store.history);
  return status;
}

}  // namespace parley::cli
