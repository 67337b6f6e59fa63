// One process of protocol P between real hosts: the handlers of P over Transport, GroupCommit and the steady clock.
//
// Order of a step, which is what makes crashes harmless:
//   1. the handler runs; its records are applied to the durable value in memory; timers are set;
//   2. the step's line is written to the trace, if there is one;
//   3. its records are appended to the log;
//   4. when they are durable, and all steps before it are released, its sends and outputs are released.
// So nothing leaves that depends on something a crash can undo, and a step is atomic as in net/world/step.hpp. Steps
// that persist nothing, with none waiting before them, are released at once. Without a trace, which must be exact
// across crashes, so is what a step sends before its first record: a disk and a network can then work at the same time.
// A client's records that nothing waits for are written with its next ones, so it waits for its disk once an operation.
//
// Bad input of peers (envelope, codec, signatures) is counted and dropped, and counts 64 KiB against the peer's rate. A
// full disk holds the releases back and is tried again; meanwhile at most `max_held` bytes of frames are kept and
// further messages are dropped and counted. A disk error ends the node through `on_failure`.
//
// Back-pressure: while half of the servers are down or have queues that fill up, the protocol is given no messages,
// which wait within the same bound. Fewer servers, which may all be liars, cannot slow a node: what does not fit their
// queues is dropped and counted.
//
// A process whose strategies are Byzantine is a Node<faults::Mixed<P>> with the plan in its configuration.
//
// What no protocol matters to is in node_core.hpp.
//
// Thread safety: none; construct, call and destroy on the thread that runs the io_context.
#pragma once

#include <deque>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "faults/strategy.hpp"
#include "gpu/batcher.hpp"
#include "net/tcp/node_core.hpp"
#include "net/tcp/node_timers.hpp"
#include "net/tcp/random_seed.hpp"
#include "net/world/step.hpp"
#include "net/world/trace.hpp"
#include "net/world/world.hpp"
#include "protocols/core/process.hpp"

namespace parley::tcp {

// What one log entry and the snapshot hold, in the canonical codec.
template <class P>
struct LoggedStep {
  std::uint64_t trace_line = 0;  // 0: not traced
  std::vector<RecordType<P>> records;
};
template <class P>
struct LoggedState {
  std::uint64_t trace_line = 0;
  DurableType<P> durable{};
};

using FirstChoices = std::function<std::vector<std::uint64_t>(const LogOpening&)>;

template <Process P>
class Node : private NodeHandler {
 public:
  struct Callbacks : NodeCallbacks {
    std::function<void(const typename P::Output&)> on_output = [](const typename P::Output&) {};
    // Timers that never go off by themselves, only by fire_now().
    std::function<bool(const TimerType<P>&)> is_held = [](const TimerType<P>&) { return false; };
    // Timers that also wait for something outside of the run. While this is false, it is asked again and again.
    std::function<bool(const TimerType<P>&)> may_fire = [](const TimerType<P>&) { return true; };
    // What the first step learns from outside, as fire_now() has it for a later one. Empty: its choices are drawn.
    FirstChoices first_choices = [](const LogOpening&) { return std::vector<std::uint64_t>(); };
    // A handler did not return. This must end the program, since the state may be damaged. Empty: nothing is caught.
    std::function<void(const world::FailedStep&)> on_failed_handler;
    // Both or neither, for a node that steps only by follow(). It gives up the authentic messages that arrive, and
    // tells of its steps instead of sending.
    std::function<void(world::MessageKey, typename P::Message)> on_arrival;
    std::function<void(const world::Event<P>&, const Effects<P>&)> on_step;
  };

  // Recovers from the log and the trace; nothing runs yet. Throws InputError (cluster or log does not fit),
  // EnvironmentError (folder, trace). `config` is copied. `own` is the index in the cluster, nodes before clients.
  Node(const EventLoop& io, typename P::Config config, const Cluster& cluster, const Identity& identity,
       PeerIndex own, NodeOptions options, Callbacks callbacks);

