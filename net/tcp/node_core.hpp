// The part of a node (node.hpp) that no protocol matters to: its links, its log, its trace, and what it holds back
// until the disk has what that depends on. Every protocol has a node of its own, so nothing here is compiled for each.
//
// Thread safety: none; construct, call and destroy on the thread that runs the io_context.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/runtime/storage.hpp"
#include "net/runtime/transport.hpp"
#include "net/tcp/alarm.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/disk_faults.hpp"
#include "net/tcp/guard.hpp"
#include "net/tcp/node_metrics.hpp"
#include "net/tcp/pages/large_maps.hpp"
#include "net/tcp/shape.hpp"
#include "net/tcp/trace_file.hpp"
#include "net/wire/envelope.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/coin_threshold.hpp"
#include "protocols/core/context.hpp"

namespace parley::tcp {

class GroupCommit;
class NodeLog;
class PageFiles;
class PageTransfer;
class Shaper;
class SharedTransport;
class CoinKeys;
class SignatureChecker;
class StoredTypes;
class Transport;
class Verifier;
enum class WalStatus : std::uint8_t;

struct NodeOptions {
  std::string data_folder;  // of the log; may be empty for protocols that persist nothing
  std::string trace_file;   // empty: no trace
  world::TraceDetail trace_detail = world::TraceDetail::kWhole;
  std::uint64_t trace_bytes = ~std::uint64_t{0};  // at most; the trace ends there, the node goes on
  Address listen;             // where to listen if not at the address that the cluster file gives (0.0.0.0, say)
  nlohmann::json experiment;  // for the trace's header
  std::vector<std::uint32_t> faulty;  // the same
  bool dates_crashes = false;         // the same
  bool traces_stop = false;           // as a crash, where no launcher knows when this node was up
  std::uint64_t seed = 0;             // of the process's timer draws; 0: from the system
  std::uint64_t snapshot_bytes = std::uint64_t{16} << 20;  // log grown by this much (and the last snapshot): a new one
  std::size_t max_held = std::size_t{64} << 20;
  std::vector<DiskFault> disk_faults;  // for the log
  Shape shape;                         // what the links do to messages besides; empty: nothing
  // False: what clients state is neither signed nor checked, so a replica that lies can say what they asked for. For
  // measurements beside systems whose clients do not sign; the same for all processes of a cluster.
  bool clients_sign = true;
  CodecLimits limits;  // of messages; max_bytes follows from the cluster file's max_frame
  // Used instead of a transport of the node's own. Its owner starts and stops it.
  SharedTransport* shared_transport = nullptr;
  std::shared_ptr<const Cluster> shared_cluster = {};  // if given, the node copies no keys from its cluster
  bool keeps_log = true;                               // false for a process that never restarts
  bool uses_kernels = false;  // as the cluster's `kernels` say; otherwise it verifies on its own thread
  bool awaits_boot = false;   // its first step waits for a call of boot()
  std::shared_ptr<runtime::Transport> transport = {};  // if given, used instead of TCP
  std::shared_ptr<runtime::Storage> storage = {};      // if given, used instead of `data_folder`
  bool limits_steps = true;                            // with on_failed_handler: a long step is a hang
  bool tunes_allocator = true;                         // of the whole program
};

struct NodeCallbacks {
  std::function<void(const std::string&)> on_failure = [](const std::string&) {};  // the node has stopped
  std::function<void(PeerIndex, bool up)> on_peer = [](PeerIndex, bool) {};
  // Other processes that live in this one, clients mostly: whether `to` is one and has taken the frame. Empty: none.
  std::function<bool(ProcessId to, ByteView frame)> on_local;
  // Untrusted: what another server has passed to send_notice().
  std::function<void(PeerIndex from, ByteView notice)> on_notice = [](PeerIndex, ByteView) {};
  std::function<void()> on_room = [] {};  // takes_request() may have become true
};

// What the core asks the part that knows the protocol to do.
class NodeHandler {
 public:
  virtual ~NodeHandler() = default;

  virtual void recover_state(ByteView snapshot) = 0;
  virtual void recover_step(ByteView entry) = 0;  // after the snapshot, in order
  virtual void boot() = 0;                        // the first step
  virtual void on_payload(world::MessageKey key, ByteView payload) = 0;
  virtual void output_held() = 0;  // the first of the outputs that are held back
  virtual void disarm() = 0;       // no timer is to go off any more
};

class NodeCore : private TransportHandler {
 public:
  // What a step releases once its records are durable.
  struct HeldStep {
    struct Frame {
      std::optional<ProcessSet> to;  // none: a broadcast
      Bytes bytes;
    };
    std::uint64_t log_sequence = 0;  // 0: persists nothing
    std::vector<Frame> frames;
    std::vector<bool> order;  // true: the next frame, false: the next output
    std::size_t bytes = 0;
    bool is_release_traced = false;
  };

