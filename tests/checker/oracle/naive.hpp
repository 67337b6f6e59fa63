// Enumerates every run that docs/fault-model.md allows, with no reduction. Time passes in half ticks, so that an event
// can fall between two others.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <unordered_set>

#include "tests/checker/oracle/program.hpp"

namespace oracle {

struct Truth {
  bool is_safe = true;
  bool is_live = true;
  bool operator==(const Truth&) const = default;
};

inline constexpr unsigned kUnlimited = 99;  // duplicates

class Naive {
 public:
  // None if there are more states than that.
  static std::optional<Truth> decide(const Program& program, std::size_t most_states) {
    Naive naive(program);
    const bool tosses = !program.faults.has_clocks && std::ranges::count(program.rules, If::kCoin, &Rule::guard) > 0;
    for (naive.coins_ = 0; naive.coins_ < (tosses ? 4U : 1U); ++naive.coins_)
      for (naive.stopping_ = program.faults.stops > 0 ? 0 : program.n; naive.stopping_ <= program.n; ++naive.stopping_)
        if (!naive.search(most_states)) return std::nullopt;
    return naive.truth_;
  }

 private:
  static constexpr unsigned kHalves = 2;

  enum class Life : std::uint8_t { kUnborn, kUp, kDown, kStopped };
  struct Process {
    Life life = Life::kUnborn;
    Memory memory;
    unsigned disk = 0;
    std::array<unsigned, kTimers> timers{};  // 0: not set; else one more than the time left
    bool has_decided = false;
    unsigned clock = 0;
    unsigned asleep = 0;  // the time left of its pause
    unsigned slept = 0;   // ticks
    unsigned heard = 0;   // under gossip, a bit for each topic of the Byzantine process
  };
  struct Message {
    unsigned from = 0;
    unsigned to = 0;
    unsigned topic = 0;
    unsigned age = 0;
    auto operator<=>(const Message&) const = default;  // NOLINT(modernize-use-nullptr)
  };
  struct State {
    std::array<Process, 3> processes;
    std::vector<Message> network;
    unsigned decisions = 0;  // a bit for each value
    unsigned restarts = 0;
    unsigned duplicates = 0;
  };

  explicit Naive(const Program& program)
      : program_(program), faults_(program.faults), runners_(program.n - (faults_.has_byzantine ? 1 : 0)) {}

  bool search(std::size_t most_states) {
    seen_.clear();
    for (add({}); !open_.empty() && seen_.size() <= most_states;) {
      const State state = std::move(open_.back());
      open_.pop_back();
      check(state);
      expand(state);
    }
    return open_.empty();
  }

  void add(State state) {
    std::ranges::stable_sort(state.network, {}, [&](const Message& one) {
      return faults_.fifo ? Message{one.from, one.to} : one;
    });
    std::string key;
    const auto put = [&](auto... parts) { key.append({static_cast<char>(parts)...}); };
    for (const Process& one : state.processes)
      put(one.life, one.memory.fired, one.disk, one.timers[0], one.timers[1], one.has_decided, one.clock, one.asleep,
          one.slept, one.heard);
    put(state.decisions, state.restarts, state.duplicates);
    for (const Message& one : state.network) put(one.from, one.to, one.topic, one.age);
    if (seen_.insert(key).second) open_.push_back(std::move(state));
  }

  bool may_stop(const State& state, unsigned id) const {
    return id == stopping_ && (!faults_.awaits_decision || state.decisions != 0);
  }
  bool is_corrupted(const State& state, unsigned id) const {
    return faults_.corrupts && id < runners_ && state.processes[id].life == Life::kStopped;
  }

  void check(const State& state) {
    truth_.is_safe &= state.decisions != 3;
    bool has_ended = state.network.empty();
    bool have_decided = true;
    for (unsigned id = 0; id < runners_; ++id) {
      const Process& one = state.processes[id];
      has_ended &= one.life == (may_stop(state, id) ? Life::kStopped : Life::kUp) && one.timers[0] + one.timers[1] == 0;
      have_decided &= id == stopping_ || id >= program_.deciders || one.has_decided;
    }
    truth_.is_live &= !has_ended || have_decided;
  }

  void expand(const State& state) {
    for (unsigned id = 0; id < runners_; ++id)
      if (state.processes[id].life == Life::kUnborn) return start_first(state, id);
    const bool is_overdue = faults_.delta > 0 && std::ranges::any_of(state.network, [&](const Message& one) {
                              return one.age == faults_.delta * kHalves && state.processes[one.to].asleep == 0;
                            });
    bool may_wait = faults_.timed && !is_overdue;
    for (unsigned id = 0; id < runners_; ++id) {
      const Process& process = state.processes[id];
      if (process.life == Life::kDown) start(state, id);
      if (process.life != Life::kUp || process.asleep > 0) continue;
      crash(state, id);
      if (!is_overdue) pause(state, id);
      for (unsigned topic = 0; topic < kTopics; ++topic) {
        if (faults_.has_byzantine) tell(state, id, topic);
        if (is_corrupted(state, stopping_)) step(state, id, {On::kMessage, topic, stopping_});
      }
      for (unsigned timer = 0; timer < kTimers; ++timer) {
        if (process.timers[timer] != 1 || is_overdue) continue;
        may_wait = false;
        State next = state;
        next.processes[id].timers[timer] = 0;
        step(next, id, {On::kTimer, timer});
      }
    }
    for (std::size_t index = 0; index < state.network.size(); ++index) take_message(state, index);
    if (may_wait) wait(state);
  }

