// Byzantine agreement on a bit in rounds of proposal, prevote and precommit, with locks, after Tendermint. With
// `keeps_lock` off, a process that has precommitted one bit prevotes for the other in the next round.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/core/process.hpp"

namespace parley::two_rounds {

inline constexpr std::uint32_t kRounds = 2;

struct Proposal {
  std::uint32_t round = 0;
  std::uint32_t bit = 0;
};
struct Prevote {
  std::uint32_t round = 0;
  std::uint32_t bit = 0;
};
struct Precommit {
  std::uint32_t round = 0;
  std::uint32_t bit = 0;
};
struct Decided {
  std::uint32_t bit = 0;
};

struct Agreement {
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "correct processes decide the same bit"}};
  std::array<bool, 2> decided{};

  void observe(ProcessId, const Decided& output) { decided[output.bit] = true; }
  PropertySet broken() const { return decided[0] && decided[1] ? PropertySet::of(0) : PropertySet{}; }
  PropertySet witnessed() const { return {}; }
  PropertySet unfulfilled() const { return {}; }
};

struct Protocol {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    bool keeps_lock = true;
  };
  struct Round {
    std::optional<std::uint32_t> proposal;
    std::array<ProcessSet, 2> prevotes{};  // by bit
    std::array<ProcessSet, 2> precommits{};
    bool prevoted = false;
    bool precommitted = false;
  };
  struct State {
    std::uint32_t round = 0;
    std::optional<std::uint32_t> lock;
    bool decided = false;
    std::array<Round, kRounds> rounds{};
  };
  struct Timer {};
  using Message = std::variant<Proposal, Prevote, Precommit>;
  using Output = Decided;
  using Problem = Agreement;
  using Durable = NoDurable;
  using Record = NoRecord;
  static constexpr std::string_view kName = "two_rounds";

  static void begin_round(State& state, Context<Protocol>& context) {
    if (state.round + 1 < kRounds) context.set_timer(Timer{}, Ticks{100});
    if (context.self().value != state.round) return;
    state.rounds[state.round].proposal = state.lock.value_or(state.round % 2);
    context.broadcast(Proposal{state.round, *state.rounds[state.round].proposal});
  }

  static void advance(const Config& config, State& state, Context<Protocol>& context) {
    const std::uint32_t quorum = config.n - config.t;
    Round& now = state.rounds[state.round];
    if (now.proposal && !now.prevoted && (!config.keeps_lock || !state.lock || state.lock == now.proposal)) {
      now.prevoted = true;
      now.prevotes[*now.proposal].insert(context.self());
      context.broadcast(Prevote{state.round, *now.proposal});
    }
    for (std::uint32_t bit = 0; bit < 2; ++bit) {
      if (!now.precommitted && now.prevotes[bit].size() >= quorum) {
        now.precommitted = true;
        state.lock = bit;
        now.precommits[bit].insert(context.self());
        context.broadcast(Precommit{state.round, bit});
      }
      if (!state.decided && now.precommits[bit].size() >= quorum) {
        state.decided = true;
        context.emit(Decided{bit});
      }
    }
  }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    begin_round(state, context);
    advance(config, state, context);
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    const auto [round, bit] = std::visit([](const auto& any) { return std::pair{any.round, any.bit}; }, message);
    if (round >= kRounds || bit > 1) return;
    Round& then = state.rounds[round];
    if (std::holds_alternative<Proposal>(message) && from.value == round && !then.proposal) then.proposal = bit;
    if (std::holds_alternative<Prevote>(message)) then.prevotes[bit].insert(from);
    if (std::holds_alternative<Precommit>(message)) then.precommits[bit].insert(from);
    advance(config, state, context);
  }
  static void on_timer(const Config& config, State& state, const Timer&, Context<Protocol>& context) {
    ++state.round;
    on_start(config, state, context);
  }
  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
  static std::optional<ConfigProblem> validate(const Config& config) { return check_resilience(config.n, config.t, 3); }
};

}  // namespace parley::two_rounds
