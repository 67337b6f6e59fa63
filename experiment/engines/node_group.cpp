#include "experiment/engines/node_group.hpp"

#include <fmt/format.h>
#include <optional>
#include <vector>

#include "experiment/cluster/link_shape.hpp"
#include "experiment/cluster/process_groups.hpp"
#include "net/tcp/shared_transport.hpp"

namespace parley::cli {

namespace {

void add_node_counters(const tcp::NodeMetrics& node, tcp::NodeMetrics& total) {
  using M = tcp::NodeMetrics;
  for (const auto counter :
       {&M::steps, &M::delivered, &M::sent, &M::outputs, &M::held_steps, &M::held_bytes, &M::bad_messages,
        &M::bad_signatures, &M::dropped_held, &M::undeliverable, &M::oversized_messages})
    total.*counter += node.*counter;
  using L = tcp::GroupCommitMetrics;
  for (const auto counter : {&L::entries, &L::bytes, &L::syncs, &L::full, &L::waiting})
    total.log.*counter += node.log.*counter;
  total.log.sync_time += node.log.sync_time;
  total.signatures.verified += node.signatures.verified;
  total.signatures.batches += node.signatures.batches;
  using S = tcp::ShaperMetrics;
  for (const auto counter : {&S::lost, &S::overflow, &S::held, &S::held_bytes})
    total.shaper.*counter += node.shaper.*counter;
  total.envelopes.encoded += node.envelopes.encoded;
  total.envelopes.decoded += node.envelopes.decoded;
  for (std::size_t at = 0; at < wire::kRejectCount; ++at)
    total.envelopes.rejected.at(at) += node.envelopes.rejected.at(at);
  for (std::size_t at = 0; at < total.delivered_by_type.size(); ++at)
    total.delivered_by_type[at].count += node.delivered_by_type.at(at).count;
  total.trace_failed = total.trace_failed || node.trace_failed;
}

}  // namespace

int run_node_group(const Experiment& experiment, const NodeOptions& options, const ProcessSet& correct,
                   std::uint32_t processes, const std::function<NodeControls(const NodeSetup&)>& make_node) {
  const tcp::Cluster cluster = tcp::read_cluster(options.cluster.string());
  NodeRun run(options);
  std::optional<tcp::SharedTransport> shared;
  if (cluster.has_groups()) {
    raise_open_file_limit();
    shared.emplace(run.io(), cluster, tcp::Identity::load(options.key.string()), options.id);
  }
  std::vector<NodeControls> nodes;
  for (NodeOptions own = options; own.id < cluster.group_end(options.id); ++own.id) {
    if (own.id != options.id) {
      own.key.replace_filename(fmt::format("{}.key", own.id));
      shape_links(cluster, experiment, own);
    }
    tcp::NodeOptions links = transport_options(experiment, correct, processes, own);
    links.uses_kernels = cluster.groups.empty() && own.id < cluster.node_count;
    if (shared) links.shared_transport = &*shared;
    nodes.push_back(make_node({run, run.operations(own.id - options.id), cluster, tcp::Identity::load(own.key.string()),
                               own.id, std::move(links)}));
  }
  if (shared) shared->start();
  for (const NodeControls& node : nodes) node.start();
  const auto metrics = [&] {
    tcp::NodeMetrics total = nodes.front().metrics();
    for (std::size_t at = 1; at < nodes.size(); ++at) add_node_counters(nodes[at].metrics(), total);
    if (shared) total.transport = shared->metrics();
    return total;
  };
  run.observe(cluster, metrics);
  std::size_t running = nodes.size();
  run.until_stopped([&](std::chrono::milliseconds limit, const std::function<void()>& done) {
    for (const NodeControls& node : nodes)
      node.stop(limit, [&running, &shared, limit, done] {
        if (--running == 0) shared ? shared->stop(limit, done) : done();
      });
  });
  return run.finish(metrics());
}

}  // namespace parley::cli
