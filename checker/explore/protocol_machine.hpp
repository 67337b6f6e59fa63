// The typed side of an exploration: runs the handlers of P through the one transition function, once for each distinct
// question, and numbers what comes out.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "checker/explore/crashes/cut_steps.hpp"
#include "checker/explore/crashes/monitor_table.hpp"
#include "checker/explore/fingerprint.hpp"
#include "checker/explore/invariants/signature_history.hpp"
#include "checker/explore/machine.hpp"
#include "checker/explore/options.hpp"
#include "net/world/world.hpp"
#include "protocols/core/alphabet.hpp"
#include "protocols/core/erased.hpp"
#include "support/error.hpp"

namespace parley::explore {

template <Process P>
class ProtocolMachine final : public Machine {
 public:
  using Message = typename P::Message;
  using Timer = TimerType<P>;
  using Output = typename P::Output;
  using Problem = typename P::Problem;

  // Everything of one process but its inbox.
  struct Local {
    world::LocalState<P> at;
    bool born = false;
    std::uint32_t firings = 0;         // of timers so far
    std::vector<std::uint32_t> armed;  // timers, ascending
    SignatureHistory::Log signatures = {};
    static constexpr bool kEndsWithAdded = true;
  };

  // `config` must outlive the machine.
  ProtocolMachine(const typename P::Config& config, const ExploreOptions& options)
      : config_(&config), options_(options), stepper_(config), monitors_(config, options) {
    slot_of_.assign(process_count(config), kNoSlot);
    correct_set().for_each([&](ProcessId id) {
      slot_of_[id.value] = static_cast<std::uint32_t>(identities_.size());
      identities_.push_back(id);
    });
    inputs_.resize(identities_.size());
    locals_.resize(identities_.size());
    local_ids_.resize(identities_.size());
    invariants_ = {address_of(config), invariants_of<P>(config), facts_of<P>(config).first_invariant,
                   options.invariants};
    knowledge_.intern({});
  }

  std::uint32_t slots() const override { return static_cast<std::uint32_t>(identities_.size()); }
  std::uint32_t processes() const override { return process_count(*config_); }
  std::span<const PropertyInfo> properties() const override { return facts_of<P>(*config_).properties; }

  std::uint32_t unborn(std::uint32_t slot) override {
    return intern_local(slot, Local{world::unstarted<P>(*config_), false, 0, {}});
  }

  std::uint32_t local_count(std::uint32_t slot) const override {
    return static_cast<std::uint32_t>(locals_[slot].size());
  }

  LocalView view(std::uint32_t slot, std::uint32_t id) const override {
    const world::LocalState<P>& at = locals_[slot][id].at;
    return {at.up ? address_of(at.state) : nullptr, address_of(at.durable)};
  }

  LocalFacts facts(std::uint32_t slot, std::uint32_t id) override {
    if (is_out_of_bounds(slot, id)) return {false, true, {}, {}, true};
    const Local& local = locals_[slot][id];
    LocalFacts facts;
    facts.up = local.at.up;
    if (!local.born) {
      facts.pending.push_back(start_input(slot));
    } else if (!local.at.up) {
      if (options_.restarts > 0) facts.faults.push_back(inputs_[slot].intern({EventKind::kRestart, 0, 0}));
    } else {
      const bool may_fire = local.firings < options_.timer_firings;
      facts.blocked = !may_fire && !local.armed.empty();
      for (const std::uint32_t timer : local.armed)
        if (may_fire) facts.pending.push_back(inputs_[slot].intern({EventKind::kTimer, 0, timer}));
      if (monitors_.may_crash(identity(slot))) facts.faults.push_back(inputs_[slot].intern({EventKind::kCrash, 0, 0}));
    }
    return facts;
  }

  void react(std::uint32_t slot, std::uint32_t id, std::uint32_t input, std::vector<Reaction>& out) override {
    const Input what = inputs_[slot][input];
    if (what.kind == EventKind::kDeliver && !locals_[slot][id].at.up) return out.push_back({id, 0, true});  // lost
    Choices choices;
    const std::size_t before = out.size();
    do {
      const auto outcome = static_cast<std::uint32_t>(out.size() - before);
      limit_outcomes(slot, outcome);
      Local next = locals_[slot][id];
      effect_.clear();
      if (what.kind == EventKind::kCrash) {
        crash(slot, next);
      } else {
        const Effects<P>* effects = nullptr;
        const auto handler = [&] { effects = &step(slot, next, what, choices); };
        if (const Failure* failure = run_handler({slot, id, input}, outcome, choices, handler))
          return out.push_back({id, fail(*failure, next), true});
        release(slot, next, *effects, what);
      }
      const std::uint32_t after = intern_local(slot, std::move(next));
      inspect({slot, id, input}, after, effect_);
      out.push_back({after, effects_.intern(effect_), true});
    } while (choices.next_combination());
    const std::size_t uncut = out.size();
    if (!monitors_.may_crash(identity(slot))) return;
    for_each_cut(slot, id, what, [&](const world::Cut&, const Choices&, Local& next, const Effects<P>& effects) {
      limit_outcomes(slot, out.size() - uncut);
      effect_.clear();
      release(slot, next, effects, what);
      crash(slot, next);
      out.push_back({intern_local(slot, std::move(next)), effects_.intern(effect_), true, 1});
    });
  }

