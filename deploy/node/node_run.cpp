#include "deploy/node/node_run.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fmt/format.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <nlohmann/json.hpp>

#include "deploy/node/cluster_rules.hpp"
#include "deploy/node/tick_zero.hpp"
#include "experiment/result.hpp"
#include "net/cluster/shell_words.hpp"
#include "net/http/http_server.hpp"
#include "net/tcp/clock_watch.hpp"
#include "net/tcp/metrics_text.hpp"
#include "net/tcp/verifier.hpp"
#include "protocols/core/traits.hpp"
#include "support/environment.hpp"
#include "support/json_text.hpp"
#include "support/streams.hpp"
#include "support/thread_time.hpp"

namespace parley::deploy {

namespace {

constexpr std::chrono::milliseconds kPoll{20};
constexpr std::chrono::milliseconds kGrace{2000};

std::uint64_t sum(const tcp::RefusalCounts& counts) {
  std::uint64_t total = 0;
  for (const auto count : counts) total += count;
  return total;
}

nlohmann::json to_json(const tcp::NodeMetrics& metrics) {
  std::uint64_t bytes_in = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t reconnects = 0;
  for (const tcp::LinkMetrics& link : metrics.transport.peers) {
    bytes_in += link.bytes_in;
    bytes_out += link.bytes_out;
    reconnects += link.connects > 0 ? link.connects - 1 : 0;
  }
  return {{"steps", metrics.steps},
          {"delivered", metrics.delivered},
          {"sent", metrics.sent_copies},
          {"outputs", metrics.outputs},
          {"bad_messages", metrics.bad_messages},
          {"bad_signatures", metrics.bad_signatures},
          {"signatures", metrics.signatures.verified},
          {"signatures_off_loop", metrics.signatures.dispatched},
          {"signatures_on_cuda", metrics.signatures.on_device},
          {"signature_batches", metrics.signatures.batches},
          {"undeliverable", metrics.undeliverable},
          {"oversized_messages", metrics.oversized_messages},
          {"shaped_lost", metrics.shaper.lost + metrics.shaper.overflow},
          {"bytes_in", bytes_in},
          {"bytes_out", bytes_out},
          {"reconnects", reconnects},
          {"refused", sum(metrics.transport.refusals)}};
}

// The store's reserved keys begin with a byte that UTF-8 never has.
std::string printable(std::string text) {
  for (std::size_t at = 0; (at = text.find('\xff', at)) != std::string::npos;) text.replace(at, 1, "\\xff");
  return text;
}

// For whoever watches a cluster: numbers by name, those of the protocol under "state".
std::string status_line(const tcp::NodeMetrics& metrics, std::size_t operations, std::uint64_t requests) {
  std::uint64_t up = 0;
  for (const tcp::LinkMetrics& link : metrics.transport.peers) up += link.up ? 1 : 0;
  nlohmann::ordered_json state = nlohmann::ordered_json::object();
  for (const Gauge& gauge : metrics.gauges) state[std::string(gauge.name)] = gauge.value;
  const std::uint64_t rejected =
      metrics.bad_messages + metrics.bad_signatures + metrics.dropped_held + metrics.envelopes.rejected_total();
  nlohmann::ordered_json status{
      {"outputs", metrics.outputs}, {"delivered", metrics.delivered}, {"peers_up", up},
      {"rejected", rejected},       {"operations", operations},       {"state", std::move(state)}};
  const nlohmann::json totals = to_json(metrics);
  for (const char* name :
       {"bytes_in", "bytes_out", "signatures", "signatures_off_loop", "signatures_on_cuda", "signature_batches"})
    status[name] = totals.at(name).get<std::uint64_t>();
  if (requests > 0) status["requests"] = requests;
  status["syncs"] = metrics.log.syncs;
  status["sync_seconds"] = std::chrono::duration<double>(metrics.log.sync_time).count();
  status["signature_batch_max"] = metrics.signatures.largest_batch;
  status["loop_seconds"] = support::thread_cpu_seconds();
  status["verifier_seconds"] = tcp::Verifier::busy_seconds();
  status["cpu_seconds"] = static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
  status["clock"] = static_cast<double>(tcp::NodeCore::tick_now()) / 1e6;
  return status.dump();
}

}  // namespace

NodeFiles files_of_node(const NodeOptions& options, std::uint32_t id) {
  const auto own = [&](std::string_view ending) { return options.folder / fmt::format("node-{}.{}", id, ending); };
  return {id == options.id ? options.key : options.key.parent_path() / fmt::format("{}.key", id),
          options.folder / fmt::format("data-{}", id),
          {own("trace.jsonl"), own("result")},
          options.reports_start};
}

tcp::NodeOptions transport_options(const Experiment& experiment, const ProcessSet& correct, std::uint32_t processes,
                                   const NodeOptions& options) {
  tcp::NodeOptions node;
  node.data_folder = (options.folder / fmt::format("data-{}", options.id)).string();
  if (options.trace) node.trace_file = (options.folder / fmt::format("node-{}.trace.jsonl", options.id)).string();
  node.disk_faults = options.disk_faults;
  node.trace_detail = world::TraceDetail::kTerse;
  node.trace_bytes = options.trace_mib << 20;
  node.experiment = experiment.document;
  node.seed = options.seed;
  node.shape = options.shape;
  node.shared_cluster = options.shared_cluster;
  node.shared_transport = options.shared_transport;
  node.dates_crashes = options.reports_start;
  node.limits_steps = options.reports_start;
  node.keeps_log = options.keeps_log;
  for (std::uint32_t id = 0; id < processes && correct.size() < processes; ++id)
    if (!correct.contains(ProcessId{id})) node.faulty.push_back(id);
  return node;
}

NodeRun::NodeRun(const NodeOptions& options)
    : options_(options),
      io_(std::make_unique<boost::asio::io_context>()),
      next_poll_(*io_, [this] { poll(); }),
      keeps_digests_(variable_or(kServesVariable).empty()),
      log_(options.log, options.id) {}

NodeRun::~NodeRun() = default;

void NodeRun::count_output(ProcessId who, problems::OperationRule rule, std::optional<problems::OperationMark> mark) {
  if (rule == problems::OperationRule::kNone) ++operations_;
  if (!mark) return;
  const auto now = std::chrono::steady_clock::now();
  if (!tick_zero_) tick_zero_ = std::min(now, read_tick_zero(options_.cluster).value_or(begin_));
  const auto micros = static_cast<std::uint64_t>((now - *tick_zero_) / std::chrono::microseconds(1));
  if (clock_.note(who, *mark, micros)) ++operations_;
  if (tally_) tally_->add({micros, who, *mark});
}

// Half of a hash keeps the tally small. A fork at a single index then goes unseen once in four billion.
void NodeRun::count_applied(ProcessId who, const problems::Applied& entry) {
  if (tally_ && keeps_digests_) tally_->add_applied(who, entry.index, static_cast<std::uint32_t>(hash64(entry)));
}

void NodeRun::count_request(const TimedRequest& ended, bool is_repeated) {
  if (!is_repeated) ++requests_;
  if (tally_) tally_->add(ended);
}

void NodeRun::end_at(const world::FailedStep& failed) {
  if (tally_) {
    tally_->add(std::exchange(acts_, {}));
    tally_->add(failed);
    // Asking for the metrics would read the state.
    tally_->write(to_json(watch_ ? watch_->seen() : tcp::NodeMetrics()));
  }
  fmt::print(stderr, "parley: the handler {}\n", failed.what);
  std::fflush(stdout);
  std::_Exit(experiment::kExitViolated);
}

void NodeRun::report_output(const std::string& text) {
  log_.write_output(text);
  const auto matches = [&](const std::string& start) { return text.starts_with(start); };
  if (options_.quiet && std::ranges::none_of(options_.printed_outputs, matches)) return;
  support::say("output {}\n", printable(text));  // poll() flushes: a system call for each would be felt
}

void NodeRun::print_if_awaited(std::size_t kind, const std::string& text) {
  report_output(text);
  const std::string name = text.substr(0, text.find('{'));
  const auto may_match = [&](const std::string& start) { return name.starts_with(start) || start.starts_with(name); };
  if (name != text && std::ranges::none_of(options_.printed_outputs, may_match)) unprinted_.insert(kind);
}

void NodeRun::observe(const tcp::Cluster& cluster, std::function<tcp::NodeMetrics()> metrics) {
  metrics_ = std::move(metrics);
  if (options_.reports_start) tally_.emplace(options_.folder, options_.id);
  serve_metrics(cluster);
  watch_.emplace(
      cluster, options_.id, unsafe_overrides(cluster),
      cluster::shell_line({"parley", "member", "found", std::to_string(options_.id), "--cluster",
                           absolute(options_.cluster).string(), "--out", absolute(options_.folder).string()}));
  for (const tcp::NodeEvent& event : watch_->opened(metrics_().opening)) log_.write(event);
}

void NodeRun::look() {
  const auto now = std::chrono::steady_clock::now();
  if (!metrics_ || now < next_look_) return;
  next_look_ = now + NodeWatch::kPause;
  for (const tcp::NodeEvent& event : watch_->look(metrics_())) log_.write(event);
  if (options_.status) {
    support::say("status {}\n", status_line(watch_->seen(), operations_, requests_));
    support::flush_output();
  }
}

// For the launcher: "started" once the first step is made and durable, and "connected" once all servers have a link,
// or have had the time to dial again.
void NodeRun::report_start() {
  const tcp::NodeMetrics metrics = metrics_();
  const auto now = std::chrono::steady_clock::now();
  if (!started_) {
    // A client syncs only what a message waits for.
    const bool awaits_disk = options_.id < metrics.transport.node_count && metrics.log.waiting > 0 &&
                             metrics.log.syncs == 0 && metrics.log.full == 0;
    if (metrics.steps == 0 || awaits_disk) return;
    started_ = now;
    support::say("started\n");
  }
  bool lacks_link = false;
  for (std::size_t peer = 0; peer < metrics.transport.node_count; ++peer)
    lacks_link |= peer != options_.id && !metrics.transport.peers[peer].up;
  const tcp::TransportConfig links;
  is_connected_ = !lacks_link || now > *started_ + links.backoff_most + links.connect_deadline;
  if (is_connected_) support::say("connected\n");
}

// Whoever asks for the metrics has a look at the clocks taken as well.
void NodeRun::serve_metrics(const tcp::Cluster& cluster) {
  const auto clocks = std::make_shared<tcp::ClockWatch>();
  metrics_ = [this, clocks, metrics = std::move(metrics_)] {
    if (const auto jump = clocks->look())
      log_.write(tcp::EventLevel::kWarning, "clock_jump", {{"seconds", std::chrono::duration<double>(*jump).count()}});
    return metrics();
  };
  if (options_.metrics.host.empty()) return;
  const tcp::MetricsLabels labels{cluster.id, cluster.protocol, options_.id};
  const std::string overrides = tcp::overrides_to_prometheus(unsafe_overrides(cluster).size(), labels);
  const bool names_voters = protocol_traits(cluster.protocol).names_voters && options_.id < cluster.node_count;
  const std::size_t quorum = names_voters ? cluster.node_count / 2 + 1 : quorum_of(cluster);
  const tcp::StakeQuorum stake = stake_quorum_of(cluster);
  const auto respond = [=, this](const tcp::HttpRequest& request) -> tcp::HttpAnswer {
    if (request.path == "/metrics") {
      const tcp::ClockMetrics times{std::chrono::steady_clock::now() - begin_, clocks->jumps()};
      return {.type = "text/plain; version=0.0.4", .body = tcp::to_prometheus(metrics_(), labels, times) + overrides};
    }
    if (request.path == "/readyz") {
      const tcp::Readiness readiness = tcp::readiness_of(metrics_(), options_.id, quorum, stake);
      return {.status = readiness.ready ? 200U : 503U, .type = "application/json", .body = readiness.json};
    }
    if (request.path != "/healthz") return {.status = 404, .body = "there are /metrics, /healthz and /readyz\n"};
    const tcp::NodeMetrics now = metrics_();
    return {.status = tcp::is_healthy(now) ? 200U : 503U,
            .type = "application/json",
            .body = tcp::to_health(now, options_.id)};
  };
  http_ = std::make_unique<tcp::HttpServer>(*io_, options_.metrics, respond);
}

void NodeRun::fail(const std::string& why) {
  failure_ = why;
}

void NodeRun::until_stopped(const Stop& stop) {
  stop_ = stop;
  next_poll_.set(std::chrono::steady_clock::now() + kPoll);
  io_->run();
}

void NodeRun::poll() {
  if (options_.reports_start && metrics_ && !is_connected_) report_start();
  if (tally_) tally_->add(std::exchange(acts_, {}));
  if (tally_) tally_->write(to_json(metrics_()));  // before an output can trigger a kill
  std::fflush(stdout);
  look();
  const std::chrono::duration<double> used = std::chrono::steady_clock::now() - begin_;
  const bool over =
      options_.stop->load() || !failure_.empty() || (options_.seconds > 0 && used.count() >= options_.seconds);
  if (!over) return next_poll_.set(std::chrono::steady_clock::now() + kPoll);
  if (options_.status && metrics_) support::say("status {}\n", status_line(metrics_(), operations_, requests_));
  log_.write(tcp::EventLevel::kInfo, "stopping", nlohmann::ordered_json::object());
  if (http_) http_->stop();
  stop_(kGrace, [this] { io_->stop(); });
}

int NodeRun::finish(const tcp::NodeMetrics& metrics) {
  if (tally_) tally_->add(std::exchange(acts_, {}));
  if (tally_) tally_->write(to_json(metrics));
  std::vector<std::uint64_t> latencies;
  for (const auto& [latency, times] : clock_.latencies()) latencies.insert(latencies.end(), times, latency);
  nlohmann::json result{{"id", options_.id}, {"metrics", to_json(metrics)}, {"latencies_us", latencies}};
  if (!failure_.empty()) result["failure"] = failure_;
  experiment::write_text(options_.folder / fmt::format("node-{}.result", options_.id),
                         support::write_json(result) + "\n");
  VerbResult summary;
  summary.verb = "node";
  summary.file = options_.cluster.string();
  summary.seed = options_.seed;
  summary.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin_).count();
  for (const auto& [name, value] : result["metrics"].items()) summary.metrics[name] = value.get<double>();
  experiment::store(summary, options_.folder, options_.json);
  if (failure_.empty()) return experiment::kExitHolds;
  fmt::print(stderr, "parley: node {}: {}\n", options_.id, failure_);
  return experiment::kExitUnusable;
}

}  // namespace parley::deploy
