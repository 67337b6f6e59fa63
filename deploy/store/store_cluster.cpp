#include "deploy/store/store_cluster.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <boost/asio/post.hpp>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/cluster_experiment.hpp"
#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/cluster/judge.hpp"
#include "deploy/cluster/run_cluster.hpp"
#include "deploy/node/cluster_rules.hpp"
#include "deploy/node/link_shape.hpp"
#include "deploy/node/node_options.hpp"
#include "deploy/runtime/start_up.hpp"
#include "deploy/store/store_command.hpp"
#include "modules/loaded.hpp"
#include "modules/parameters_in_effect.hpp"
#include "net/store/gateway/fenced_session.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "verbs/command/experiment_of_command.hpp"

namespace parley::deploy {
namespace {

// Parameters by which clients wait to be asked, for an experiment whose own clients ask by themselves.
std::vector<std::string> store_settings(const nlohmann::json& document, const StoreCommand& command) {
  std::vector<std::string> settings;
  const auto parameters = document.find("parameters");
  const bool serves = parameters != document.end() && parameters->is_object() && parameters->contains("think_ticks");
  if (!serves)
    settings = {"parameters/operations=0", "parameters/calls=3", "parameters/think_ticks=1000",
                fmt::format("parameters/text_bytes={}", std::max(1024U, command.value_bytes))};
  if (command.sessions || !serves)
    settings.push_back(fmt::format("parameters/clients={}", command.sessions.value_or(8)));
  return settings;
}

}  // namespace

Experiment as_store(const Experiment& plain, const StoreCommand& command, const std::vector<std::string>& overrides) {
  if (!is_store(plain))
    throw InputError(plain.file.string(), "/protocol", "expected a replicated store, such as raft or pbft");
  if (const auto load = plain.place().find("load"); load && load->has("processes"))
    load->fail_at("processes", "expected none: a store takes its requests through sessions");
  std::vector<std::string> settings = store_settings(plain.document, command);
  settings.insert(settings.end(), overrides.begin(), overrides.end());
  return experiment::parse_experiment_text(plain.document.dump(), plain.file, settings);
}

// A traced session has files and a thread of its own.
StoreCommand with_enough_sessions(const Experiment& plain, StoreCommand command) {
  constexpr double kLeast = 8;
  constexpr double kMost = 10'000;
  if (command.sessions || command.rate <= kLeast || command.traces) return command;
  const Place parameters = plain.parameters();
  if (parameters.has("clients") &&
      (parameters.has("think_ticks") || std::ranges::count(plain.attack.pin, "clients") > 0))
    return command;  // the experiment is a store already, or --set has named them
  command.sessions = static_cast<std::uint32_t>(std::min(command.rate, kMost));
  return command;
}

double settling_seconds(const Experiment& store) {
  constexpr double kMost = 2;
  return std::min(modules::retry_seconds(store), kMost);
}

MemoryFolder::MemoryFolder() {
  const std::filesystem::path memory = "/dev/shm";
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(memory, error)) {
    std::error_code ignored;
    if (support::is_left_behind(entry.path())) std::filesystem::remove_all(entry.path(), ignored);
  }
  const std::filesystem::path own = memory / fmt::format("{}{}", support::kOwnedName, getpid());
  if (!std::filesystem::create_directory(own, error)) return;
  lock_.emplace(own, own.string() + " is in use");
  path_ = own;
}

MemoryFolder::~MemoryFolder() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

StoreCluster::StoreCluster(const Command& command, const std::atomic<bool>& stop, bool is_transient)
    : stop_(stop),
      is_gateway_(!command.own<GatewayCommand>().http.empty() || !command.own<GatewayCommand>().lines.empty()),
      traces_(command.own<StoreCommand>().traces),
      is_transient_(is_transient) {
  const ClusterCommand& given = command.own<ClusterCommand>();
  if (!given.cluster.empty() && !command.files.empty())
    throw InputError("command line", "--cluster", "expected an experiment or --cluster, not both");
  if (given.cluster.empty()) {
    start_cluster(command);
    open_sessions(command);
    return;
  }
  cluster_ = tcp::read_cluster(given.cluster.string());
  with_places_of_cluster(cluster_, [&] {
    use_cluster(command);
    open_sessions(command);
  });
}