  std::size_t kind_of([[maybe_unused]] std::uint32_t id) const override {
    if constexpr (requires(const Message& message) { std::size_t{message.index()}; }) return payloads_[id].index();
    return 0;
  }
  const ProcessSet& byzantine() const override { return options_.byzantine; }

  std::uint32_t first_monitor() override { return 0; }

  std::uint32_t observe(std::uint32_t monitor, std::span<const std::uint32_t> outputs) override {
    const std::uint32_t next = monitors_.observe(monitor, outputs);
    count_encoding(monitors_.last_encoded_bytes());
    return next;
  }

  const MonitorTable<P>& monitors() const { return monitors_; }
  PropertySet tested() const { return monitors_.tested(); }
  Judgement judge(std::uint32_t monitor) const override { return monitors_.judge(monitor); }
  bool tolerates_stops(std::uint32_t monitor) const override { return !monitors_.stopped(monitor).empty(); }
  PropertySet unfulfilled(std::uint32_t monitor) const override { return unfulfilled_in(monitors_[monitor]); }

  std::uint32_t renamed_local(std::uint32_t slot, std::uint32_t id, const Renaming& renaming) override {
    Local local = locals_[slot][id];
    rename(local.at.state, renaming);
    rename(local.at.durable, renaming);
    local.signatures = signatures_.renamed(local.signatures, renaming, target(renaming, identities_[slot]));
    for (std::uint32_t& timer : local.armed) timer = renamed_timer(timer, renaming);
    std::sort(local.armed.begin(), local.armed.end());
    return intern_local(slot_of(target(renaming, identities_[slot])), std::move(local));
  }
  std::uint32_t renamed_input(std::uint32_t slot, std::uint32_t id, const Renaming& renaming) override {
    Input input = inputs_[slot][id];
    if (input.kind == EventKind::kDeliver || input.kind == EventKind::kInject) {
      Message message = payloads_[input.content];
      rename(message, renaming);
      input.content = intern_payload(message);
      input.from = target(renaming, ProcessId{input.from}).value;
    } else if (input.kind == EventKind::kTimer) {
      input.content = renamed_timer(input.content, renaming);
    }
    return inputs_[slot_of(target(renaming, identities_[slot]))].intern(input);
  }
  std::uint32_t renamed_output(std::uint32_t id, const Renaming& renaming) override {
    return monitors_.renamed_output(id, renaming);
  }
  std::uint32_t renamed_statement(std::uint32_t id, const Renaming& renaming) override {
    const Statement& statement = statements_[id];
    return intern_statement({statement.known.type, statement.rename(statement.known.bytes, renaming)},
                            statement.rename);
  }
  std::uint32_t renamed_monitor(std::uint32_t id, const Renaming& renaming) override {
    return monitors_.renamed(id, renaming);
  }
  std::uint64_t local_hash(std::uint32_t slot, std::uint32_t id) const override {
    return fingerprint_bytes(local_ids_[slot][id]);
  }
  std::uint32_t slot_of(ProcessId id) const override { return slot_of_[id.value]; }

  std::size_t bytes() const override {
    std::size_t sum = payload_ids_.bytes() + monitors_.bytes() + knowledge_.bytes() + shared_bytes();
    for (std::size_t slot = 0; slot < locals_.size(); ++slot)
      sum += inputs_[slot].bytes() + local_ids_[slot].bytes() * 2 + locals_[slot].capacity() * sizeof(Local);
    if constexpr (ErasedProcess<P>) {
      for (const std::vector<Local>& all : locals_)
        if (!all.empty()) sum += all.size() * (all[0].at.state.heap_bytes() + all[0].at.durable.heap_bytes());
    }
    return sum;
  }

  const typename P::Config& config() const { return *config_; }
  ProcessId identity(std::uint32_t slot) const override { return identities_[slot]; }
  const Message& payload(std::uint32_t id) const { return payloads_[id]; }
  const Timer& timer(std::uint32_t id) const { return timers_[id]; }
  const Local& local(std::uint32_t slot, std::uint32_t id) const { return locals_[slot][id]; }
  const Problem& monitor(std::uint32_t id) const { return monitors_[id]; }