  NodeCore(const EventLoop& io, const Cluster& cluster, const Identity& identity, PeerIndex own,
           std::string_view protocol, NodeOptions options, NodeCallbacks callbacks, NodeHandler& handler);
  ~NodeCore() override;

  // Throws InputError when the cluster has other processes than the parameters say.
  static void check_size(const Cluster& cluster, std::uint32_t nodes, std::uint32_t processes);

  // Hands what the log holds to the handler, then is ready to be written to.
  // The types are those of its records, and `erased` is as for decode().
  void open_log(const Cluster& cluster, std::string_view protocol, const reflect::Type& snapshot,
                const reflect::Type& entry, const reflect::ValueOps* erased);
  // Whether it was written with other types, so that a snapshot must come before any entry.
  bool has_outdated_log() const;
  // Continues the trace after the line of the last durable step.
  void open_trace(std::string_view protocol, std::uint64_t durable_line);

  // A `synchronous` protocol takes its first step once all servers are linked to, or after kLongestWait.
  void start(bool synchronous);
  // Optional before start(), to learn at once whether the address is free. It begins nothing on the loop.
  void listen();
  void stop(std::chrono::milliseconds limit, std::function<void()> done);
  // Messages wait meanwhile, as they do under back-pressure. Timers go on.
  void pause_input(bool is_paused);
  // Whether it takes input, and neither messages nor the disk are far behind.
  bool takes_request() const;
  bool stopping() const { return stopping_; }
  // Calls `work` from the io_context, unless the node is gone by then.
  void post(std::function<void()> work);
  void receive(PeerIndex from, ByteView frame) { on_frame(from, frame); }

  // The sequence number of the entry; the step that it is of is held back until it is durable.
  std::uint64_t log(ByteView entry, const LargeMaps& maps = {});
  bool has_log() const { return log_ != nullptr; }
  bool logs_pages() const { return disk_ != nullptr; }  // otherwise an entry holds its large maps itself
  bool wants_snapshot() const;
  std::uint64_t log_snapshot(ByteView state, const LargeMaps& maps = {});

  // Large maps are detached from a value before it is encoded, and passed beside its bytes (pages/large_maps.hpp).
  MapFinder& maps() { return map_finder_; }
  bool reaches_only_servers(const std::optional<ProcessSet>& to) const;
  // Puts back those of the bytes that the handler is being given; false if the value has no place for them.
  bool attach_maps(reflect::Ref value) {
    return incoming_maps_.empty() || map_finder_.attach(value, std::exchange(incoming_maps_, {}));
  }

  // Null when nothing holds back what a step with this entry in the log (0: none) releases. Else what is to be
  // released goes there, and then to keep().
  HeldStep* hold(std::uint64_t log_sequence);
  bool holds_steps() const { return !held_.empty(); }
  void keep(const HeldStep& held);
  void send(HeldStep* held, const std::optional<ProcessSet>& to, ByteView payload, const LargeMaps& maps = {});
  // At once, and under that number in place of the next.
  void send_numbered(ProcessId to, std::uint64_t number, ByteView payload);
  // Whether no step is held back; if one is, the log is written soon.
  bool make_durable();
  // To the runtime of another server. No handler or trace sees it, and it is lost if the queue is full.
  void send_notice(PeerIndex to, ByteView notice);

  // Signatures are verified together. The first call says which.
  void add_signature(ProcessId signer, ByteView statement, std::span<const std::uint8_t> signature);
  bool all_signatures_valid();
  // The same, off the event loop if that pays. No signature may be added until `then` is called.
  void verify_signatures(const std::function<void(bool)>& then);
  // Blocks until that call has been made.
  void await_signatures();
  // For a protocol with signatures. Throws EnvironmentError.
  void open_kernels(const Cluster& cluster);
  // The peer sent what no correct one does.
  void refuse(PeerIndex from);

  // Ticks of the machine's steady clock, so that traces of processes on one machine can be merged by them.
  static std::uint64_t tick_now();

