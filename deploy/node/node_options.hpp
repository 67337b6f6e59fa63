// This folder runs one real node, as a process of a cluster (node.cpp) or as a store's session (session.cpp).
// node_run.hpp decides when it stops and what it leaves behind, and link_shape.hpp lays the experiment's network over
// its links. This header says how a node is to run, and declares those two ways.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "deploy/node/event_log.hpp"
#include "experiment/experiment.hpp"
#include "net/store/session.hpp"
#include "net/tcp/disk_faults.hpp"
#include "net/tcp/shape.hpp"
#include "net/tcp/transport_types.hpp"

namespace boost::asio {
class io_context;
}

namespace parley::tcp {
struct Cluster;
class SharedTransport;
}  // namespace parley::tcp

namespace parley::deploy {

// Some 300,000 steps. Trace of one node, unless told otherwise.
inline constexpr std::uint64_t kTraceMib = 32;

// The options of `node`, besides those in ClusterCommand.
struct NodeCommand {
  std::uint32_t id = 0;
  std::filesystem::path key;  // empty: keys/<id>.key beside the cluster file
  int parent = 0;             // the process to end with, also for `agent`; 0: none
  std::uint64_t trace_mib = kTraceMib;
  std::vector<std::string> disk_faults;
  bool no_trace = false;
  bool status = false;
  std::vector<std::string> printed_outputs;
  LogSettings log;
};

struct NodeOptions {
  std::filesystem::path cluster;
  std::uint32_t id = 0;
  std::filesystem::path key;
  std::filesystem::path folder;  // of its log, trace and results
  std::optional<std::filesystem::path> json;
  double seconds = 0;      // 0: until the stop flag
  std::uint64_t seed = 0;  // 0: from the system
  bool quiet = false;
  bool trace = true;  // whether it writes what it does
  const std::atomic<bool>* stop = nullptr;
  tcp::Shape shape;  // what the links do besides; empty: nothing
  LogSettings log;
  bool status = false;                  // tells how it stands on standard output, for a parent that watches
  tcp::Address metrics;                 // where to answer /metrics and /healthz; no host: nowhere
  std::uint64_t trace_mib = kTraceMib;  // at most
  std::vector<tcp::DiskFault> disk_faults;
  std::vector<std::string> printed_outputs = {};  // beginnings of those that a quiet node prints all the same
  bool reports_start = false;                     // on standard output, for a parent that waits for it
  // Of a session, as in tcp::NodeOptions.
  std::shared_ptr<const tcp::Cluster> shared_cluster = {};
  tcp::SharedTransport* shared_transport = nullptr;
  bool keeps_log = true;
};

// Runs one process of a cluster until the stop flag or the time, and returns the exit status.
// REQUIRES: the experiment's protocol is loaded.
int run_loaded_node(const Experiment& experiment, const NodeOptions& options);

// A client of a replicated store whose operations come from outside. Throws InputError when the instance does not
// provide for it. REQUIRES: ProtocolEntry::has_sessions.
std::unique_ptr<store::Session> open_loaded_session(boost::asio::io_context& io, const Experiment& experiment,
                                                    const NodeOptions& options, store::Session::Callbacks callbacks);

}  // namespace parley::deploy