  // Those that follow the protocol.
  ProcessSet correct_set() const {
    return world::without(ProcessSet::first(process_count(*config_)), options_.byzantine);
  }

  // The choices of the `outcome`-th reaction, and its cut.
  std::vector<std::uint64_t> choices_of(std::uint32_t slot, std::uint32_t id, std::uint32_t input,
                                        std::uint32_t outcome, world::Cut* cut = nullptr) {
    if (const FailedReaction* failed = failure_of(slot, id, input, outcome)) return failed->choices;
    Choices choices;
    do {
      Local next = locals_[slot][id];
      step(slot, next, inputs_[slot][input], choices);
      if (outcome-- == 0) return choices.taken();
    } while (choices.next_combination());
    for_each_cut(slot, id, inputs_[slot][input], [&](const world::Cut& made, const Choices& drawn, auto&, auto&) {
      if (outcome-- != 0) return;
      choices = Choices(drawn.taken());
      if (cut != nullptr) *cut = made;
    });
    return choices.taken();
  }

 private:
  // With the way to rename a statement whose type is known to its maker alone.
  struct Statement {
    KnownStatement known;
    StatementRenaming rename;
  };

  static ProcessId target(const Renaming& renaming, ProcessId id) {
    return id.value < renaming.size() ? renaming[id.value] : id;
  }

  template <class T>
  static const void* address_of(const T& value) {
    if constexpr (std::is_same_v<T, ErasedConfig>) return value.value.get();
    if constexpr (walk_detail::IsErased<T>) return value.data();
    return &value;
  }

  bool within_bounds([[maybe_unused]] std::uint32_t slot, [[maybe_unused]] std::uint32_t id) const override {
    if constexpr (requires(const typename P::State& state) { P::within_bounds(*config_, state); })
      return P::within_bounds(*config_, locals_[slot][id].at.state);
    return true;
  }

  // Gives up what a failed handler worked on, and returns the effect of its step.
  std::uint32_t fail(const Failure& failure, Local& local) {
    auto touched = std::make_unique<std::pair<Local, world::Stepper<P>>>(std::move(local), std::move(stepper_));
    discard(touched, failure);
    stepper_ = world::Stepper<P>(*config_);
    effect_.broken = failure_property();
    return effects_.intern(effect_);
  }

  const Effects<P>& step(std::uint32_t slot, Local& local, const Input& what, Choices& choices) {
    const ProcessId self = identities_[slot];
    choices.set_coins(options_.coins);
    switch (what.kind) {
      case EventKind::kDeliver:
      case EventKind::kInject:
        return stepper_.deliver(self, local.at, ProcessId{what.from}, payloads_[what.content], choices);
      case EventKind::kTimer:
        local.armed.erase(std::find(local.armed.begin(), local.armed.end(), what.content));
        if (options_.timer_firings != ExploreOptions::kUnlimited) ++local.firings;
        return stepper_.fire(self, local.at, timers_[what.content], choices);
      default:
        local.born = true;
        return stepper_.start(self, local.at, choices);
    }
  }

  template <class Visit>
  void for_each_cut(std::uint32_t slot, std::uint32_t id, const Input& what, const Visit& visit) {
    if (!may_cut_step<P>(*config_, options_, identities_[slot], what.kind)) return;
    const auto make = [&](const world::Cut& cut, Choices& choices) {
      Local next = locals_[slot][id];
      const Effects<P>& effects = step(slot, next, what, choices);
      if (stepper_.was_cut()) visit(cut, choices, next, effects);
    };
    try_cuts(stepper_, make, what.kind == EventKind::kStart, options_.has_old_crashes);
  }

  void crash(std::uint32_t slot, Local& local) {
    world::Stepper<P>::crash(local.at);
    local.armed.clear();
    monitors_.add_crash_or_restart(identities_[slot], effect_.outputs);
  }

