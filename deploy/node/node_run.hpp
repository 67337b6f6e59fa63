// The part of running a node that no protocol matters to: when to stop, what to count, what to leave behind.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "deploy/node/node_options.hpp"
#include "deploy/node/node_tally.hpp"
#include "deploy/runtime/start_up.hpp"
#include "net/sim/operation_clock.hpp"
#include "net/tcp/alarm.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/node_core.hpp"
#include "net/tcp/node_metrics.hpp"
#include "protocols/core/problems/replicated_log.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::tcp {
class HttpServer;
}

namespace parley::deploy {

// Of process `id`, which is in the group that `options` begin.
NodeFiles files_of_node(const NodeOptions& options, std::uint32_t id);

// What the transport, the log and the trace of a node need to be told. `correct` are those of the `processes`.
tcp::NodeOptions transport_options(const Experiment& experiment, const ProcessSet& correct, std::uint32_t processes,
                                   const NodeOptions& options);

// Thread safety: none; everything runs on the thread that calls until_stopped().
class NodeRun {
 public:
  // `options` must outlive the run.
  explicit NodeRun(const NodeOptions& options);
  ~NodeRun();

  boost::asio::io_context& io() { return *io_; }
  void count_output(ProcessId who, problems::OperationRule rule, std::optional<problems::OperationMark> mark);
  // For a launcher, which compares the replicas in the end.
  void count_applied(ProcessId who, const problems::Applied& entry);
  void count_request(const TimedRequest& ended, bool is_repeated);
  faults::ActsByStrategy& acts() { return acts_; }
  // Tells the launcher, and ends the program at once.
  [[noreturn]] void end_at(const world::FailedStep& failed);

  // Whether anybody would read them.
  bool tells_outputs() const { return !options_.quiet || log_.tells_outputs(); }
  // One line on stdout: the parent of a local cluster reads them.
  void report_output(const std::string& text);
  // For NodeOptions::printed_outputs. Text is costly, so an alternative whose name cannot match is asked for only once.
  bool may_print(std::size_t kind) const { return !options_.printed_outputs.empty() && !unprinted_.contains(kind); }
  void print_if_awaited(std::size_t kind, const std::string& text);
  void fail(const std::string& why);

  // From now on tells what happens to the node: in the log, to a parent, and at /metrics and /healthz, each where the
  // options ask for it. Throws EnvironmentError when it cannot listen there.
  void observe(const tcp::Cluster& cluster, std::function<tcp::NodeMetrics()> metrics);

  // Runs the context until the stop flag, the time or a failure; then asks `stop` for a graceful end.
  using Stop = std::function<void(std::chrono::milliseconds, std::function<void()>)>;
  void until_stopped(const Stop& stop);

  // Writes node-<id>.json and returns the exit status.
  int finish(const tcp::NodeMetrics& metrics);

 private:
  void poll();
  void serve_metrics(const tcp::Cluster& cluster);
  void look();
  void report_start();

  const NodeOptions& options_;
  std::unique_ptr<boost::asio::io_context> io_;
  Stop stop_;
  tcp::Alarm next_poll_;
  std::unique_ptr<tcp::HttpServer> http_;
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  std::optional<std::chrono::steady_clock::time_point> tick_zero_;
  sim::OperationClock clock_;
  std::uint64_t operations_ = 0;    // or outputs, if the problem has none: a stop condition counts them
  std::uint64_t requests_ = 0;      // that were offered and have ended
  std::optional<TallyFile> tally_;  // for a launcher
  faults::ActsByStrategy acts_;     // since the tally was written
  bool keeps_digests_;
  EventLog log_;
  std::set<std::size_t> unprinted_;
  std::function<tcp::NodeMetrics()> metrics_;
  std::optional<NodeWatch> watch_;  // with `metrics_`
  std::chrono::steady_clock::time_point next_look_ = begin_;
  std::string failure_;
  std::optional<std::chrono::steady_clock::time_point> started_;
  bool is_connected_ = false;
};

}  // namespace parley::deploy
