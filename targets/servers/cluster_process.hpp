// The `parley-tracer --cluster` of one run. All its servers end with this object, or with this process.
#pragma once

#include <atomic>
#include <cmath>

#include "targets/servers/plan.hpp"
#include "tracer/cluster/orders.hpp"

namespace parley::servers {

using foreign::Order;
using foreign::Report;
using Time = std::int64_t;  // nanoseconds since the run began

inline constexpr Time kNever = INT64_MAX / 2;
constexpr Time time_of(double seconds) {
  return static_cast<Time>(seconds * 1e9);
}
constexpr double seconds_of(Time time) {
  return static_cast<double>(time) / 1e9;
}

// Returns our end of the socket that is its standard input. Throws EnvironmentError.
int spawn_with_socket(const Words& words, pid_t& pid);
// Waits for its end, and returns its CPU seconds.
double reap_child(pid_t pid);

class ClusterProcess {
 public:
  // Throws EnvironmentError.
  ClusterProcess(const Description& description, bool is_virtual, const Plan& plan);
  ~ClusterProcess() { end(); }
  ClusterProcess(const ClusterProcess&) = delete;
  ClusterProcess& operator=(const ClusterProcess&) = delete;

  // Orders wait for the next exchange.
  void order(Order kind, std::uint32_t host, std::int64_t value = 0, const Words& items = {});
  void feed(std::uint32_t program, std::string text);
  // For kRun or kFinish. The last report is kStopped or kUnmodelled, unless `stop` was set. Throws EnvironmentError.
  std::vector<foreign::Frame<Report>> exchange(Order kind, Time time, const std::atomic<bool>& stop);
  // Returns the CPU seconds of the tracer and all programs.
  double end();

 private:
  pid_t pid_ = 0;
  int socket_ = -1;
  std::string orders_;
};

}  // namespace parley::servers