  void release(std::uint32_t slot, Local& local, const Effects<P>& effects, const Input& what) {
    effect_.broken = signatures_.add_sent<P>(identities_[slot], effects, local.signatures);
    if (what.kind == EventKind::kRestart) monitors_.add_crash_or_restart(identities_[slot], effect_.outputs);
    for (const parley::Effect<P>& effect : effects) {
      if (const auto* send = std::get_if<Send<P>>(&effect)) {
        address(slot, send->to, intern_payload(send->message));
      } else if (const auto* broadcast = std::get_if<Broadcast<P>>(&effect)) {
        const std::uint32_t payload = intern_payload(broadcast->message);
        for (std::uint32_t to = 0; to < config_->n; ++to)
          if (to != identities_[slot].value) address(slot, ProcessId{to}, payload);
      } else if (const auto* multicast = std::get_if<Multicast<P>>(&effect)) {
        const std::uint32_t payload = intern_payload(multicast->message);
        multicast->to.for_each([&](ProcessId to) { address(slot, to, payload); });
      } else if (const auto* set = std::get_if<SetTimer<P>>(&effect)) {
        const std::uint32_t timer = intern_timer(set->timer);
        const auto place = std::lower_bound(local.armed.begin(), local.armed.end(), timer);
        if (place == local.armed.end() || *place != timer) local.armed.insert(place, timer);
      } else if (const auto* cancel = std::get_if<CancelTimer<P>>(&effect)) {
        std::erase(local.armed, intern_timer(cancel->timer));
      } else if (const auto* emit = std::get_if<Emit<P>>(&effect)) {
        effect_.outputs.push_back(monitors_.number_output(identities_[slot], emit->output));
      }
    }
  }

  // A message to a Byzantine process has no receiver but teaches the adversary the signed values in it.
  void address(std::uint32_t slot, ProcessId to, std::uint32_t payload) {
    if (to.value >= slot_of_.size()) return;
    const std::uint32_t receiver = slot_of_[to.value];
    if (receiver == kNoSlot) {
      effect_.answers_adversary = true;
      collect_statements(payloads_[payload], [&](KnownStatement statement, StatementRenaming rename_statement) {
        const std::uint32_t id = intern_statement(std::move(statement), rename_statement);
        if (std::ranges::count(effect_.learned, id) == 0) effect_.learned.push_back(id);
      });
      return;
    }
    effect_.sent.push_back(
        {receiver, inputs_[receiver].intern({EventKind::kDeliver, identities_[slot].value, payload})});
  }

  std::vector<std::uint32_t> make_alphabet(std::uint32_t knowledge) override {
    std::vector<KnownStatement> known;
    for (const std::uint32_t id : knowledge_[knowledge]) known.push_back(statements_[id].known);
    Domain domain;
    domain.values = options_.values;
    domain.processes = process_count(*config_);
    domain.signers = options_.byzantine;
    domain.known = known;
    domain.max_sequence = options_.max_sequence;
    std::vector<std::uint32_t> payloads;
    for (const Message& message : alphabet_of<P>(*config_, domain)) payloads.push_back(intern_payload(message));
    return payloads;
  }

  template <class T>
  static std::span<const std::byte> bytes_of(const T& value, Bytes& scratch) {
    scratch.clear();
    encode_part(value, scratch);
    return scratch;
  }
  // Numbers `value` by its canonical bytes and keeps it under its number.
  template <class T, class Value>
  std::uint32_t keep(Interner<std::byte>& ids, std::vector<T>& values, Value&& value) {
    const auto place = ids.intern(bytes_of(value, scratch_));
    count_encoding(scratch_.size());
    if (place.fresh) values.push_back(std::forward<Value>(value));
    return place.id;
  }
  std::uint32_t intern_local(std::uint32_t slot, Local&& local) {
    return keep(local_ids_[slot], locals_[slot], std::move(local));
  }
  std::uint32_t intern_payload(const Message& message) { return keep(payload_ids_, payloads_, message); }
  std::uint32_t intern_timer(const Timer& timer) { return keep(timer_ids_, timers_, timer); }
  std::uint32_t renamed_timer(std::uint32_t id, const Renaming& renaming) {
    Timer timer = timers_[id];
    rename(timer, renaming);
    return intern_timer(timer);
  }
  std::uint32_t intern_statement(KnownStatement statement, StatementRenaming rename_statement) {
    const auto place = statement_ids_.intern(
        bytes_of(std::pair{std::string(statement.type),
                           std::string(reinterpret_cast<const char*>(statement.bytes.data()), statement.bytes.size())},
                 scratch_));
    if (place.fresh) statements_.push_back({std::move(statement), rename_statement});
    return place.id;
  }

  const typename P::Config* config_;
  const ExploreOptions& options_;
  world::Stepper<P> stepper_;
  MonitorTable<P> monitors_;
  std::vector<std::uint32_t> slot_of_;  // by process; kNoSlot for Byzantine ones
  std::vector<ProcessId> identities_;   // by slot
  std::vector<Interner<std::byte>> local_ids_;
  std::vector<std::vector<Local>> locals_;  // by slot and number
  Interner<std::byte> payload_ids_, timer_ids_, statement_ids_;
  std::vector<Message> payloads_;
  std::vector<Timer> timers_;
  std::vector<Statement> statements_;
  SignatureHistory signatures_{invariants_.signature_rules()};
  Effect effect_;
  Bytes scratch_;
};

}  // namespace parley::explore
