// Tendermint as of 2016, for one height. A proposer without a lock proposes a value of its own. A Byzantine validator
// completes each polka for one validator at the last moment, so the lock moves on for ever. The twin proposes the value
// of the latest polka that it knows.
#pragma once

#include "../../decision.hpp"
#include "../../views.hpp"

namespace parley::tendermint16 {

struct Prevote {
  std::uint32_t round = 0;
  std::uint32_t value = 0;
};
struct Precommit {
  std::uint32_t round = 0;
  std::uint32_t value = 0;
};
struct Proposal {
  std::uint32_t round = 0;
  std::uint32_t value = 0;
  Certificate<Prevote> polka;
};
struct Prevoted {
  Signed<Prevote> vote;
};
struct Precommitted {
  Signed<Precommit> vote;
};
struct Polka {
  Certificate<Prevote> votes;
};
struct Decide {
  Certificate<Precommit> votes;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    Stake stake;
    bool fixed = false;
    std::uint32_t delta = 2;
    std::uint32_t deadline = 0;  // 0: none
  };
  using Key = std::pair<std::uint32_t, std::uint32_t>;  // round and value
  struct State {
    std::uint32_t round = 0;
    views::Wishes wishes;
    std::optional<Prevote> lock;
    Certificate<Prevote> polka;  // the latest
    std::map<std::uint32_t, std::uint32_t> proposals;
    std::map<Key, Certificate<Prevote>> prevotes;
    std::map<Key, Certificate<Precommit>> precommits;
    bool prevoted = false;
    bool precommitted = false;
    bool decided = false;
  };
  enum class Timer : std::uint8_t { kPrevotes, kRound };
  using Message = std::variant<views::Wish, Proposal, Prevoted, Precommitted, Polka, Decide>;
  using Output = decision::Output;
  using Problem = decision::Properties;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "tendermint16";

  static void tell_all(const Config& config, State& state, const Message& message, Ctx& context) {
    context.broadcast(message);
    on_message(config, state, context.self(), message, context);
  }

  static std::uint32_t value_to_propose(const Config& config, const State& state, ProcessId self) {
    if (config.fixed && !state.polka.empty()) return state.polka.statement().value;  // FLAW
    return state.lock ? state.lock->value : self.value;
  }

  static void enter(const Config& config, State& state, std::uint32_t round, Ctx& context) {
    state.round = round;
    state.prevoted = state.precommitted = false;
    std::erase_if(state.proposals, [&](const auto& entry) { return entry.first < round; });
    std::erase_if(state.prevotes, [&](const auto& entry) { return entry.first.first < round; });
    std::erase_if(state.precommits, [&](const auto& entry) { return entry.first.first < round; });
    if (config.deadline != 0 && round >= config.deadline) context.emit(decision::Overdue{});
    context.cancel_timer(Timer::kRound);
    context.set_timer(Timer::kPrevotes, Ticks{std::uint64_t{6} * config.delta});
    if (Committee(config).leader(round) == context.self()) {
      tell_all(config, state, Proposal{round, value_to_propose(config, state, context.self()), state.polka}, context);
    }
  }

  static void learn(const Config& config, State& state, const Certificate<Prevote>& votes, Ctx& context) {
    if (!votes.has_quorum(config)) return;
    if (!state.polka.empty() && state.polka.statement().round >= votes.statement().round) return;
    state.polka = votes;
    context.broadcast(Polka{votes});  // gossip
  }

  static void decide(const Config& config, State& state, const Certificate<Precommit>& votes, Ctx& context) {
    if (!votes.has_quorum(config)) return;
    state.decided = true;
    context.cancel_timer(Timer::kPrevotes);
    context.cancel_timer(Timer::kRound);
    context.broadcast(Decide{votes});
    context.emit(decision::Decided{votes.statement().value});
  }

  static void advance(const Config& config, State& state, Ctx& context) {
    if (state.decided) return;
    if (!state.polka.empty()) {
      const Prevote polka = state.polka.statement();
      if (state.lock && state.lock->round < polka.round && polka.round <= state.round &&
          state.lock->value != polka.value)
        state.lock.reset();
      if (polka.round == state.round && !state.precommitted) {
        state.precommitted = true;
        state.lock = polka;
        return tell_all(config, state, Precommitted{context.sign(Precommit{polka.round, polka.value})}, context);
      }
    }
    if (!state.prevoted && state.proposals.contains(state.round)) {
      state.prevoted = true;
      const std::uint32_t value = state.lock ? state.lock->value : state.proposals[state.round];
      tell_all(config, state, Prevoted{context.sign(Prevote{state.round, value})}, context);
    }
  }

  static void synchronise(const Config& config, State& state, Ctx& context) {
    const std::uint32_t round = state.wishes.settle(config, context);
    if (round > state.round) enter(config, state, round, context);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message, Ctx& context) {
    if (state.decided) return;
    if (const auto* wish = std::get_if<views::Wish>(&message)) {
      state.wishes.note(from, wish->view);
      synchronise(config, state, context);
    } else if (const auto* proposal = std::get_if<Proposal>(&message)) {
      if (proposal->round < state.round || from != Committee(config).leader(proposal->round)) return;
      learn(config, state, proposal->polka, context);
      state.proposals.emplace(proposal->round, proposal->value);
    } else if (const auto* prevote = std::get_if<Prevoted>(&message)) {
      auto& votes = state.prevotes[{prevote->vote.statement().round, prevote->vote.statement().value}];
      if (votes.add(config, prevote->vote)) learn(config, state, votes, context);
    } else if (const auto* precommit = std::get_if<Precommitted>(&message)) {
      auto& votes = state.precommits[{precommit->vote.statement().round, precommit->vote.statement().value}];
      if (votes.add(config, precommit->vote)) decide(config, state, votes, context);
    } else if (const auto* polka = std::get_if<Polka>(&message)) {
      learn(config, state, polka->votes, context);
    } else {
      decide(config, state, std::get<Decide>(message).votes, context);
    }
    advance(config, state, context);
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Ctx& context) {
    if (timer == Timer::kPrevotes) {
      state.prevoted = state.precommitted = true;  // for nil
      return context.set_timer(Timer::kRound, Ticks{std::uint64_t{4} * config.delta});
    }
    state.wishes.wish(state.round + 1, context);
    synchronise(config, state, context);
    advance(config, state, context);
  }

  static void on_start(const Config& config, State& state, Ctx& context) { enter(config, state, 0, context); }
  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static Problem problem(const Config& config, const ProcessSet& correct) {
    return {correct, config.deadline != 0, {}, false};
  }
  static std::optional<ConfigProblem> validate(const Config& config) { return Committee(config).validate(config.t); }
};
static_assert(Process<Protocol>);

}  // namespace parley::tendermint16