  // What is due at this instant happens first.
  void pause(State state, unsigned id) {
    Process& process = state.processes[id];
    while (process.slept++ < faults_.pause && std::ranges::count(process.timers, 1U) == 0) {
      process.asleep += kHalves;
      add(state);
    }
  }

  void tell(State state, unsigned id, unsigned topic) {
    // Gossip that no rule reads would only multiply the states.
    const auto reads = [&](const Rule& rule) {
      return rule.on == On::kMessage && rule.subject == topic && (rule.from == kAnybody || rule.from == runners_);
    };
    if (faults_.gossip && std::ranges::none_of(program_.rules, reads)) return;
    const auto has_heard = [&](const Process& one) { return (one.heard >> topic & 1) != 0; };
    for (unsigned to = 0; to < runners_ && faults_.gossip && std::ranges::none_of(state.processes, has_heard); ++to)
      if (to != id) state.network.push_back({runners_, to, topic});
    state.processes[id].heard |= faults_.gossip ? 1U << topic : 0;
    step(state, id, {On::kMessage, topic, runners_});
  }

  void take_message(State state, std::size_t index) {
    const Message message = state.network[index];
    if (faults_.fifo && index > 0 && state.network[index - 1].from == message.from &&
        state.network[index - 1].to == message.to)
      return;
    if ((faults_.timed && message.age < kHalves) || state.processes[message.to].asleep > 0) return;
    const bool is_up = state.processes[message.to].life == Life::kUp;
    if (is_up && state.duplicates < faults_.duplicates) {
      State next = state;
      next.duplicates += faults_.duplicates == kUnlimited ? 0 : 1;
      step(next, message.to, {On::kMessage, message.topic, message.from});
    }
    state.network.erase(state.network.begin() + static_cast<std::ptrdiff_t>(index));
    if (faults_.loses || !is_up || is_corrupted(state, message.from)) add(state);
    if (message.from == runners_)
      return (state.processes[message.to].heard >> message.topic & 1) != 0 ? add(state)
                                                                           : tell(state, message.to, message.topic);
    if (is_up) step(state, message.to, {On::kMessage, message.topic, message.from});
  }

  void wait(State state) {
    for (Message& message : state.network) message.age += message.age < std::max(faults_.delta, 1U) * kHalves ? 1U : 0U;
    for (Process& process : state.processes) {
      for (unsigned& timer : process.timers) timer -= timer > 0 && process.asleep == 0 ? 1U : 0U;
      process.asleep -= process.asleep > 0 ? 1U : 0U;
      process.clock += faults_.has_clocks && process.clock < deadline(1) * kHalves ? 1U : 0U;
    }
    add(std::move(state));
  }

  void start_first(State state, unsigned id) {
    for (unsigned& clock = state.processes[id].clock; clock <= faults_.offset * kHalves; clock += kHalves)
      start(state, id);
  }

  void start(State state, unsigned id) {
    state.processes[id].life = Life::kUp;
    state.processes[id].memory = {0, state.processes[id].disk};
    step(state, id, {});
  }

  void crash(State state, unsigned id) {
    Process& process = state.processes[id];
    process = {Life::kStopped, {}, process.disk, {}, process.has_decided};
    if (may_stop(state, id)) add(state);
    process.life = Life::kDown;
    if (state.restarts++ < faults_.restarts) add(state);
  }

  void step(const State& before, unsigned id, Input input) {
    bool has_chosen = false;
    for (const bool choice : {false, true}) {
      if (choice && !has_chosen) return;
      State state = before;
      const auto draw = [&](If guard, unsigned coin) {
        has_chosen |= guard == If::kChoice;
        if (guard == If::kCoin && faults_.has_clocks) return state.processes[id].clock >= deadline(coin) * kHalves;
        return guard == If::kChoice ? choice : (coins_ >> coin & 1) != 0;
      };
      for (const Act& act : react(program_, id, state.processes[id].memory, input, draw)) {
        crash(state, id);
        for (unsigned reached = 1; act.what == Do::kBroadcast && !faults_.gossip && reached < 1U << runners_;
             ++reached) {
          State cut = state;
          perform(cut, id, act, reached);
          crash(cut, id);
        }
        perform(state, id, act, ~0U);
      }
      add(std::move(state));
    }
  }

  void perform(State& state, unsigned id, const Act& act, unsigned reached) const {
    Process& process = state.processes[id];
    for (unsigned to = 0; to < runners_; ++to)
      if (act.what == Do::kBroadcast ? to != id && (reached >> to & 1) != 0 : act.what == Do::kSend && to == act.other)
        state.network.push_back({id, to, act.value});
    if (act.what == Do::kWrite) process.disk |= 1U << act.value;
    if (act.what == Do::kSet) process.timers[act.value] = 1 + (faults_.timed ? act.other * kHalves : 0);
    if (act.what == Do::kCancel) process.timers[act.value] = 0;
    if (act.what != Do::kDecide || id >= program_.deciders || (id == stopping_ && !program_.has_disk)) return;
    state.decisions |= 1U << act.value;
    process.has_decided = true;
  }

  const Program& program_;
  const Faults& faults_;
  unsigned runners_;
  unsigned coins_ = 0;
  unsigned stopping_ = 0;  // the process that stops for good; n: none
  std::unordered_set<std::string> seen_;
  std::vector<State> open_;
  Truth truth_;
};

}  // namespace oracle