void StoreCluster::use_cluster(const Command& command) {
  // Sessions need the parameters of the servers, and only those that are started by hand guard their folders.
  experiment_ = is_transient_ ? experiment_of(cluster_) : guarded_experiment_of(cluster_);
  seed_ = command.seed.value_or(0);
  folder_ = command.out;
  std::filesystem::create_directories(folder_);
  if (!verbs::find_protocol(*experiment_).has_sessions)
    throw InputError(cluster_.file, "/protocol", "expected a replicated store, such as raft or pbft");
}

void StoreCluster::start_cluster(const Command& command) {
  experiment_ = as_store(verbs::experiment_of(command), command.own<StoreCommand>(), command.settings);
  const ProtocolEntry& entry = verbs::find_protocol(*experiment_);
  folder_ = command.out / command.verb;
  const bool reopens = is_gateway_ && holds_store(folder_);
  if (reopens) {
    if (traces_)
      throw InputError(folder_.string(), "",
                       "it holds a store, but --traces checks a run from its beginning; choose another folder (--out)");
    nlohmann::json document = experiment_->document;  // since the last time, folders may have been lost or restored
    guard_folders(modules::loaded_module(entry.name), experiment_->n, experiment_->t, document["parameters"]);
    experiment_ = experiment::parse_experiment(std::move(document), experiment_->file);
  }
  entry.validate(*experiment_);
  verbs::refuse_missing_links(entry, *experiment_);
  seed_ = command.seed.value_or(experiment_->seed.value_or(1));
  LocalClusterOptions options;
  options.clients = false;
  options.trace = traces_;
  options.serves = true;
  options.reopens = reopens;
  if (is_gateway_) options.log_level = "warning";
  local_ = std::make_unique<LocalCluster>(*experiment_, entry.processes(*experiment_), folder_, seed_, options);
  cluster_ = tcp::read_cluster((folder_ / "cluster.json").string());
  // A session can do without its earlier log, and to wait for a disk would be charged to the servers.
  if (!traces_) memory_.emplace();
}

void StoreCluster::open_sessions(const Command& command) {
  const auto servers = static_cast<std::uint32_t>(cluster_.node_count);
  const auto size = static_cast<std::uint32_t>(cluster_.size());
  const StoreCommand& given = command.own<StoreCommand>();
  const std::uint32_t first = given.first.value_or(servers);
  const std::uint32_t count = given.sessions.value_or(size > first ? size - first : 0);
  if (first < servers || count == 0 || count > size - std::min(first, size))
    throw InputError(cluster_.file, "/clients",
                     fmt::format("expected clients from process {} on, {} of them; there are processes {} to {}", first,
                                 std::max(count, 1U), servers, size - 1));
  loss_.emplace(folder_);
  if (is_gateway_) {
    loss_->require_none();
    pool_.require_all();
  }
  // A closed loop states its own limit.
  if (is_gateway_ || given.rate > 0) pool_.admit_by(store::AdmissionLimit(modules::retry_seconds(*experiment_)));
  const auto shared_cluster = std::make_shared<const tcp::Cluster>(cluster_);
  for (std::uint32_t id = first; id < first + count; ++id) {
    NodeOptions options;
    options.cluster = cluster_.file;
    options.id = id;
    options.key = options.cluster.parent_path() / "keys" / fmt::format("{}.key", id);
    check_key(cluster_, id, options.key);
    if (transports_.empty() || id == transports_.back().end()) {
      // Two programs with one identity take its connections from each other, and neither is served.
      keys_.emplace_back(options.key, fmt::format("another gateway or load runs client {}: choose others with --id and "
                                                  "--sessions",
                                                  id));
      if (cluster_.groups.empty() && !cluster_.client_groups.empty())
        transports_.emplace_back(io_, cluster_, tcp::Identity::load(options.key.string()), id);
    }
    if (!transports_.empty()) options.shared_transport = &transports_.back();
    options.shared_cluster = shared_cluster;
    options.keeps_log = traces_ || !is_transient_;
    options.folder = memory_ && !memory_->path().empty() ? memory_->path() : folder_;
    options.seed = seed_ == 0 ? 0 : std::max<std::uint64_t>(1, Rng::stream(seed_, id).next());
    options.trace = traces_;
    shape_links(cluster_, *experiment_, options);
    pool_.add(store::fenced(
        [&](store::Session::Callbacks callbacks) {
          return open_loaded_session(io_, *experiment_, options, std::move(callbacks));
        },
        [this](const std::string& loss, bool is_opening) { return accepts_loss(loss, is_opening); }));
  }
}

