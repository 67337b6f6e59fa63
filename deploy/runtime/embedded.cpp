#include "deploy/runtime/embedded.hpp"

#include <cstdio>
#include <deque>

#include <boost/asio/error.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "deploy/runtime/embedded_strand.hpp"
#include "deploy/runtime/start_up.hpp"
#include "experiment/readers/parameters.hpp"
#include "net/cluster/shell_words.hpp"
#include "net/tcp/node.hpp"
#include "support/place.hpp"

namespace parley::runtime::detail {
namespace {

std::uint64_t embedded_t(const tcp::Cluster& cluster) {
  const nlohmann::json t = cluster.parameters.value("t", nlohmann::json(0));
  return support::Place(t, cluster.file, "/parameters/t").whole(0, UINT32_MAX);
}

// As a trace names it.
nlohmann::json embedded_experiment(const modules::ProtocolModule& protocol, const tcp::Cluster& cluster) {
  nlohmann::json document{{"protocol", cluster.protocol}, {"n", cluster.node_count}};
  document["t"] = embedded_t(cluster);
  document["parameters"] = cluster.parameters;
  document["parameters"].erase("t");
  deploy::guard_folders(protocol, document["n"], document["t"], document["parameters"]);
  if (cluster.beyond_resilience) document["beyond_resilience"] = true;
  document["deploy"] = {{"tick_ms", cluster.tick.count()}, {"embedded", true}};
  return document;
}

ErasedConfig embedded_config(const modules::ProtocolModule& protocol, const tcp::Cluster& cluster) {
  const std::string name(protocol.table->facts.name);
  if (cluster.protocol != name) throw InputError(cluster.file, "/protocol", "expected " + name);
  for (const auto& [member, is_given] :
       {std::pair{"/topology", !cluster.topology.is_null()}, std::pair{"/faults", !cluster.faults.is_null()},
        std::pair{"/network", !cluster.network.is_null()}, std::pair{"/groups", cluster.has_groups()}})
    if (is_given) throw InputError(cluster.file, member, "only `parley node` supports this member");
  const nlohmann::json document = embedded_experiment(protocol, cluster);
  const auto read = [&](const experiment::ParameterType& type, void* config) {
    experiment::parameters_detail::read_object({document["parameters"], cluster.file, "/parameters"}, type, config,
                                               true);
  };
  ErasedConfig config = protocol.configure({document["n"], document["t"], Topology(), read});
  if (const auto problem = Erased::validate(config);
      problem && !(problem->beyond_resilience && cluster.beyond_resilience))
    throw InputError(cluster.file, problem->parameter == "n" ? "/nodes" : "/parameters/" + problem->parameter,
                     problem->expectation);
  return config;
}

// Stops a user's transport also when the node ends abruptly, since its pending operations would keep the executor busy.
class AlwaysStopped : public Transport {
 public:
  explicit AlwaysStopped(std::shared_ptr<Transport> inner) : inner_(std::move(inner)) {}
  ~AlwaysStopped() override {
    try {
      if (is_running_) inner_->stop(std::chrono::milliseconds(0), [] {});
    } catch (...) {  // NOLINT(bugprone-empty-catch): the node is ending for another reason, which is the one reported
    }
  }
  AlwaysStopped(const AlwaysStopped&) = delete;
  AlwaysStopped& operator=(const AlwaysStopped&) = delete;

  void start(ProcessId self, Inbox inbox) override {
    inner_->start(self, std::move(inbox));
    is_running_ = true;
  }
  void stop(std::chrono::milliseconds limit, const std::function<void()>& done) override {
    is_running_ = false;
    inner_->stop(limit, done);
  }
  SendResult send(ProcessId to, std::span<const std::byte> frame) override { return inner_->send(to, frame); }
  bool is_up(ProcessId peer) const override { return inner_->is_up(peer); }
  void penalise(ProcessId peer, std::size_t bytes) override { inner_->penalise(peer, bytes); }

 private:
  std::shared_ptr<Transport> inner_;
  bool is_running_ = false;
};

}  // namespace

// All but open(), post() and destroy() runs on the strand.
class EmbeddedNode::Core : public std::enable_shared_from_this<Core> {
 public:
  using Waiter = std::shared_ptr<Operation>;

  Core(const boost::asio::any_io_executor& executor, NodeOptions options)
      : turn_(std::make_shared<LockedStrand::Turn>(executor)),
        strand_(LockedStrand(turn_)),
        work_(executor),
        options_(std::move(options)) {}

