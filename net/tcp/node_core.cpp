#include "net/tcp/node_core.hpp"

#include <algorithm>
#include <malloc.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "net/tcp/coin_keys.hpp"
#include "net/tcp/group_commit.hpp"
#include "net/tcp/node_transports.hpp"
#include "net/tcp/pages/page_transfer.hpp"
#include "net/tcp/shaper.hpp"
#include "net/tcp/shared_transport.hpp"
#include "net/tcp/signature_checker.hpp"
#include "net/tcp/stored_types.hpp"
#include "net/tcp/transport.hpp"
#include "net/tcp/verifier.hpp"
#include "support/check.hpp"
#include "support/error.hpp"

namespace parley::tcp {

namespace {

constexpr std::size_t kWaitingOverhead = 64;  // bytes that it takes to keep a frame, be it empty
constexpr std::size_t kPortionBytes = std::size_t{256} << 10;
// The first byte of a notice: neither a codec's version nor a PageTag.
constexpr std::byte kNoticeTag{0x80};

TransportConfig transport_config(const Cluster& cluster, PeerIndex own, const NodeOptions& options) {
  TransportConfig config = cluster.transport_config(own);
  if (!options.listen.host.empty()) config.listen = options.listen;
  return config;
}

// What all processes accept follows from the file they share, so that what one sends every other can read.
NodeOptions with_limits_of(const Cluster& cluster, NodeOptions options) {
  options.limits.max_bytes = cluster.limits.max_frame - wire::kEnvelopeOverhead;
  // Enough for a store of that size whose keys take 16 bytes with their values.
  options.limits.max_elements = std::max(options.limits.max_elements, cluster.limits.max_frame / 16);
  options.limits.max_memory = std::max(options.limits.max_memory, cluster.limits.max_frame * 4);
  return options;
}

std::shared_ptr<const std::vector<VerifyKey>> keys_of(const Cluster& cluster, const NodeOptions& options) {
  if (options.shared_cluster) return {options.shared_cluster, &options.shared_cluster->keys};
  return std::make_shared<std::vector<VerifyKey>>(cluster.keys);
}

}  // namespace

NodeCore::NodeCore(const EventLoop& io, const Cluster& cluster, const Identity& identity, PeerIndex own,
                   std::string_view protocol, NodeOptions options, NodeCallbacks callbacks, NodeHandler& handler)
    : io_(io),
      keys_(keys_of(cluster, options)),
      former_keys_(cluster.former_keys),
      identity_(identity),
      self_{own},
      servers_(static_cast<std::uint32_t>(cluster.node_count)),
      options_(with_limits_of(cluster, std::move(options))),
      callbacks_(std::move(callbacks)),
      handler_(handler),
      tick_(cluster.tick),
      codec_(wire::protocol_id(protocol), {.max_payload = options_.limits.max_bytes}),
      gate_(io),
      transport_(options_.transport),
      boot_alarm_(io, [this] { boot(); }),
      stop_alarm_(io, [this] { finish_stop(); }),
      max_state_(cluster.max_state),
      transfer_codec_(wire::protocol_id(protocol), {.max_payload = options_.limits.max_bytes}),
      transfer_alarm_(io, [this] { tick_transfer(); }) {
  // Compacting a log frees small blocks by the thousand. In glibc's fast bins, each would be visited again to merge it.
  if (options_.tunes_allocator) mallopt(M_MXFAST, 0);
  if (options_.shared_transport != nullptr) {
    options_.shared_transport->attach(own, *this);
    transport_ = as_node_transport(*options_.shared_transport, own, gate_);
  } else if (!transport_) {
    tcp_ = std::make_unique<Transport>(io, cluster.keyring(identity_, own), transport_config(cluster, own, options_),
                                       static_cast<TransportHandler&>(*this));
    transport_ = as_node_transport(*tcp_);
  }
  if (options_.shape)
    shaper_ = std::make_unique<Shaper>(io_, options_.shape, options_.max_held,
                                       [this](ProcessId to, ByteView frame) { hand_over(to, frame); });
}

NodeCore::~NodeCore() {
  gate_.close();
}

void NodeCore::check_size(const Cluster& cluster, std::uint32_t nodes, std::uint32_t processes) {
  if (processes == cluster.size() && nodes == cluster.node_count) return;
  throw InputError(cluster.file, "/nodes",
                   "expected " + std::to_string(nodes) + " nodes and " + std::to_string(processes - nodes) +
                       " clients, as the parameters say");
}

void NodeCore::open_trace(std::string_view protocol, std::uint64_t durable_line) {
  if (options_.trace_file.empty()) return;
  world::Trace header;
  header.protocol = protocol;
  header.engine = "node";
  header.seed = options_.seed;
  header.experiment = options_.experiment;
  header.faulty = options_.faulty;
  header.dates_crashes = options_.dates_crashes;
  trace_ =
      std::make_unique<TraceFile>(TraceFile::recover(options_.trace_file, header, durable_line, options_.trace_bytes));
  next_payload_ = trace_->payloads();
}

void NodeCore::start(bool synchronous) {
  constexpr std::chrono::seconds kLongestWait{2};  // somebody may be down
  synchronous_ = synchronous;
  transport_->start(self_, inbox_of(*this, self_.value, keys_->size(), gate_));
  if (options_.awaits_boot) return;
  if (synchronous && !has_all_links())
    return boot_alarm_.set(std::chrono::steady_clock::now() + kLongestWait);
  post([this] { boot(); });
}

void NodeCore::listen() {
  if (tcp_) tcp_->listen();
}

void NodeCore::boot() {
  if (stopping_ || booted_) return;
  booted_ = true;
  if (disk_ != nullptr) disk_->suffer(DiskFaults(options_.disk_faults));
  handler_.boot();
  take_waiting();
}

// Without half of the servers there is no quorum, so nothing is lost by waiting for them. Rounds wait for nobody.
bool NodeCore::takes_input() const {
  if (!booted_ || stopping_ || is_paused_) return false;
  if (synchronous_ || busy_.empty()) return true;
  std::uint32_t missing = busy_.size();
  for (PeerIndex peer = 0; peer < servers_; ++peer) missing += peer != self_.value && !peer_up(peer) ? 1U : 0U;
  return 2 * missing < servers_;
}

void NodeCore::pause_input(bool is_paused) {
  is_paused_ = is_paused;
  if (!is_paused) take_waiting_soon();
}

bool NodeCore::takes_request() const {
  constexpr std::size_t kMostHeldSteps = 4096;  // enough for one write to serve many requests
  return takes_input() && waiting_.empty() && held_bytes_ < kPortionBytes && held_.size() < kMostHeldSteps;
}

// In portions: what steps send shows in the queues only when signatures are verified and records durable.
void NodeCore::take_waiting() {
  for (std::size_t taken = 0; !waiting_.empty() && takes_input() && held_bytes_ < kPortionBytes;) {
    if (taken >= kPortionBytes) return take_waiting_soon();
    const auto [from, frame] = std::move(waiting_.front());
    waiting_.pop_front();
    waiting_bytes_ -= frame.size() + kWaitingOverhead;
    taken += frame.size() + kWaitingOverhead;
    take(from, frame);
  }
  callbacks_.on_room();
}

void NodeCore::take_waiting_soon() {
  if (waiting_.empty()) return callbacks_.on_room();
  post([this] { take_waiting(); });
}

void NodeCore::on_writable(PeerIndex peer) {
  busy_.erase(ProcessId{peer});
  take_waiting_soon();
}

void NodeCore::on_peer_down(PeerIndex peer, Refusal) {
  on_writable(peer);
  if (transfer_) post([this, peer] { transfer_->on_peer_down(ProcessId{peer}); });
  callbacks_.on_peer(peer, false);
}

bool NodeCore::peer_up(PeerIndex peer) const {
  return transport_->is_up({peer});
}

bool NodeCore::has_all_links() const {
  for (PeerIndex peer = 0; peer < servers_; ++peer)
    if (peer != self_.value && !peer_up(peer)) return false;
  return true;
}

void NodeCore::on_peer_up(PeerIndex peer) {
  callbacks_.on_peer(peer, true);
  on_writable(peer);
  if (!booted_ && !options_.awaits_boot && has_all_links()) post([this] { boot(); });
}

void NodeCore::post(std::function<void()> work) {
  boost::asio::post(io_.executor(), guard_(std::move(work)));
}

void NodeCore::on_frame(PeerIndex from, ByteView frame) {
  if (stopping_) return;
  if (held_bytes_ + waiting_bytes_ > options_.max_held) {
    ++metrics_.dropped_held;
    return;
  }
  if (waiting_.empty() && takes_input()) return take(from, frame);
  waiting_.emplace_back(from, Bytes(frame.begin(), frame.end()));
  waiting_bytes_ += frame.size() + kWaitingOverhead;
}

void NodeCore::take(PeerIndex from, ByteView frame) {
  wire::Envelope envelope;
  if (codec_.decode_envelope(frame, envelope) != wire::Reject::kNone) return refuse(from);
  const world::MessageKey key{ProcessId{from}, static_cast<std::uint32_t>(envelope.step)};
  // Only among servers: a client must not be able to make a node hold max_state bytes.
  if (has_page_tag(envelope.payload) && std::max(from, self_.value) < servers_)
    return transfer().receive(key, envelope.payload);
  if (!envelope.payload.empty() && envelope.payload.front() == kNoticeTag && std::max(from, self_.value) < servers_)
    return callbacks_.on_notice(from, envelope.payload.subspan(1));
  handler_.on_payload(key, envelope.payload);
}

void NodeCore::send_notice(PeerIndex to, ByteView notice) {
  Bytes payload(notice.size() + 1, kNoticeTag);
  std::ranges::copy(notice, payload.begin() + 1);
  if (!stopping_) send_transfer_payload(ProcessId{to}, payload);
}

// A correct peer never gets here. Checking signatures in vain costs more than the bytes of a message pay for.
void NodeCore::refuse(PeerIndex from) {
  constexpr std::size_t kFine = std::size_t{64} << 10;
  transport_->penalise({from}, kFine);
}

NodeCore::HeldStep* NodeCore::hold(std::uint64_t log_sequence) {
  if (log_sequence == 0 && held_.empty()) return nullptr;
  HeldStep& step = held_.emplace_back();
  step.log_sequence = log_sequence;
  return &step;
}

void NodeCore::keep(const HeldStep& held) {
  held_bytes_ += held.bytes;
  if (!held.order.empty()) return log_->write_soon();
  if (held.log_sequence == 0) held_.pop_back();
}

void NodeCore::send_payload(HeldStep* held, const std::optional<ProcessSet>& to, ByteView payload) {
  frame_.clear();
  ++metrics_.sent;
  if (!codec_.encode_envelope(next_payload_++, wire::Kind::kMessage, payload, frame_)) {
    ++metrics_.undeliverable;  // the protocol made a message beyond the limit that every receiver applies
    ++metrics_.oversized_messages;
    return;
  }
  if (held == nullptr) return transmit(to, frame_);
  if (held_bytes_ > options_.max_held) {  // timers go on while a disk is full
    ++metrics_.dropped_held;
    return;
  }
  held->frames.push_back({to, frame_});
  held->bytes += frame_.size();
  held->order.push_back(true);
}

void NodeCore::send_numbered(ProcessId to, std::uint64_t number, ByteView payload) {
  next_payload_ = number;
  if (!stopping_) send_payload(nullptr, ProcessSet{to}, payload);
}

bool NodeCore::make_durable() {
  if (!held_.empty()) log_->write_soon();
  return held_.empty();
}

void NodeCore::transmit(const std::optional<ProcessSet>& to, ByteView frame) {
  if (to) return to->for_each([&](ProcessId id) { transmit_one(id, frame); });
  for (ProcessId id{0}; id.value < servers_; ++id.value) {
    if (id != self_) transmit_one(id, frame);
  }
}

void NodeCore::transmit_one(ProcessId to, ByteView frame) {
  ++metrics_.sent_copies;
  if (to == self_) return post([this, copy = Bytes(frame.begin(), frame.end())] { on_frame(self_.value, copy); });
  if (callbacks_.on_local && callbacks_.on_local(to, frame)) return;
  if (shaper_) return shaper_->send(to, frame);
  hand_over(to, frame);
}

void NodeCore::hand_over(ProcessId to, ByteView frame) {
  using runtime::SendResult;
  const SendResult result = to.value < keys_->size() ? transport_->send(to, frame) : SendResult::kRefused;
  if (result != SendResult::kQueued && result != SendResult::kBusy) ++metrics_.undeliverable;
  const bool fills = result == SendResult::kBusy || result == SendResult::kFull;
  if (fills && to.value < servers_ && peer_up(to.value)) busy_.insert(to);
}

void NodeCore::on_durable(WalStatus status, std::uint64_t sequence) {
  if (status == WalStatus::kFull) return;  // counted by the log, which tries again
  // The time for stopping is over and the transport has been stopped, so what is held back stays unsent.
  if (status == WalStatus::kOk && stopping_ && !stopped_) return;
  if (status == WalStatus::kFailed) {
    stopping_ = true;
    handler_.disarm();
    callbacks_.on_failure(options_.data_folder + ": the disk reported an error; check it, then start this node again");
    return;
  }
  durable_sequence_ = sequence;
  release_held();
}

void NodeCore::release_held() {
  while (!held_.empty() && held_.front().log_sequence <= durable_sequence_) {
    if (trace_ && !held_.front().is_release_traced) trace_release();
    const HeldStep step = std::move(held_.front());
    held_.pop_front();
    held_bytes_ -= step.bytes;
    auto frame = step.frames.begin();
    for (const bool is_frame : step.order) {
      if (is_frame) {
        transmit(frame->to, frame->bytes);
        ++frame;
      } else {
        handler_.output_held();
      }
    }
  }
  take_waiting_soon();
  if (stopping_ && held_.empty()) finish_stop();
}

// One line for all that is durable, before any of it leaves.
void NodeCore::trace_release() {
  std::uint64_t steps = 0;
  for (auto step = held_.begin(); step != held_.end() && step->log_sequence <= durable_sequence_; ++step) {
    step->is_release_traced = true;
    const bool has_outputs = step->order.size() > step->frames.size();
    steps += step->log_sequence != 0 || has_outputs ? 1U : 0U;
  }
  if (steps > 0) trace_->append_release(self_, tick_now(), steps);
}

void NodeCore::stop(std::chrono::milliseconds limit, std::function<void()> done) {
  check(!stopped_, "a node is stopped once");
  // After a disk's error nothing becomes durable any more. The node has crashed, and must not seem to live on.
  const bool has_failed = std::exchange(stopping_, true);
  stopped_ = std::move(done);
  stop_limit_ = has_failed ? std::chrono::milliseconds(0) : limit;
  handler_.disarm();
  if (held_.empty() || has_failed) return finish_stop();
  log_->write_soon();
  stop_alarm_.set(Clock::now() + limit);
}

void NodeCore::finish_stop() {
  if (!stopped_) return;
  stop_alarm_.cancel();
  if (shaper_) shaper_->flush();
  if (trace_ && options_.traces_stop) trace_->append_stop(self_, tick_now());
  transport_->stop(stop_limit_, std::exchange(stopped_, nullptr));
}

std::uint64_t NodeCore::tick_now() {
  const auto since = std::chrono::duration_cast<std::chrono::microseconds>(Clock::now().time_since_epoch());
  return static_cast<std::uint64_t>(since.count());
}

NodeMetrics NodeCore::metrics() const {
  NodeMetrics now = metrics_;
  now.held_steps = held_.size();
  now.held_bytes = held_bytes_ + waiting_bytes_;
  now.envelopes = codec_.counters();
  if (shaper_) now.shaper = shaper_->metrics();
  if (log_) now.log = log_->metrics();
  if (tcp_) now.transport = tcp_->metrics();
  now.trace_failed = trace_ && trace_->failed();
  return now;
}

}  // namespace parley::tcp