  // Listens, dials and runs the first step, which a synchronous protocol takes once its links are up. Throws
  // EnvironmentError when the address cannot be listened on.
  void start() { core_.start(facts().is_synchronous); }
  void listen() { core_.listen(); }
  void begin() { core_.boot(); }  // with NodeOptions::awaits_boot
  bool has_all_links() const { return core_.has_all_links(); }

  // A frame of a process that lives in this one.
  void receive(ProcessId from, ByteView frame) { core_.receive(from.value, frame); }
  void send_notice(PeerIndex to, ByteView notice) { core_.send_notice(to, notice); }

  // Lets `timer` go off now, with these for the step's choices: so come requests from outside of the run into it, and
  // into its trace. False when it is not armed, outputs of earlier steps are still to come, or nothing happens here any
  // more.
  bool fire_now(const TimerType<P>& timer, std::vector<std::uint64_t> choices) {
    return held_outputs_.empty() && fire_with(timer, std::move(choices));
  }
  // The same for the first armed timer that matches, whatever outputs are still to come.
  bool fire_matching(const std::function<bool(const TimerType<P>&)>& matches, std::vector<std::uint64_t> choices) {
    const std::optional<TimerType<P>> timer = timers_.find(matches);
    return timer && fire_with(*timer, std::move(choices));
  }

  // A request of the application is a message from the node to itself, which its trace holds by value. Returns false
  // if a signature in it is not authentic. REQUIRES: takes_request().
  bool submit(typename P::Message request) {
    core_.await_signatures();
    if (!is_authentic(request)) return false;
    take_step({world::EventKind::kInject, self_, {self_, 0}, std::move(request), {}, {}});
    return true;
  }
  bool takes_request() const { return core_.takes_request(); }
  void pause_input(bool is_paused) { core_.pause_input(is_paused); }

  // Takes this step with its choices and its cut, or says why it cannot. REQUIRES: it is no crash.
  world::Refusal follow(world::Event<P> event);
  // Whether all steps so far are durable; if not, they soon will be.
  bool make_durable() { return core_.make_durable(); }
  // An encoded message, under a number of the caller's choice.
  void send_numbered(ProcessId to, std::uint64_t number, ByteView payload) { core_.send_numbered(to, number, payload); }

  // Calls `work` later, but not within a step, unless the node is gone by then.
  void post(std::function<void()> work) { core_.post(std::move(work)); }

  // Graceful end: no more events; what is held is made durable and released, queues are flushed, then `done`.
  void stop(std::chrono::milliseconds limit, std::function<void()> done) { core_.stop(limit, std::move(done)); }

  // For tests and tools, before start(): where peers are, when ports were chosen late; and the port in use.
  Transport& transport() { return core_.transport(); }
  const world::LocalState<P>& local() const { return local_; }
  NodeMetrics metrics() const;

 private:
  static constexpr bool kDurable = !std::is_same_v<RecordType<P>, NoRecord>;

  // At any of these limits the event loop waits for the batch under way. It then reads no socket, which slows senders.
  static constexpr std::size_t kMostArrivals = 4096;
  static constexpr std::size_t kMostArrivalBytes = std::size_t{4} << 20;
  static constexpr std::uint64_t kMostWaitMicros = 50'000;

  struct Arrival {
    world::MessageKey key;
    typename P::Message message;
  };

  const ProtocolFacts& facts() const { return facts_of<P>(config_); }

  void recover_state(ByteView snapshot) override;
  void recover_step(ByteView entry) override;
  void boot() override;
  void on_payload(world::MessageKey key, ByteView payload) override;
  void output_held() override;
  void disarm() override { timers_.clear(); }