  // Another thread may run the strand as soon as the node has started.
  void open(const modules::ProtocolModule& protocol) {
    if (options_.cluster.empty() || options_.key.empty())
      throw InputError("NodeOptions", "", "expected the files `cluster` and `key`");
    if (options_.storage && !options_.folder.empty())
      throw InputError("NodeOptions", "", "expected `folder` or `storage`, not both");
    // A step that was left halfway has damaged the state, and the user's other threads would go on with it.
    turn_->on_exception = [weak = weak_from_this()] {
      if (const auto core = weak.lock()) core->end(make_error_code(boost::system::errc::state_not_recoverable));
    };
    const tcp::Cluster cluster = tcp::read_cluster(options_.cluster);
    const tcp::Identity identity = tcp::Identity::load(options_.key);
    self = {cluster.index_of(identity.public_key())};
    ErasedConfig config = embedded_config(protocol, cluster);
    tcp::NodeOptions own;
    own.data_folder = options_.folder;
    if (options_.transport) own.transport = std::make_shared<AlwaysStopped>(std::move(options_.transport));
    own.storage = std::move(options_.storage);
    own.trace_file = options_.trace;
    own.trace_detail = world::TraceDetail::kTerse;
    own.experiment = embedded_experiment(protocol, cluster);
    own.traces_stop = true;
    own.tunes_allocator = false;
    tcp::Node<Erased>::Callbacks callbacks;
    callbacks.on_output = [this](const Erased::Output& output) { on_output(output); };
    callbacks.on_room = [this] { serve_soon(); };
    callbacks.on_failure = [this](const std::string&) {
      post([](Core& core) { core.end(make_error_code(boost::system::errc::io_error)); });
    };
    const auto start =
        std::make_shared<deploy::StartUp>(cluster, self.value, protocol.table->facts, own.experiment,
                                          deploy::NodeFiles{options_.key, options_.folder, {options_.trace}});
    deploy::StartUp::attach(start, callbacks, [](const Erased::Timer& timer) { return to_text(timer); });
    const std::string confirmation = deploy::confirmation_in(options_.folder);
    watch_.emplace(cluster, self.value, deploy::unsafe_settings(cluster, &config),
                   confirmation.empty() ? "" : cluster::shell_line({"touch", std::filesystem::absolute(confirmation)}));
    node_.emplace(tcp::EventLoop(strand_), std::move(config), cluster, identity, self.value, std::move(own),
                  std::move(callbacks));
    node_->listen();
    post([warning = start->warning()](Core& core) { core.begin(warning); });
  }

  // At once, so that a new node finds the folder, the port and the storage free, and all that this one has written.
  void destroy() {
    const auto abort = [](Core& core) {
      core.end(boost::asio::error::operation_aborted);
      core.outputs_.clear();
    };
    const std::lock_guard lock(turn_->mutex);
    turn_->depth == 0 ? abort(*this) : post(abort);  // the latter if the node's own transport or storage destroys it
  }

  template <class Work>
  void post(Work work) {
    boost::asio::post(strand_, [core = shared_from_this(), work = std::move(work)]() mutable { work(*core); });
  }

  void submit(Erased::Message request, Waiter waiter) {
    if (!node_ || is_stopping_) return waiter->complete(refusal(), nullptr);
    requests_.emplace_back(std::move(request), std::move(waiter));
    serve();
  }

  void receive(Waiter waiter) {
    if (outputs_.empty() && !node_) return waiter->complete(ending_, nullptr);
    if (outputs_.empty()) return readers_.push_back(std::move(waiter));
    waiter->complete({}, outputs_.front().data());
    outputs_.pop_front();
    if (node_ && outputs_.size() + 1 == capacity()) node_->pause_input(false);
  }

  void count(const Waiter& waiter) {
    if (node_) {
      const tcp::NodeMetrics now = node_->metrics();
      counters_ = {now.steps, now.delivered, now.bad_messages + now.envelopes.rejected_total(), now.bad_signatures,
                   now.dropped_held + now.undeliverable};
    }
    NodeCounters copy = counters_;
    if (waiter) waiter->complete({}, &copy);
  }

  void cancel(const Waiter& waiter) {
    const auto is_it = [&](const auto& request) { return request.second == waiter; };
    if (std::erase(readers_, waiter) + std::erase_if(requests_, is_it) > 0)
      waiter->complete(boost::asio::error::operation_aborted, nullptr);
  }

  void stop(Waiter waiter) {
    if (!node_) return waiter->complete(failure(), nullptr);
    stoppers_.push_back(std::move(waiter));
    if (std::exchange(is_stopping_, true)) return;
    abort_requests(boost::asio::error::operation_aborted);
    node_->stop(options_.stop_limit, [weak = weak_from_this()] {
      if (const auto core = weak.lock()) core->post([](Core& stopped) { stopped.end_stop(); });
    });
  }

  void end_stop() {
    if (node_ && node_->metrics().held_steps > 0) return end(boost::asio::error::timed_out);
    end(boost::asio::error::eof);
  }

  // Closes the log and the sockets. Outputs that are queued can still be read.
  void end(boost::system::error_code why) {
    if (!node_) return;
    count(nullptr);
    next_look_.reset();
    node_.reset();
    work_.reset();
    ending_ = why;
    abort_requests(why);
    for (const Waiter& reader : std::exchange(readers_, {})) reader->complete(why, nullptr);
    for (const Waiter& stopper : std::exchange(stoppers_, {})) stopper->complete(failure(), nullptr);
  }

  ProcessId self;

