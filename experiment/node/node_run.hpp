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

#include "experiment/modules/protocol_entry.hpp"
#include "net/tcp/alarm.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/node_core.hpp"
#include "net/tcp/node_metrics.hpp"

namespace parley::tcp {
class HttpServer;
}

namespace parley::cli {

// Latencies of operations, in microseconds of the steady clock.
class OperationLog {
 public:
  using Clock = std::chrono::steady_clock;

  void begin(std::uint64_t id) { open_[id] = Clock::now(); }
  void end(std::uint64_t id) {
    const auto found = open_.find(id);
    if (found == open_.end()) return;
    latencies_us_.push_back(micros_since(found->second));
    open_.erase(found);
  }
  void end_of_start() { latencies_us_.push_back(micros_since(start_)); }
  const std::vector<std::uint64_t>& latencies_us() const { return latencies_us_; }

 private:
  static std::uint64_t micros_since(Clock::time_point begin) {
    return static_cast<std::uint64_t>(
        std::chrono::duration_cast<std::chrono::microseconds>(Clock::now() - begin).count());
  }

  Clock::time_point start_ = Clock::now();
  std::map<std::uint64_t, Clock::time_point> open_;
  std::vector<std::uint64_t> latencies_us_;
};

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
  // Of the node at this position in the process's group.
  OperationLog& operations(std::uint32_t position = 0) { return operations_[position]; }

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
  int finish(const tcp::NodeMetrics& metrics) const;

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
  std::map<std::uint32_t, OperationLog> operations_;
  EventLog log_;
  std::set<std::size_t> unprinted_;
  std::function<tcp::NodeMetrics()> metrics_;
  std::vector<tcp::Address> addresses_;  // of the peers, for the log
  tcp::NodeMetrics seen_;                // when the log was last written
  std::chrono::steady_clock::time_point next_look_ = begin_;
  std::string failure_;
  std::optional<std::chrono::steady_clock::time_point> started_;
  bool is_connected_ = false;
};

// Whether that is so because the process is new, only people know.
bool has_empty_log(const NodeOptions& options);

}  // namespace parley::cli
