#include "deploy/hosts/driver.hpp"

#include <algorithm>
#include <bit>
#include <fmt/format.h>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/fleet/channel.hpp"
#include "deploy/fleet/stored_result.hpp"
#include "deploy/history/store_history.hpp"
#include "deploy/node/process_groups.hpp"
#include "deploy/store/load.hpp"
#include "deploy/store/store_command.hpp"
#include "net/store/load/load_signs.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/thread_time.hpp"

namespace parley::deploy::hosts {
namespace {

// Pairs of nanoseconds and a count, finer than a Histogram.
nlohmann::json latency_counts(const store::LoadReport& report, std::uint64_t from) {
  std::map<std::uint64_t, std::uint64_t> counts;
  for (const store::Exchange& exchange : report.history) {
    if (!exchange.answer || exchange.due < from) continue;
    const std::uint64_t latency = exchange.answered - exchange.due;
    const auto dropped = std::bit_width(latency >> (store::Histogram::kBits + 3));
    ++counts[latency >> dropped << dropped];
  }
  return counts;
}

nlohmann::json session_traffic(const StoreCluster& cluster) {
  std::uint64_t in = 0;
  std::uint64_t out = 0;
  for (const tcp::TransportMetrics& links : cluster.links()) {
    for (const tcp::LinkMetrics& link : links.peers) {
      in += link.bytes_in;
      out += link.bytes_out;
    }
  }
  return {{"bytes_in", in}, {"bytes_out", out}};
}

Command generator_command(const Place& order, std::uint32_t index, std::uint32_t generators) {
  Command command = load_command(experiment::read_load(order));
  StoreCommand& store = command.own<StoreCommand>();
  store.rate /= generators;
  store.keys =
      first_of_generator(store.keys, index + 1, generators) - first_of_generator(store.keys, index, generators);
  store.first = order.require("first").json().get<std::uint32_t>();
  store.sessions = order.require("sessions").json().get<std::uint32_t>();
  store.traces = order.require("traces").flag();
  command.seed = order.require("seed").json().get<std::uint64_t>() + index;
  return command;
}

class Generator {
 public:
  Generator(const Place& order, const std::atomic<bool>& stop)
      : stop_(stop),
        index_(order.require("generator").json()),
        generators_(experiment::read_load(order).generators),
        tick_zero_(from_micros(order.require("tick_zero").json())),
        folder_(std::filesystem::path(order.file()).parent_path()),
        command_(generator_command(order, index_, generators_)) {
    command_.out = folder_;
    if (order.require("history").flag()) command_.own<StoreCommand>().history = folder_ / kLoadHistory;
    if (const auto patience = order.find("patience")) patience_.emplace(patience->json().get<std::int64_t>());
    command_.own<ClusterCommand>().cluster = (index_ == 0 ? folder_ : folder_.parent_path()) / "cluster.json";
  }

  VerbResult run() {
    StoreCluster cluster(command_, stop_, true);
    const std::string suffix = index_ == 0 ? "" : fmt::format("/{}", index_);
    store::Load load(cluster.io(), load_options(command_, cluster, cluster.pool().size()),
                     [&](store::Request request, auto done) {
                       request.text.name += suffix;
                       cluster.pool().submit(std::move(request), std::move(done));
                     });
    boost::asio::steady_timer timer(cluster.io());
    cluster.await_sessions(patience_.value_or(kMaxSilence), [&](bool are_open) {
      if (!are_open && !patience_) return cluster.end();
      if (are_open) time_lone_request(cluster.pool());
      experiment::write_text(folder_ / kLoadReady, "");
      begin(cluster, load, timer);
    });
    timer.expires_at(tick_zero_);
    timer.wait();
    cluster.run(0, [&] {
      timer.cancel();
      if (begin_) load.stop();
    });
    if (!begin_ && !stop_ && cluster.failure().empty())
      throw EnvironmentError(
          fmt::format("no quorum answered within {} seconds; check the protocol's timeouts against the round trips",
                      kMaxSilence.count()));
    const store::LoadReport report = load.take();
    keep_history(report.history);
    return judge(cluster, report);
  }

 private:
  // A full disk must not cost the verdicts. The controller finds that the file is missing.
  void keep_history(const StoreHistory& history) const try {
    if (!command_.own<StoreCommand>().history.empty()) write_history(history, command_.own<StoreCommand>().history);
  } catch (const EnvironmentError&) {
    std::filesystem::remove(command_.own<StoreCommand>().history);
  }