// Other verbs serve nobody, so they go on. They keep the news for a gateway that shares their folder.
bool StoreCluster::accepts_loss(const std::string& loss, bool is_opening) {
  const bool is_accepted = is_opening && (!is_gateway_ || loss_->is_accepted());
  if (is_accepted && !std::exchange(has_warned_of_loss_, true)) support::complain("warning: " + loss);
  if (is_accepted && is_gateway_) return true;
  if (!std::exchange(has_met_loss_, true)) {
    if (is_gateway_) loss_->settle();  // the consent was for an earlier loss
    loss_->record(loss);
  }
  return is_accepted;
}

std::size_t StoreCluster::text_bytes() const {
  return cluster_.parameters.value("text_bytes", std::size_t{0});
}

void StoreCluster::run(double seconds, std::function<void()> on_end) {
  on_end_ = std::move(on_end);
  for (const std::string& setting : unsafe_overrides(cluster_))
    fmt::print(stderr, "parley: warning: unsafe override {}; acknowledged writes may be lost, or the store may stall\n",
               setting);
  const auto serve = [&] {
    begin_ = std::chrono::steady_clock::now();
    for (tcp::SharedTransport& transport : transports_) transport.start();
    pool_.start();
    watch(seconds);
    io_.run();
  };
  if (!local_) {
    serve();
    if (is_gateway_ && has_met_loss_) failure_ += loss_->advice();
    return;
  }
  finished_ = carry_out_run(*local_, *experiment_, stop_, {}, [&](LifeCycle& life) {
    serve();
    if (!traces_ || !failure_.empty()) return;
    life.settle(settling_seconds(*experiment_));
    watch_servers();
  });
  finished_->seconds = served_seconds_;
  finished_->failure = failure_;
  finished_->unfinished.clear();  // report_unreachable() names a server without a link
  finished_->has_load = finished_->has_generators = true;
}

void StoreCluster::end() {
  if (local_ && !ended_) served_seconds_ = local_->seconds();
  if (std::exchange(ended_, true)) return;
  timer_.cancel();
  opening_timer_.cancel();
  note_links();
  on_end_();
  stop_sessions(std::chrono::steady_clock::now());
}

// A session that is still opening would leave an unanswered request in the trace, and `answers` undecided.
void StoreCluster::stop_sessions(std::chrono::steady_clock::time_point since) {
  constexpr std::chrono::milliseconds kGrace{2000};
  const bool is_opening = traces_ && failure_.empty() && pool_.metrics().open < pool_.size();
  if (!is_opening || std::chrono::steady_clock::now() - since > 2 * kGrace)
    return pool_.stop(kGrace, [this, kGrace] { stop_transports(kGrace); });
  timer_.expires_after(std::chrono::milliseconds(20));
  timer_.async_wait([this, since](const boost::system::error_code&) { stop_sessions(since); });
}

void StoreCluster::stop_transports(std::chrono::milliseconds limit) {
  if (transports_.empty()) return io_.stop();
  const auto left = std::make_shared<std::size_t>(transports_.size());
  for (tcp::SharedTransport& transport : transports_)
    transport.stop(limit, [this, left] {
      if (--*left == 0) io_.stop();
    });
}

void StoreCluster::await_sessions(std::chrono::seconds patience, std::function<void(bool)> then) {
  opening_patience_ = patience;
  on_open_ = std::move(then);
  boost::asio::post(io_, [this] { watch_opening(0, std::chrono::steady_clock::now()); });
}

void StoreCluster::watch_opening(std::size_t open, std::chrono::steady_clock::time_point since) {
  const auto now = std::chrono::steady_clock::now();
  if (std::exchange(open, pool_.metrics().open) != pool_.metrics().open) since = now;
  if (open == pool_.size() || now > since + opening_patience_) return on_open_(open == pool_.size());
  opening_timer_.expires_after(std::chrono::milliseconds(5));
  opening_timer_.async_wait([this, open, since](const boost::system::error_code& error) {
    if (!error && !ended_) watch_opening(open, since);
  });
}