 private:
  void begin(const std::string& warning) {
    if (!node_) return;
    if (!warning.empty()) tell({tcp::EventLevel::kWarning, "read_only_keys", {{"do", warning}}});
    for (const tcp::NodeEvent& event : watch_->opened(node_->metrics().opening)) tell(event);
    node_->start();
    next_look_.emplace(tcp::EventLoop(strand_), [this] { look(); });
    look();
  }

  void look() {
    next_look_->set(tcp::Clock::now() + deploy::NodeWatch::kPause);
    for (const tcp::NodeEvent& event : watch_->look(node_->metrics())) tell(event);
  }

  void tell(const tcp::NodeEvent& told) const {
    const Event event{static_cast<Event::Level>(told.level), told.name,
                      tcp::event_text(self.value, told.name, told.fields)};
    if (options_.on_event) return options_.on_event(event);
    if (event.level == Event::Level::kInfo) return;
    const std::string level = event.level == Event::Level::kError ? "error" : "warning";
    std::fputs(("parley: " + level + " " + event.text + "\n").c_str(), stderr);
  }

  std::size_t capacity() const { return std::max<std::size_t>(options_.max_outputs, 1); }
  boost::system::error_code failure() const {
    return ending_ == boost::asio::error::eof ? boost::system::error_code() : ending_;
  }
  boost::system::error_code refusal() const { return failure() ? failure() : boost::asio::error::shut_down; }

  void abort_requests(boost::system::error_code why) {
    for (const auto& [request, waiter] : std::exchange(requests_, {})) waiter->complete(why, nullptr);
  }

  void on_output(Erased::Output output) {
    if (!readers_.empty()) {
      readers_.front()->complete({}, output.data());
      return readers_.pop_front();
    }
    outputs_.push_back(std::move(output));
    if (outputs_.size() == capacity()) node_->pause_input(true);
  }

  void serve_soon() {
    if (requests_.empty() || std::exchange(will_serve_, true)) return;
    post([](Core& core) {
      core.will_serve_ = false;
      core.serve();
    });
  }

  void serve() {
    while (!requests_.empty() && node_->takes_request()) {
      // It stays in the queue meanwhile, so that it is answered even if the handler throws.
      const bool is_taken = node_->submit(std::move(requests_.front().first));
      const Waiter waiter = std::move(requests_.front().second);
      requests_.pop_front();
      waiter->complete(is_taken ? boost::system::error_code() : make_error_code(boost::system::errc::bad_message),
                       nullptr);
    }
  }

  std::shared_ptr<LockedStrand::Turn> turn_;
  boost::asio::any_io_executor strand_;
  boost::asio::executor_work_guard<boost::asio::any_io_executor> work_;  // frames may come from other threads
  NodeOptions options_;
  std::deque<std::pair<Erased::Message, Waiter>> requests_;
  std::deque<Erased::Output> outputs_;
  std::deque<Waiter> readers_;
  std::vector<Waiter> stoppers_;
  NodeCounters counters_;
  boost::system::error_code ending_;
  bool is_stopping_ = false;
  bool will_serve_ = false;
  std::optional<deploy::NodeWatch> watch_;
  std::optional<tcp::Alarm> next_look_;
  std::optional<tcp::Node<Erased>> node_;  // none once it has ended
};

template <int kBoostVersion>
void ParleyWasBuiltWithAnotherBoostThan<kBoostVersion>::check() {}
template struct ParleyWasBuiltWithAnotherBoostThan<BOOST_VERSION>;

EmbeddedNode::EmbeddedNode(const boost::asio::any_io_executor& executor, const modules::ProtocolModule& protocol,
                           NodeOptions options)
    : core_(std::make_shared<Core>(executor, std::move(options))) {
  core_->open(protocol);
}

EmbeddedNode::~EmbeddedNode() {
  core_->destroy();
}

ProcessId EmbeddedNode::self() const {
  return core_->self;
}

void EmbeddedNode::submit(Erased::Message request, std::shared_ptr<Operation> operation) const {
  core_->post([request = std::move(request), operation = std::move(operation)](Core& core) mutable {
    core.submit(std::move(request), std::move(operation));
  });
}

void EmbeddedNode::receive(std::shared_ptr<Operation> operation) const {
  core_->post([operation = std::move(operation)](Core& core) { core.receive(operation); });
}

void EmbeddedNode::count(std::shared_ptr<Operation> operation) const {
  core_->post([operation = std::move(operation)](Core& core) { core.count(operation); });
}

void EmbeddedNode::stop(std::shared_ptr<Operation> operation) const {
  core_->post([operation = std::move(operation)](Core& core) { core.stop(operation); });
}

std::function<void()> EmbeddedNode::canceller(const std::shared_ptr<Operation>& operation) const {
  return [weak_core = std::weak_ptr(core_), weak_operation = std::weak_ptr(operation)] {
    if (const auto core = weak_core.lock())
      core->post([weak_operation](Core& on_strand) {
        if (const auto waiting = weak_operation.lock()) on_strand.cancel(waiting);
      });
  };
}

}  // namespace parley::runtime::detail