  // A closed loop starts all sessions at once, so none of its requests shows the latency without a queue.
  void time_lone_request(store::SessionPool& pool) {
    if (command_.own<StoreCommand>().rate > 0) return;
    const Clock::time_point sent = Clock::now();
    not_before_ = sent + std::chrono::seconds(5);
    pool.submit({store::Call::kGet, {"k", {}, {}}}, [this, sent](const store::Answer&) {
      not_before_ = Clock::now();
      lone_latency_ = static_cast<std::uint64_t>(std::chrono::nanoseconds(not_before_ - sent).count());
    });
  }

  void begin(StoreCluster& cluster, store::Load& load, boost::asio::steady_timer& timer) {
    if (Clock::now() < not_before_ ||
        (generators_ > 1 && !exists(command_.own<ClusterCommand>().cluster.parent_path() / kLoadBegins))) {
      timer.expires_after(std::chrono::milliseconds(2));
      return timer.async_wait([&](const boost::system::error_code& error) {
        if (!error) begin(cluster, load, timer);
      });
    }
    begin_ = Clock::now();
    setup_seconds_ = support::thread_cpu_seconds();
    load.start([this, &cluster] {
      loop_share_ = (support::thread_cpu_seconds() - setup_seconds_) /
                    std::chrono::duration<double>(Clock::now() - *begin_).count();
      cluster.end();
    });
  }

  VerbResult judge(StoreCluster& cluster, const store::LoadReport& report) {
    command_.own<ClusterCommand>().cluster.clear();  // the store is this run's own
    VerbResult result;
    judge_load(command_, report, cluster.failure(), stop_, result);
    result.metrics["sessions"] = static_cast<double>(cluster.pool().size());
    result.metrics["setup_cpu_seconds"] = setup_seconds_;
    const double first = std::chrono::duration<double>(begin_.value_or(tick_zero_) - tick_zero_).count();
    const double warm_up = begin_ ? command_.own<StoreCommand>().warm_up : 0;
    const auto from = static_cast<std::uint64_t>(warm_up * 1e9);
    const bool has_spare_capacity = command_.own<StoreCommand>().rate > 0
                                        ? store::lacks_sessions(report.history, from)
                                        : store::has_spare_capacity(report.history, from, lone_latency_);
    result.details = {{"timeline", load_timeline(report, first, warm_up + report.seconds)},
                      {"operations", describe_load(report, first, warm_up)},
                      {"measured_from", first + warm_up},
                      {"traffic", {{generator_name(index_), session_traffic(cluster)}}},
                      {"generator_share", loop_share_},
                      {"has_spare_capacity", has_spare_capacity}};
    std::uint64_t quickest = lone_latency_;
    for (const store::Exchange& one : report.history)
      if (one.answer) quickest = std::min(quickest, one.answered - one.asked);
    result.details["quickest_seconds"] = static_cast<double>(quickest) / 1e9;
    if (generators_ > 1) result.details["latencies"] = latency_counts(report, from);
    cluster.report_unreachable(result);
    return result;
  }

  const std::atomic<bool>& stop_;
  std::uint32_t index_;
  std::uint32_t generators_;
  Clock::time_point tick_zero_;
  std::filesystem::path folder_;
  Command command_;
  std::optional<std::chrono::seconds> patience_;
  std::optional<Clock::time_point> begin_;
  Clock::time_point not_before_;
  std::uint64_t lone_latency_ = UINT64_MAX;
  double setup_seconds_ = 0;  // of CPU
  double loop_share_ = 0;     // of a core, while it generated load
};

}  // namespace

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

std::string generator_name(std::uint32_t index) {
  return index == 0 ? "load" : fmt::format("load-{}", index);
}

std::string generator_file(std::uint32_t index, const std::string& name) {
  return index == 0 ? name : generator_name(index) + "/" + name;
}

Command load_command(const experiment::LoadSection& load) {
  Command command;
  command.verb = "load";
  command.own<ClusterCommand>().seconds = load.seconds;
  StoreCommand& store = command.own<StoreCommand>();
  if (load.sessions > 0) store.sessions = load.sessions;
  store.rate = load.rate;
  store.warm_up = load.warm_up;
  store.mix = load.mix;
  store.keys = load.keys;
  store.skew = load.skew;
  store.value_bytes = load.value_bytes;
  return command;
}

int drive_load(const std::filesystem::path& file, const std::atomic<bool>& stop) {
  raise_open_file_limit();
  const nlohmann::json order = support::read_json_file(file);
  const VerbResult result = Generator(Place(order, file.string()), stop).run();
  for (const experiment::KeptFile& page : result.files)
    experiment::write_text(file.parent_path() / page.name, page.text);
  experiment::write_text(file.parent_path() / kLoadResult, support::write_json(pack_result(result)));
  return experiment::kExitHolds;
}

}  // namespace parley::deploy::hosts