  void supply(std::vector<std::uint64_t> choices) {
    choices_ = Choices::lenient(std::move(choices));
    choices_.set_clock(&core_, [](const void* core) { return static_cast<const NodeCore*>(core)->now(); });
    choices_.set_real();
  }
  bool fire_with(const TimerType<P>& timer, std::vector<std::uint64_t> choices) {
    if (core_.stopping() || !local_.up || !timers_.take(timer)) return false;
    supply(std::move(choices));
    on_timer(timer);
    choices_ = drawn_choices();
    return true;
  }
  // Protocols make keys and masks of their choices, so no seed may determine them.
  Choices drawn_choices() {
    Choices choices(rng_, &core_);
    choices.set_skew([](Rng&, std::uint64_t, std::uint64_t bound) { return random_below(bound); });
    return choices;
  }
  Effects<P>& run_handler(const world::Event<P>& event);
  void take_step(world::Event<P> event);
  world::FailedStep trace_failure(world::Event<P> event, std::string what);
  void on_timer(const TimerType<P>& timer);
  bool is_authentic(const typename P::Message& message);
  bool is_checked(ProcessId signer) const { return core_.options().clients_sign || signer.value < config_.n; }
  bool has_signatures(const typename P::Message& message) const;
  void verify_soon();
  void verify(std::vector<Arrival> batch);
  void deliver_verified(bool all_valid);
  void deliver(Arrival arrival);
  void after_step(world::Event<P> event, Effects<P>& effects);
  std::uint64_t trace_step(world::Event<P>& event, const Effects<P>& effects, bool persists);
  void set_timers(const Effects<P>& effects);
  TimePoint due_of(const TimerType<P>& timer, std::uint64_t ticks) const {
    constexpr std::chrono::hours kNever{24 * 365 * 100};
    return Clock::now() + (is_held_(timer) ? Duration(kNever) : core_.tick() * static_cast<std::int64_t>(ticks));
  }
  std::uint64_t persist(Effects<P>& effects, std::uint64_t trace_line);  // takes their records
  std::uint64_t log_state(LoggedState<P> state);
  using Released = std::span<const Effect<P>>;
  void release(Released effects, std::uint64_t log_sequence);
  void send(NodeCore::HeldStep* held, const std::optional<ProcessSet>& to, const typename P::Message& message);
  template <class T>
  LargeMaps detach_maps(T& value) {
    return core_.maps().has_large(reflect::const_ref(value)) ? core_.maps().detach(reflect::ref(value)) : LargeMaps();
  }
  void output(const typename P::Output& value);

  typename P::Config config_;
  ProcessId self_;
  std::function<void(const typename P::Output&)> on_output_;
  std::function<bool(const TimerType<P>&)> is_held_;
  std::function<bool(const TimerType<P>&)> may_fire_;
  FirstChoices first_choices_;
  std::function<void(const world::FailedStep&)> on_failed_handler_;
  std::function<void(world::MessageKey, typename P::Message)> on_arrival_;
  std::function<void(const world::Event<P>&, const Effects<P>&)> on_step_;
  Rng rng_;
  Choices choices_;
  world::Stepper<P> stepper_;
  world::LocalState<P> local_;
  NodeTimers<TimerType<P>> timers_;
  gpu::Batcher<Arrival> arrivals_{kMostArrivals, kMostWaitMicros};  // signed messages, and what came behind them
  std::size_t arrival_bytes_ = 0;
  std::vector<Arrival> verifying_;               // the batch under way
  std::deque<typename P::Output> held_outputs_;  // of the steps that the core holds back
  std::uint64_t durable_line_ = 0;               // of the recovered log
  std::chrono::steady_clock::time_point next_digest_{};
  Bytes payload_;
  SignedTypes signed_types_;
  bool has_signed_messages_ = true;
  std::vector<NamedCount> delivered_by_type_;
  NodeCore core_;
};

}  // namespace parley::tcp

#include "net/tcp/node_impl.hpp"
#include "protocols/core/names.hpp"