  // For a protocol with a common coin, before signing_key(). Throws InputError.
  void open_coin(const Cluster& cluster, const CoinScheme& scheme);
  SigningKey signing_key() const;  // none where this process does not sign
  const NodeOptions& options() const { return options_; }
  std::uint32_t servers() const { return servers_; }
  std::chrono::milliseconds tick() const { return tick_; }
  static constexpr bool kIsReal = true;  // for Choices
  // The handlers' clock, in the protocol's ticks.
  std::uint64_t now() const { return tick_now() / (1000 * static_cast<std::uint64_t>(tick_.count())); }
  TraceFile* trace() { return trace_.get(); }  // null: none
  std::uint64_t next_payload() const { return next_payload_; }
  Transport& transport() { return *tcp_; }  // REQUIRES: the node has its own
  void boot();
  bool has_all_links() const;

  NodeMetrics& counters() { return metrics_; }
  NodeMetrics metrics() const;

 private:
  void on_frame(PeerIndex from, ByteView frame) override;
  void on_peer_up(PeerIndex peer) override;
  void on_peer_down(PeerIndex peer, Refusal) override;
  void on_writable(PeerIndex peer) override;

  void open_storage(const runtime::Storage::Owner& owner);
  void recover(const std::optional<Bytes>& snapshot, const std::vector<Bytes>& entries, PageFiles* pages);
  bool settle_signatures(bool are_valid);
  bool peer_up(PeerIndex peer) const;
  bool takes_input() const;
  void take(PeerIndex from, ByteView frame);
  void take_waiting();
  void send_payload(HeldStep* held, const std::optional<ProcessSet>& to, ByteView payload);
  ByteView load_maps(PageFiles& files, ByteView record);
  void refer_to(const LargeMaps& maps);
  PageTransfer& transfer();
  void send_transfer_payload(ProcessId to, ByteView payload);
  void tick_transfer();
  void take_waiting_soon();
  void transmit(const std::optional<ProcessSet>& to, ByteView frame);
  void transmit_one(ProcessId to, ByteView frame);
  void hand_over(ProcessId to, ByteView frame);
  void on_durable(WalStatus status, std::uint64_t sequence);
  void release_held();
  void trace_release();
  void finish_stop();

  EventLoop io_;
  std::shared_ptr<const std::vector<VerifyKey>> keys_;
  std::unique_ptr<SignatureChecker> signatures_;  // since the first message with one
  std::unique_ptr<Verifier> verifier_;            // after the checker, which its thread uses
  std::unique_ptr<CoinKeys> coin_;
  bool has_bad_share_ = false;
  std::map<PeerIndex, FormerKeys> former_keys_;
  Identity identity_;
  ProcessId self_;
  std::uint32_t servers_;
  NodeOptions options_;
  NodeCallbacks callbacks_;
  NodeHandler& handler_;
  std::chrono::milliseconds tick_;
  wire::EnvelopeCodec codec_;
  LoopGate gate_;
  std::unique_ptr<Transport> tcp_;  // null unless `transport_` is the node's own TCP
  std::shared_ptr<runtime::Transport> transport_;
  std::unique_ptr<Shaper> shaper_;  // none: links are as they are
  std::unique_ptr<NodeLog> log_;
  std::unique_ptr<StoredTypes> types_;  // with a log
  GroupCommit* disk_ = nullptr;  // `log_`, if that is in a folder
  bool is_paused_ = false;
  std::unique_ptr<TraceFile> trace_;
  std::uint64_t durable_sequence_ = 0;
  std::uint64_t snapshot_size_ = 0;
  std::uint64_t next_payload_ = 0;
  std::deque<HeldStep> held_;
  std::size_t held_bytes_ = 0;
  Bytes frame_;
  NodeMetrics metrics_;
  bool booted_ = false;
  Alarm boot_alarm_;
  bool synchronous_ = false;
  ProcessSet busy_;                                  // connected servers whose queues are more than half full
  std::deque<std::pair<PeerIndex, Bytes>> waiting_;  // frames that came while no input was taken
  std::size_t waiting_bytes_ = 0;
  bool stopping_ = false;
  std::chrono::milliseconds stop_limit_{0};
  std::function<void()> stopped_;
  Alarm stop_alarm_;
  MapFinder map_finder_;
  LargeMaps incoming_maps_;
  std::uint64_t max_state_;
  std::unique_ptr<PageTransfer> transfer_;  // since the first large map
  wire::EnvelopeCodec transfer_codec_;      // apart, as its payloads are no messages of the protocol
  Alarm transfer_alarm_;
  LifeGuard guard_;
};

}  // namespace parley::tcp
