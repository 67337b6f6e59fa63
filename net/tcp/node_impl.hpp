// The bodies of node.hpp; include that.
#pragma once

#include <algorithm>

#include "net/tcp/signed_types.hpp"
#include "net/tcp/wal_format.hpp"
#include "protocols/core/coin_threshold.hpp"
#include "support/contain.hpp"
#include "support/error.hpp"

namespace parley::tcp {
namespace node_detail {

// A log holds one durable value however large; only what peers send is limited tightly.
template <class T>
T decode_logged(ByteView bytes, NodeCore& core, const reflect::ValueOps* erased) {
  constexpr CodecLimits kLimits{
      .max_bytes = kMaxWalPayload, .max_elements = kMaxWalPayload, .max_memory = std::size_t{1} << 36};
  Decoded<T> decoded = decode<T>(bytes, kLimits, erased);
  if (!decoded.value || !core.attach_maps(reflect::ref(*decoded.value)))
    throw InputError(core.options().data_folder, "wal.log",
                     "expected records of this protocol and release; start the release that wrote them");
  return std::move(*decoded.value);
}

}  // namespace node_detail

template <Process P>
Node<P>::Node(const EventLoop& io, typename P::Config config, const Cluster& cluster, const Identity& identity,
              PeerIndex own, NodeOptions options, Callbacks callbacks)
    : config_(std::move(config)),
      self_{own},
      on_output_(std::move(callbacks.on_output)),
      is_held_(std::move(callbacks.is_held)),
      may_fire_(std::move(callbacks.may_fire)),
      first_choices_(std::move(callbacks.first_choices)),
      on_failed_handler_(std::move(callbacks.on_failed_handler)),
      on_arrival_(std::move(callbacks.on_arrival)),
      on_step_(std::move(callbacks.on_step)),
      rng_(Rng::stream(options.seed != 0 ? options.seed : random_seed(), own)),
      choices_(drawn_choices()),
      stepper_(config_),
      local_(world::unstarted<P>(config_)),
      timers_(io, [this](const TimerType<P>& timer) { on_timer(timer); }),
      core_(io, cluster, identity, own, facts().name, std::move(options), std::move(callbacks), *this) {
  NodeCore::check_size(cluster, config_.n, process_count(config_));
  const auto example = default_value<typename P::Message>(config_);
  if (may_hold_coin_shares(reflect::const_ref(example))) core_.open_coin(cluster, coin_scheme(config_));
  signed_types_ = signed_types_within(reflect::const_ref(example));
  SigningKey key = core_.signing_key();
  key.signed_types = &signed_types_;
  stepper_.set_signing_key(key);
  has_signed_messages_ = may_hold_signatures(reflect::const_ref(example));
  for (const std::string_view kind : facts().message_kinds) delivered_by_type_.push_back({kind, 0});
  if (has_signed_messages_) core_.open_kernels(cluster);
  if (facts().has_records && core_.options().keeps_log)
    core_.open_log(cluster, facts().name, reflect::Description<LoggedState<P>>::kType,
                   reflect::Description<LoggedStep<P>>::kType, value_ops_of<P>(config_));
  core_.open_trace(facts().name, durable_line_);
}

template <Process P>
void Node<P>::recover_state(ByteView snapshot) {
  if constexpr (kDurable) {
    auto state = node_detail::decode_logged<LoggedState<P>>(snapshot, core_, value_ops_of<P>(config_));
    local_.durable = std::move(state.durable);
    durable_line_ = state.trace_line;
  }
}

template <Process P>
void Node<P>::recover_step(ByteView entry) {
  if constexpr (kDurable) {
    const auto step = node_detail::decode_logged<LoggedStep<P>>(entry, core_, value_ops_of<P>(config_));
    for (const auto& record : step.records) apply(local_.durable, record);
    durable_line_ = step.trace_line;
  }
}

// A process whose trace goes on has crashed in between, whatever ended it.
template <Process P>
void Node<P>::boot() {
  world::Event<P> event{world::EventKind::kStart, self_, {}, {}, {}, {}};
  TraceFile* const trace = core_.trace();
  if (trace != nullptr && trace->lines() > 0) {
    event.kind = world::EventKind::kCrash;
    if (!trace->ended()) trace->append_crash(world::describe_step<P>(0, event, local_, {}, 0));
    event.kind = world::EventKind::kRestart;
  }
  if (core_.has_log()) {
    LoggedState<P> state{durable_line_, local_.durable};
    bool is_new = core_.has_outdated_log();
    if constexpr (requires { P::before_start(config_, self_, state.durable); })
      is_new |= P::before_start(config_, self_, state.durable);
    if (is_new) (void)log_state(std::move(state));
  }
  if (auto given = first_choices_(core_.counters().opening); !given.empty()) supply(std::move(given));
  take_step(std::move(event));
  choices_ = drawn_choices();
}

template <Process P>
Effects<P>& Node<P>::run_handler(const world::Event<P>& event) {
  if (event.message) return stepper_.deliver(self_, local_, event.key.from, *event.message, choices_);
  if (event.timer) return stepper_.fire(self_, local_, *event.timer, choices_);
  return stepper_.start(self_, local_, choices_);
}

template <Process P>
void Node<P>::take_step(world::Event<P> event) {
  constexpr std::uint32_t kWithinOneStep = 1;  // a progress that stands still, so that a long step is a hang
  Effects<P>* effects = nullptr;
  const auto run = [&] { effects = &run_handler(event); };
  if (!on_failed_handler_) {
    try {
      run();
    } catch (const std::exception& error) {
      trace_failure(std::move(event), std::string("threw ") + error.what());
      throw;
    }
  } else if (const auto failure =
                 contain(run, kWithinOneStep, core_.options().limits_steps ? kHangSeconds : kAnyResources)) {
    return on_failed_handler_(trace_failure(std::move(event), failure->text));
  }
  if (on_step_) {
    event.choices = choices_.taken();
    event.choices.resize(choices_.used());
    on_step_(event, *effects);
  }
  after_step(std::move(event), *effects);
}

template <Process P>
world::FailedStep Node<P>::trace_failure(world::Event<P> event, std::string what) {
  event.choices = choices_.taken();
  world::FailedStep failed{world::describe_tersely(NodeCore::tick_now(), event, local_, {}, false), std::move(what)};
  if (event.message) failed.step.text = parley::to_text(symbolic(*event.message));
  if (event.kind == world::EventKind::kInject) failed.step.message = world::to_hex(encode(symbolic(*event.message)));
  if (event.timer) failed.step.text = world::text_of<P>(symbolic(*event.timer));
  if (core_.trace() != nullptr) core_.trace()->append_failure(failed);
  return failed;
}

// The tape has no clock, so the handler reads the recorded time.
template <Process P>
world::Refusal Node<P>::follow(world::Event<P> event) {
  const bool starts = event.kind == world::EventKind::kStart || event.kind == world::EventKind::kRestart;
  if (starts == local_.up) return starts ? world::Refusal::kAlreadyUp : world::Refusal::kDown;
  if (event.timer && !timers_.take(*event.timer)) return world::Refusal::kTimerNotArmed;
  stepper_.cut_at(event.cut);
  choices_ = Choices::lenient(event.choices);
  starts ? core_.boot() : take_step(std::move(event));
  return world::Refusal::kNone;
}

template <Process P>
void Node<P>::on_timer(const TimerType<P>& timer) {
  constexpr std::chrono::milliseconds kAskAgain{100};
  if (core_.stopping()) return;
  if (!may_fire_(timer)) return timers_.set(timer, Clock::now() + kAskAgain);
  take_step({world::EventKind::kTimer, self_, {}, {}, timer, {}});
}

template <Process P>
void Node<P>::on_payload(world::MessageKey key, ByteView payload) {
  Decoded<typename P::Message> message =
      decode<typename P::Message>(payload, core_.options().limits, value_ops_of<P>(config_));
  if (!message.value || !core_.attach_maps(reflect::ref(*message.value))) {
    ++core_.counters().bad_messages;
    return core_.refuse(key.from.value);
  }
  Arrival arrival{key, std::move(*message.value)};
  if (arrivals_.waiting() == 0 && verifying_.empty() && !has_signatures(arrival.message))
    return deliver(std::move(arrival));
  if (auto full = arrivals_.add(std::move(arrival), NodeCore::tick_now())) return verify(std::move(*full));
  if ((arrival_bytes_ += payload.size()) > kMostArrivalBytes) return verify(arrivals_.take());
  if (arrivals_.waiting() == 1) verify_soon();
}

// After this round of events, so that the batch has the messages of all connections.
template <Process P>
void Node<P>::verify_soon() {
  post([this] {
    if (verifying_.empty() && arrivals_.waiting() > 0) verify(arrivals_.take());
  });
}

template <Process P>
void Node<P>::verify(std::vector<Arrival> batch) {
  core_.await_signatures();
  arrival_bytes_ = 0;
  verifying_ = std::move(batch);
  for (const Arrival& arrival : verifying_)
    reflect::for_each_signed(reflect::const_ref(arrival.message), [&](const reflect::SignedView& value) {
      if (is_checked(value.signer))
        core_.add_signature(value.signer, reflect::covered_bytes(facts().name, value, &signed_types_), value.signature);
    });
  core_.verify_signatures([this](bool all_valid) { deliver_verified(all_valid); });
}

// When one signature of a batch is bad, each message is asked for its own.
template <Process P>
void Node<P>::deliver_verified(bool all_valid) {
  if (arrivals_.waiting() > 0) verify_soon();
  for (Arrival& arrival : std::exchange(verifying_, {})) {
    if (core_.stopping() || !local_.up) return;
    if (!all_valid && !is_authentic(arrival.message)) {
      ++core_.counters().bad_signatures;
      core_.refuse(arrival.key.from.value);
    } else {
      deliver(std::move(arrival));
    }
  }
}

template <Process P>
void Node<P>::deliver(Arrival arrival) {
  if (on_arrival_) return on_arrival_(arrival.key, std::move(arrival.message));
  ++core_.counters().delivered;
  ++delivered_by_type_[faults::kind_index(arrival.message)].count;
  take_step({world::EventKind::kDeliver, self_, arrival.key, std::move(arrival.message), {}, {}});
}

// One signature at a time, since a stored one may have its type's other domain (protocols/core/signing.hpp).
template <Process P>
bool Node<P>::is_authentic(const typename P::Message& message) {
  bool is_valid = true;
  reflect::for_each_signed(reflect::const_ref(message), [&](const reflect::SignedView& value) {
    if (!is_valid || !is_checked(value.signer)) return;
    const auto covers = [&](const std::optional<Bytes>& bytes) {
      if (bytes) core_.add_signature(value.signer, *bytes, value.signature);
      return bytes && core_.all_signatures_valid();
    };
    is_valid = covers(reflect::covered_bytes(facts().name, value, &signed_types_)) ||
               covers(reflect::formerly_covered_bytes(facts().name, value, &signed_types_));
  });
  return is_valid;
}

template <Process P>
bool Node<P>::has_signatures(const typename P::Message& message) const {
  if (!has_signed_messages_) return false;
  bool any = false;
  reflect::for_each_signed(reflect::const_ref(message),
                           [&](const reflect::SignedView& value) { any |= is_checked(value.signer); });
  return any;
}

template <Process P>
void Node<P>::after_step(world::Event<P> event, Effects<P>& effects) {
  ++core_.counters().steps;
  set_timers(effects);
  const auto record = std::find_if(effects.begin(), effects.end(),
                                   [](const Effect<P>& effect) { return std::holds_alternative<Persist<P>>(effect); });
  const bool persists = record != effects.end();
  const bool traced = core_.trace() != nullptr;
  const std::uint64_t line = traced ? trace_step(event, effects, persists) : 0;
  if (!persists) return release(effects, 0);
  const auto early = traced ? 0 : static_cast<std::size_t>(record - effects.begin());
  release(Released(effects).first(early), 0);
  release(Released(effects).subspan(early), persist(effects, line));
}

// The step's line; that of the last one in a trace that has ended.
template <Process P>
std::uint64_t Node<P>::trace_step(world::Event<P>& event, const Effects<P>& effects, bool persists) {
  constexpr std::uint64_t kStepsADigest = 16;
  constexpr int kLeastPause = 50;  // times what the last digest took: it goes over all that the state holds
  TraceFile& trace = *core_.trace();
  if (trace.ended()) return trace.lines();
  event.choices = choices_.taken();
  event.choices.resize(choices_.used());  // the step may not have asked for all that were supplied
  const auto is_output = [](const Effect<P>& effect) { return std::holds_alternative<Emit<P>>(effect); };
  const bool is_held =
      (persists && core_.has_log()) || (core_.holds_steps() && std::ranges::any_of(effects, is_output));
  if (core_.options().trace_detail == world::TraceDetail::kTerse) {
    const Clock::time_point begin = Clock::now();
    const bool with_digest = trace.lines() % kStepsADigest == 0 && begin >= next_digest_ &&
                             !core_.maps().has_large(reflect::const_ref(local_.state));  // it would stall the node
    world::TraceStep step = world::describe_tersely(NodeCore::tick_now(), event, local_, effects, with_digest);
    if (event.kind == world::EventKind::kInject) step.message = world::to_hex(encode(symbolic(*event.message)));
    if (with_digest) next_digest_ = Clock::now() + kLeastPause * (Clock::now() - begin);
    return trace.append(step, persists, is_held);
  }
  const auto first = static_cast<std::uint32_t>(core_.next_payload());
  return trace.append(world::describe_step(NodeCore::tick_now(), event, local_, effects, first), persists, is_held);
}

template <Process P>
void Node<P>::set_timers(const Effects<P>& effects) {
  for (const Effect<P>& effect : effects) {
    if (const auto* set = std::get_if<SetTimer<P>>(&effect)) {
      check(set->after.least <= set->after.most, "a timer's range is not empty");
      const std::uint64_t ticks =
          set->after.least.count + rng_.below(set->after.most.count - set->after.least.count + 1);
      timers_.set(set->timer, due_of(set->timer, ticks));
    } else if (const auto* cancel = std::get_if<CancelTimer<P>>(&effect)) {
      timers_.cancel(cancel->timer);
    }
  }
}

template <Process P>
std::uint64_t Node<P>::persist(Effects<P>& effects, std::uint64_t trace_line) {
  if (core_.has_log()) {
    LoggedStep<P> step{trace_line, {}};
    for (Effect<P>& effect : effects) {
      if (auto* record = std::get_if<Persist<P>>(&effect)) step.records.push_back(std::move(record->record));
    }
    const LargeMaps maps = core_.logs_pages() ? detach_maps(step) : LargeMaps();
    payload_.clear();
    encode_to(step, payload_);
    const std::uint64_t sequence = core_.log(payload_, maps);
    return core_.wants_snapshot() ? log_state({trace_line, local_.durable}) : sequence;
  } else {
    return 0;
  }
}

template <Process P>
std::uint64_t Node<P>::log_state(LoggedState<P> state) {
  const LargeMaps maps = core_.logs_pages() ? detach_maps(state) : LargeMaps();
  return core_.log_snapshot(encode(state), maps);
}

// Payloads and outputs leave in order, at once or when the step's entry in the log is durable.
template <Process P>
void Node<P>::release(Released effects, std::uint64_t log_sequence) {
  if (effects.empty()) return;
  NodeCore::HeldStep* const held = core_.hold(log_sequence);
  for (const Effect<P>& effect : effects) {
    if (const auto* one = std::get_if<Send<P>>(&effect)) {
      send(held, ProcessSet{one->to}, one->message);
    } else if (const auto* all = std::get_if<Broadcast<P>>(&effect)) {
      send(held, std::nullopt, all->message);
    } else if (const auto* some = std::get_if<Multicast<P>>(&effect)) {
      send(held, some->to, some->message);
    } else if (const auto* emit = std::get_if<Emit<P>>(&effect)) {
      if (held == nullptr) {
        output(emit->output);
      } else {
        held_outputs_.push_back(emit->output);
        held->order.push_back(false);
      }
    }
  }
  if (held != nullptr) core_.keep(*held);
}

template <Process P>
void Node<P>::send(NodeCore::HeldStep* held, const std::optional<ProcessSet>& to, const typename P::Message& message) {
  if (on_step_) return;
  payload_.clear();
  if (core_.maps().has_large(reflect::const_ref(message)) && core_.reaches_only_servers(to)) {
    typename P::Message rest = message;
    const LargeMaps maps = detach_maps(rest);
    encode_to(rest, payload_);
    return core_.send(held, to, payload_, maps);
  }
  encode_to(message, payload_);
  core_.send(held, to, payload_);
}

template <Process P>
void Node<P>::output(const typename P::Output& value) {
  ++core_.counters().outputs;
  on_output_(value);
}

template <Process P>
void Node<P>::output_held() {
  const typename P::Output value = std::move(held_outputs_.front());
  held_outputs_.pop_front();
  output(value);
}

template <Process P>
NodeMetrics Node<P>::metrics() const {
  NodeMetrics now = core_.metrics();
  now.delivered_by_type = delivered_by_type_;
  if constexpr (requires { P::gauges(local_.state); })
    if (local_.up) now.gauges = P::gauges(local_.state);
  return now;
}

}  // namespace parley::tcp
