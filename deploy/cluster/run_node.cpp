// `node`: one process of a cluster.
#include "deploy/cluster/run_node.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/cluster_experiment.hpp"
#include "deploy/node/event_log.hpp"
#include "deploy/node/link_shape.hpp"
#include "deploy/node/node_options.hpp"
#include "deploy/node/node_run.hpp"
#include "experiment/glance.hpp"
#include "experiment/interrupt.hpp"
#include "modules/module.hpp"
#include "net/cluster/disk_fault_text.hpp"
#include "net/tcp/await_name.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/identity.hpp"
#include "support/error.hpp"

namespace parley::deploy {

Experiment experiment_of(const tcp::Cluster& cluster) {
  nlohmann::json document{{"protocol", cluster.protocol}, {"n", cluster.node_count}, {"t", 0}};
  document["parameters"] = cluster.parameters;
  if (const auto t = cluster.parameters.find("t"); t != cluster.parameters.end()) {
    document["t"] = *t;
    document["parameters"].erase("t");
  }
  if (cluster.beyond_resilience) document["beyond_resilience"] = true;
  if (!cluster.topology.is_null()) document["topology"] = cluster.topology;
  if (!cluster.faults.is_null()) document["faults"] = cluster.faults;
  if (!cluster.network.is_null()) document["network"] = cluster.network;
  document["deploy"] = {{"tick_ms", cluster.tick.count()}};
  return experiment::parse_experiment(std::move(document), cluster.file);
}

Experiment guarded_experiment_of(tcp::Cluster cluster) {
  const Experiment given = experiment_of(cluster);
  guard_folders(modules::loaded_module(verbs::find_protocol(given).name), given.n, given.t, cluster.parameters);
  return experiment_of(cluster);
}

std::string place_in_cluster(const std::string& place) {
  if (place == "/t") return "/parameters/t";
  if (place == "/n") return "/nodes";
  return place == "/deploy/tick_ms" ? "/tick_ms" : place;
}

void check_key(const tcp::Cluster& cluster, std::uint32_t id, const std::filesystem::path& key) {
  const tcp::VerifyKey found = tcp::Identity::load(key.string()).public_key();
  if (cluster.keys[id] == found) return;
  if (const auto former = cluster.former_keys.find(id);
      former != cluster.former_keys.end() &&
      std::ranges::count(former->second.retired, found) + std::ranges::count(former->second.revoked, found) > 0)
    throw InputError(key.string(), "", fmt::format("expected the new key of process {}, found a replaced one", id));
  const auto owner = std::find(cluster.keys.begin(), cluster.keys.end(), found);
  const std::string whose = owner == cluster.keys.end() ? "a process that the cluster does not have"
                                                        : fmt::format("process {}", owner - cluster.keys.begin());
  throw InputError(
      key.string(), "",
      fmt::format("expected the key of process {} of {}, found that of {}; see --key", id, cluster.file, whose));
}

namespace {

// A guarded client takes steps that such a trace could not replay. Servers are guarded whatever their trace says.
bool is_client_of_unguarded_trace(const tcp::Cluster& cluster, const NodeOptions& options) {
  if (options.id < cluster.node_count || !options.trace) return false;
  const nlohmann::json header =
      experiment::header_of_trace(options.folder / fmt::format("node-{}.trace.jsonl", options.id));
  const nlohmann::json::json_pointer guard("/experiment/parameters/guard_folders");
  return header.is_object() && (!header.contains(guard) || header.at(guard) != true);
}

void tell_of_plans(const Experiment& experiment, const NodeOptions& options) {
  if (experiment.faults.crashes.empty() && experiment.faults.pauses.empty()) return;
  EventLog(options.log, options.id)
      .write(tcp::EventLevel::kWarning, "plan_ignored",
             {{"reason", "only parley up injects the crashes and pauses in /faults"},
              {"do", "kill, stop and start the process yourself, or give --disk-fault"}});
}

// If the name never resolves, opening the listener reports it.
void await_own_name(const std::string& host, const NodeOptions& options) {
  constexpr double kMaxSeconds = 60;
  constexpr double kWarnAfterSeconds = 2;
  const double limit = options.seconds > 0 ? std::min(options.seconds, kMaxSeconds) : kMaxSeconds;
  bool warned = false;
  tcp::await_name(host, [&](double seconds) {
    if (seconds >= limit || options.stop->load()) return false;
    if (seconds >= kWarnAfterSeconds && !std::exchange(warned, true))
      EventLog(options.log, options.id)
          .write(tcp::EventLevel::kWarning, "name_unresolved", {{"host", host}, {"retry_seconds", limit}});
    return true;
  });
}

}  // namespace

int run_node(const Command& command, const std::atomic<bool>& stop) {
  const NodeCommand& given = command.own<NodeCommand>();
  if (given.parent > 0) experiment::end_with_parent(given.parent);
  const ClusterCommand& asked = command.own<ClusterCommand>();
  const tcp::Cluster cluster = tcp::read_cluster(asked.cluster.string());
  if (given.id >= cluster.size())
    throw InputError("--id", "", fmt::format("expected a process of {}, below {}", cluster.file, cluster.size()));
  NodeOptions options;
  options.cluster = asked.cluster;
  options.id = given.id;
  options.key = given.key.empty() ? asked.cluster.parent_path() / "keys" / fmt::format("{}.key", given.id) : given.key;
  check_key(cluster, given.id, options.key);
  options.folder = command.out;
  options.json = command.json;
  options.seconds = asked.seconds;
  options.seed = command.seed.value_or(0);
  options.quiet = command.quiet;
  options.trace = !given.no_trace;
  options.status = given.status;
  options.reports_start = given.parent > 0;
  options.printed_outputs = given.printed_outputs;
  options.log = given.log;
  options.stop = &stop;
  options.trace_mib = given.trace_mib;
  for (const std::string& fault : given.disk_faults) options.disk_faults.push_back(cluster::parse_disk_fault(fault));
  if (!asked.metrics.empty()) options.metrics = tcp::parse_address(asked.metrics, "--metrics", "");
  return with_places_of_cluster(cluster, [&] {
    // A parent has made the folders itself, so it knows that they are new.
    const bool is_guarded = given.parent == 0 && !is_client_of_unguarded_trace(cluster, options);
    const Experiment experiment = is_guarded ? guarded_experiment_of(cluster) : experiment_of(cluster);
    shape_links(cluster, experiment, options);
    std::filesystem::create_directories(options.folder);
    verbs::find_protocol(experiment);
    for (std::uint32_t id = options.id + 1; id < cluster.group_end(options.id); ++id)
      check_key(cluster, id, files_of_node(options, id).key);
    if (given.parent == 0) tell_of_plans(experiment, options);
    if (options.id < cluster.node_count) await_own_name(cluster.addresses[options.id].host, options);
    return run_loaded_node(experiment, options);
  });
}

}  // namespace parley::deploy
