#include "cli/hosts/driver.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "cli/verbs/verb_load.hpp"
#include "experiment/cluster/process_groups.hpp"
#include "experiment/fleet/channel.hpp"
#include "experiment/fleet/stored_result.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"

namespace parley::cli::hosts {
namespace {

// Answers per second and their median latency, by bucket. `begin`: seconds from tick 0 to the first request.
nlohmann::json load_timeline(const store::LoadReport& report, double begin, double length) {
  std::vector<std::vector<std::uint64_t>> buckets(static_cast<std::size_t>(length / kBucketSeconds));
  for (const store::Exchange& exchange : report.history) {
    const auto bucket = static_cast<std::size_t>(static_cast<double>(exchange.answered) / 1e9 / kBucketSeconds);
    if (exchange.answer && bucket < buckets.size()) buckets[bucket].push_back(exchange.answered - exchange.due);
  }
  nlohmann::json timeline = nlohmann::json::array();
  for (std::vector<std::uint64_t>& times : buckets) {
    std::ranges::sort(times);
    nlohmann::json row{{"seconds", begin + kBucketSeconds * (static_cast<double>(timeline.size()) + 0.5)},
                       {"per_second", static_cast<double>(times.size()) / kBucketSeconds}};
    if (!times.empty()) row["latency_ms_p50"] = static_cast<double>(times[times.size() / 2]) / 1e6;
    timeline.push_back(std::move(row));
  }
  return timeline;
}

// Calls `then` once all sessions are open, or ends the cluster if that takes too long.
void await_sessions(StoreCluster& cluster, boost::asio::steady_timer& timer, Clock::time_point limit,
                    const std::function<void()>& then) {
  if (cluster.pool().metrics().open == cluster.pool().size()) return then();
  if (Clock::now() > limit) return cluster.end();
  timer.expires_after(std::chrono::milliseconds(5));
  timer.async_wait([&, limit, then](const boost::system::error_code& error) {
    if (!error) await_sessions(cluster, timer, limit, then);
  });
}

nlohmann::json session_traffic(const store::SessionPool& pool) {
  std::uint64_t in = 0;
  std::uint64_t out = 0;
  for (std::size_t index = 0; index < pool.size(); ++index) {
    const tcp::NodeMetrics metrics = pool.session(index).metrics();
    for (const tcp::LinkMetrics& link : metrics.transport.peers) {
      in += link.bytes_in;
      out += link.bytes_out;
    }
  }
  return {{"bytes_in", in}, {"bytes_out", out}};
}

}  // namespace

Command load_command(const LoadSection& load) {
  Command command;
  command.verb = "load";
  command.seconds = load.seconds;
  if (load.sessions > 0) command.store.sessions = load.sessions;
  command.store.rate = load.rate;
  command.store.warm_up = load.warm_up;
  command.store.mix = load.mix;
  command.store.keys = load.keys;
  command.store.skew = load.skew;
  command.store.value_bytes = load.value_bytes;
  return command;
}

int drive_load(const std::filesystem::path& file, const std::atomic<bool>& stop) {
  raise_open_file_limit();
  const nlohmann::json order = read_json_file(file);
  const Place root(order, file.string());
  const std::filesystem::path folder = file.parent_path();
  const MemoryFolder memory;  // to wait for the sessions' disk would be charged to the servers
  Command command = load_command(read_load(root));
  command.seed = root.require("seed").json().get<std::uint64_t>();
  command.store.traces = root.require("traces").flag();
  command.cluster = folder / "cluster.json";
  command.out = command.store.traces || memory.path().empty() ? folder : memory.path();
  StoreCluster cluster(command, stop);
  const store::LoadOptions options = load_options(command, cluster, cluster.pool().size());
  store::Load load(cluster.io(), options, [&pool = cluster.pool()](auto&& request, auto done) {
    pool.submit(std::forward<decltype(request)>(request), std::move(done));
  });
  std::optional<Clock::time_point> begin;
  boost::asio::steady_timer timer(cluster.io());
  await_sessions(cluster, timer, Clock::now() + kMaxSilence, [&] {
    begin = Clock::now();
    load.start([&cluster] { cluster.end(); });
  });
  cluster.run(0, [&] { begin ? load.stop() : static_cast<void>(timer.cancel()); });
  if (!begin && !stop && cluster.failure().empty())
    throw EnvironmentError(
        fmt::format("no quorum answered within {} seconds; check that the hosts reach each other at "
                    "the addresses in cluster.json",
                    kMaxSilence.count()));
  const store::LoadReport report = load.take();
  command.cluster.clear();  // the store is this run's own
  command.out = folder;
  VerbResult result;
  judge_load(command, report, cluster.failure(), stop, result);
  result.metrics["sessions"] = static_cast<double>(cluster.pool().size());
  const Clock::time_point tick_zero = from_micros(root.require("tick_zero").json());
  const double first = std::chrono::duration<double>(begin.value_or(tick_zero) - tick_zero).count();
  const double warm_up = begin ? command.store.warm_up : 0;
  result.details = {{"timeline", load_timeline(report, first, warm_up + report.seconds)},
                    {"measured_from", first + warm_up},
                    {"traffic", session_traffic(cluster.pool())}};
  cluster.report_unreachable(result);
  write_text(folder / kLoadResult, faults::write_json(pack_result(result)));
  return kExitHolds;
}

}  // namespace parley::cli::hosts