std::vector<tcp::TransportMetrics> StoreCluster::links() const {
  std::vector<tcp::TransportMetrics> all;
  const auto add = [&](tcp::TransportMetrics metrics) {
    metrics.peers.resize(metrics.node_count);
    all.push_back(metrics);  // a copy has no spare capacity
  };
  for (const tcp::SharedTransport& transport : transports_) add(transport.metrics());
  for (std::size_t index = 0; transports_.empty() && index < pool_.size(); ++index)
    add(pool_.session(index).metrics().transport);
  return all;
}

void StoreCluster::watch(double seconds) {
  constexpr std::chrono::milliseconds kPause{20};
  timer_.expires_after(kPause);
  timer_.async_wait([this, seconds](const boost::system::error_code& error) {
    if (error || ended_) return;
    if (local_) watch_servers();
    watch_answers();
    if (!local_) watch_identity();
    if (is_gateway_ && pool_.metrics().open == pool_.size()) loss_->settle();
    const std::chrono::duration<double> used = std::chrono::steady_clock::now() - begin_;
    if (stop_.load() || !failure_.empty() || (seconds > 0 && used.count() >= seconds)) return end();
    watch(seconds);
  });
}

void StoreCluster::watch_answers() {
  const store::PoolMetrics metrics = pool_.metrics();
  const bool silent = metrics.unanswered > 0;
  if (std::exchange(silent_, silent) == silent) return;
  if (!silent) return fmt::print(stderr, "parley: the cluster answers again\n");
  fmt::print(stderr,
             "parley: warning: requests time out, with {} of {} sessions open; check that {} servers run with {}, "
             "and all of them after a move or a restore\n",
             metrics.open, metrics.sessions, quorum_of(cluster_), cluster_.file);
}

// One session at a time, as there may be thousands. One that has met two clusters takes no answers meanwhile.
void StoreCluster::watch_identity() {
  watched_ = (watched_ + 1) % pool_.size();
  const tcp::NodeMetrics metrics = pool_.session(watched_).metrics();
  for (const Gauge& gauge : metrics.gauges)
    if (gauge.name == "strangers" && gauge.value > 0)
      failure_ = "the servers of " + cluster_.file +
                 " belong to two clusters: the cluster has lost folders and was founded anew, or a folder is another "
                 "cluster's; stop the wrong servers and start again (docs/operations/lost_folders.md)";
}

void StoreCluster::watch_servers() {
  local_->pump(std::chrono::milliseconds(0));
  const std::string ended = local_->take_failure();
  if (ended.empty()) return;
  if (local_->any_runs()) {
    fmt::print(stderr, "parley: {}; the others go on\n", ended);
  } else if (failure_.empty()) {
    failure_ = ended;
  }
}

void StoreCluster::note_links() {
  for (const tcp::TransportMetrics& links : this->links()) {
    for (ProcessId server{0}; server.value < links.node_count; ++server.value) {
      if (links.peers[server.value].connects > 0) reached_.insert(server);
      if (links.peers[server.value].up) linked_.insert(server);
    }
  }
}

void StoreCluster::report_unreachable(VerbResult& result) const {
  for (ProcessId server{0}; server.value < cluster_.node_count; ++server.value) {
    if (linked_.contains(server)) continue;
    result.details["unreachable_servers"].push_back(server.value);
    result.lines.push_back(fmt::format("note: server {} at {} was unreachable {}", server.value,
                                       tcp::to_text(cluster_.addresses[server.value]),
                                       reached_.contains(server) ? "at the end" : "during the whole run"));
  }
  for (PropertyVerdict& verdict : result.verdicts)
    if (verdict.property == "answers" && verdict.note.empty() && linked_.size() < cluster_.node_count)
      verdict.note = fmt::format("with only {} of {} servers reachable", linked_.size(), cluster_.node_count);
}

VerbResult StoreCluster::judge() const {
  if (!finished_) return {};
  std::optional<tcp::MergedTrace> merged;
  if (traces_) merged = local_->merged();
  return judge_run(*experiment_, verbs::find_protocol(*experiment_), *finished_, std::move(merged),
                   "store.trace.jsonl");
}

}  // namespace parley::deploy
