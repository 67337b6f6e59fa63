#include "deploy/node/node_group.hpp"

#include <fmt/format.h>
#include <optional>
#include <vector>

#include "deploy/node/cluster_rules.hpp"
#include "deploy/node/link_shape.hpp"
#include "deploy/node/parting.hpp"
#include "deploy/node/process_groups.hpp"
#include "deploy/node/tick_zero.hpp"
#include "experiment/result.hpp"
#include "net/tcp/catch_up.hpp"
#include "net/tcp/file.hpp"
#include "net/tcp/shared_transport.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"

namespace parley::deploy {

namespace {

void add_node_counters(const tcp::NodeMetrics& node, tcp::NodeMetrics& total) {
  using M = tcp::NodeMetrics;
  for (const auto counter :
       {&M::steps, &M::delivered, &M::sent, &M::outputs, &M::held_steps, &M::held_bytes, &M::bad_messages,
        &M::bad_signatures, &M::dropped_held, &M::undeliverable, &M::oversized_messages, &M::sent_copies})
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

// None where nobody can ask for readiness. REQUIRES: the log is open, and the node has made no step.
std::optional<tcp::CatchUp> begin_catch_up(const tcp::Cluster& cluster, const NodeOptions& options,
                                           const NodeControls& node) {
  if (options.metrics.host.empty() || options.id >= cluster.node_count) return std::nullopt;
  tcp::StakeQuorum quorum = stake_quorum_of(cluster);
  if (quorum.weights.empty()) quorum = {std::vector<std::uint64_t>(cluster.node_count, 1), quorum_of(cluster)};
  const std::filesystem::path mark = options.folder / fmt::format("data-{}", options.id) / "catching-up";
  if (const tcp::LogOpening log = node.metrics().opening; log.is_empty || log.is_copy) {
    experiment::write_text(mark, "");
    if (!tcp::sync_parent(mark.string())) throw EnvironmentError("cannot sync " + mark.string());
  }
  return tcp::CatchUp(options.id, std::move(quorum), mark, node.send_notice);
}

// Tells the launcher when the nodes have their links, and lets them make their first steps at its tick 0.
class StartGate {
 public:
  StartGate(NodeRun& run, const NodeOptions& options, const std::vector<NodeControls>& nodes)
      : options_(options), nodes_(nodes), alarm_(run.io(), [this] { look(); }) {
    if (is_used()) alarm_.set(tcp::Clock::now());
  }

  bool is_used() const { return delay_.count() >= 0; }

 private:
  void look() {
    if (!is_linked_ && nodes_.front().has_all_links()) {
      is_linked_ = true;
      support::say("linked\n");
      support::flush_output();
    }
    if (!tick_zero_) {
      tick_zero_ = read_tick_zero(options_.cluster);
      return alarm_.set(tick_zero_ ? *tick_zero_ + delay_ : tcp::Clock::now() + kTickZeroPoll);
    }
    for (const NodeControls& node : nodes_) node.begin();
  }

  const NodeOptions& options_;
  const std::vector<NodeControls>& nodes_;
  std::chrono::milliseconds delay_{std::stoll(variable_or(kFirstStepVariable, "-1"))};
  tcp::Alarm alarm_;
  bool is_linked_ = false;
  std::optional<tcp::TimePoint> tick_zero_;
};

void run_until_stopped(NodeRun& run, const NodeOptions& options, const std::vector<NodeControls>& nodes,
                       tcp::SharedTransport* shared) {
  std::size_t running = nodes.size();
  const auto stop_all = [&](std::chrono::milliseconds limit, const std::function<void()>& done) {
    for (const NodeControls& node : nodes)
      node.stop(limit, [&running, shared, limit, done] {
        if (--running == 0) shared != nullptr ? shared->stop(limit, done) : done();
      });
  };
  Parting parting(run.io(), nodes.front());
  run.until_stopped([&](std::chrono::milliseconds limit, const std::function<void()>& done) {
    const bool others_go_on = options.stop->load() && !exists(options.cluster.parent_path() / kEndingFile);
    if (!others_go_on || nodes.size() > 1) return stop_all(limit, done);
    parting.begin([&stop_all, limit, done] { stop_all(limit, done); });
  });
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
  StartGate gate(run, options, nodes);
  std::optional<tcp::CatchUp> catch_up;
  for (NodeOptions own = options; own.id < cluster.group_end(options.id); ++own.id) {
    if (own.id != options.id) {
      own.key.replace_filename(fmt::format("{}.key", own.id));
      shape_links(cluster, experiment, own);
    }
    tcp::NodeOptions links = transport_options(experiment, correct, processes, own);
    links.uses_kernels = cluster.groups.empty() && own.id < cluster.node_count;
    links.awaits_boot = gate.is_used();
    if (shared) links.shared_transport = &*shared;
    const auto on_notice = [&, at = nodes.size()](tcp::PeerIndex from, ByteView notice) {
      if (catch_up) catch_up->take_answer(from, notice);
      const Bytes answer = tcp::answer_about_log(notice, nodes[at].metrics().gauges);
      if (!answer.empty()) nodes[at].send_notice(from, answer);
    };
    nodes.push_back(
        make_node({run, cluster, tcp::Identity::load(own.key.string()), own.id, std::move(links), on_notice}));
  }
  catch_up = begin_catch_up(cluster, options, nodes.front());
  if (shared) shared->start();
  for (const NodeControls& node : nodes) node.start();
  const auto metrics = [&] {
    tcp::NodeMetrics total = nodes.front().metrics();
    for (std::size_t at = 1; at < nodes.size(); ++at) add_node_counters(nodes[at].metrics(), total);
    if (shared) total.transport = shared->metrics();
    if (catch_up && !catch_up->is_done()) total.gauges.push_back({"catching_up", 1});
    return total;
  };
  tcp::Alarm next_look(run.io(), [&] {
    constexpr std::chrono::milliseconds kPause{20};
    if (const tcp::NodeMetrics now = metrics(); now.steps > 0) catch_up->advance(now, tcp::Clock::now());
    if (!catch_up->is_done()) next_look.set(tcp::Clock::now() + kPause);
  });
  if (catch_up) next_look.set(tcp::Clock::now());
  run.observe(cluster, metrics);
  run_until_stopped(run, options, nodes, shared ? &*shared : nullptr);
  return run.finish(metrics());
}

}  // namespace parley::deploy
