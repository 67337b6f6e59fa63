// A replicated store, and the client processes through which this program uses it. The store's servers run elsewhere,
// by a cluster file, or a gateway starts them here from an experiment.
#pragma once

#include <filesystem>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "deploy/cluster/local_cluster.hpp"
#include "deploy/store/known_loss.hpp"
#include "deploy/store/store_command.hpp"
#include "net/store/gateway/session_pool.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/shared_transport.hpp"
#include "verbs/command/command.hpp"

namespace parley::deploy {

// The experiment with the parameters by which its clients wait to be asked, and then with `overrides`, as of --set.
// Throws InputError.
Experiment as_store(const Experiment& plain, const StoreCommand& command, const std::vector<std::string>& overrides);

// Unless sessions are named, an open loop gets enough for a latency of one second. Throws InputError.
StoreCommand with_enough_sessions(const Experiment& plain, StoreCommand command);

// How long traced servers outlast their clients. A follower hears of the last commit only with the next heartbeat, and
// a trace that ends before leaves `convergence` undecided.
double settling_seconds(const Experiment& store);

// A folder in memory where the system has such a file system, gone with this object; elsewhere none. What programs left
// there that were killed is removed as well.
class MemoryFolder {
 public:
  MemoryFolder();
  ~MemoryFolder();
  MemoryFolder(const MemoryFolder&) = delete;
  MemoryFolder& operator=(const MemoryFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }  // empty: none

 private:
  std::filesystem::path path_;
  std::optional<support::PathLock> lock_;
};

class StoreCluster {
 public:
  // Starts nothing yet. Throws InputError and EnvironmentError.
  StoreCluster(const Command& command, const std::atomic<bool>& stop, bool is_transient = false);

  boost::asio::io_context& io() { return io_; }
  store::SessionPool& pool() { return pool_; }
  const Experiment& experiment() const { return *experiment_; }
  const tcp::Cluster& cluster() const { return cluster_; }
  std::size_t text_bytes() const;

  // Starts all, and runs until end() is called, the stop flag is set, the time is up (0: none) or something fails, and
  // then until all is closed. `on_end` is called in between, while the store is still there.
  void run(
      double seconds, std::function<void()> on_end = [] {});
  void end();
  // Calls `then` once all sessions are open, or with false when none has opened for `patience`.
  void await_sessions(std::chrono::seconds patience, std::function<void(bool)> then);
  // Of each group of sessions that share their connections.
  std::vector<tcp::TransportMetrics> links() const;

  // What went wrong; empty when nothing did.
  const std::string& failure() const { return failure_; }

  // Names the servers to which no session had a link at the end: the figures are then those of a smaller cluster.
  void report_unreachable(VerbResult& result) const;

  // What the judge of real runs says of it; nothing for a cluster that runs elsewhere.
  VerbResult judge() const;

 private:
  void use_cluster(const Command& command);
  void start_cluster(const Command& command);
  void open_sessions(const Command& command);
  bool accepts_loss(const std::string& loss, bool is_opening);
  void watch_opening(std::size_t open, std::chrono::steady_clock::time_point since);
  void stop_transports(std::chrono::milliseconds limit);
  void watch(double seconds);
  void watch_servers();
  void stop_sessions(std::chrono::steady_clock::time_point since);
  void watch_answers();
  void watch_identity();
  void note_links();

  const std::atomic<bool>& stop_;
  const bool is_gateway_;
  std::optional<MemoryFolder> memory_;  // of sessions that end with the cluster
  boost::asio::io_context io_;
  boost::asio::steady_timer timer_{io_};
  boost::asio::steady_timer opening_timer_{io_};
  std::list<tcp::SharedTransport> transports_;  // if the cluster has groups
  store::SessionPool pool_{[this](const std::string& why) { failure_ = why; }};
  std::optional<Experiment> experiment_;  // in place: the local cluster refers to it
  tcp::Cluster cluster_;
  std::filesystem::path folder_;
  std::optional<KnownLoss> loss_;  // with `folder_`
  bool has_met_loss_ = false;
  bool has_warned_of_loss_ = false;
  std::list<support::PathLock> keys_;  // of the clients that run here
  std::uint64_t seed_ = 1;
  bool traces_ = false;
  std::unique_ptr<LocalCluster> local_;
  std::function<void()> on_end_;
  std::function<void(bool)> on_open_;
  std::chrono::seconds opening_patience_{};
  bool is_transient_;  // the store ends with these sessions, so they need no logs
  std::chrono::steady_clock::time_point begin_;
  bool silent_ = false;      // as last reported
  ProcessSet reached_;       // the servers to which a session ever had a link
  ProcessSet linked_;        // and still had one at the end
  std::size_t watched_ = 0;  // the session that watch_identity() looked at last
  bool ended_ = false;
  double served_seconds_ = 0;  // of the local cluster, until end()
  std::optional<FinishedRun> finished_;
  std::string failure_;
};

}  // namespace parley::deploy
