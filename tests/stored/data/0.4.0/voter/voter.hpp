// Process 0 votes for the first other process that asks it, and buffers requests for later rounds.
#pragma once

#include <set>

#include "parley/protocol.hpp"

namespace parley::voter {

enum class Flaw : std::uint8_t { kNone, kForgets, kSendsFirst, kKeepsAll, kAppliesOwnId };

struct Ask {
  std::uint32_t round = 0;
};
struct Vote {
  std::uint32_t round = 0;
  ProcessId candidate;
};
struct Voted {
  std::optional<ProcessId> candidate;
};
inline void apply(Voted& durable, const Voted& record) {
  durable = record;
}

struct Store {
  std::uint32_t applied = 0;
  std::uint32_t value = 0;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 0;
    ProcessId voter = {};
    Flaw flaw = Flaw::kNone;
  };
  struct State {
    Voted voted;
    std::set<std::uint32_t> later = {};
    std::optional<Store> store = {};
  };
  using Durable = Voted;
  using Record = Voted;
  using Message = std::variant<Ask, Signed<Vote>>;
  using Output = std::uint32_t;
  struct Problem {
    static constexpr std::array kProperties{PropertyInfo{"first_round", PropertyKind::kAlways, "votes are in round 0"}};
    bool is_late = false;
    void observe(ProcessId, std::uint32_t round) { is_late |= round != 0; }
    PropertySet broken() const { return PropertySet::of_if(is_late, 0); }
  };

  static constexpr std::string_view kName = "voter";
  static constexpr std::array kInvariants{signs_once<Vote, &Vote::round>("one_vote"),
                                          same_state_at<State, &Store::applied, &Store::value>(),
                                          bounded_memory<State, &State::later, 200>()};

  static State initial(const Config&, ProcessId, const Durable& durable) { return {durable}; }

  static void on_start(const Config& config, State&, Context<Protocol>& context) {
    if (context.self() != config.voter) context.send(config.voter, Ask{});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    const auto* ask = std::get_if<Ask>(&message);
    if (ask == nullptr) {
      state.store = {1, config.flaw == Flaw::kAppliesOwnId ? context.self().value : 7};
    } else if (ask->round > 0) {
      if (ask->round <= 200 || config.flaw == Flaw::kKeepsAll) state.later.insert(ask->round);
    } else if (context.self() == config.voter) {
      if (!state.voted.candidate) state.voted = {from};
      // Signing before the write is harmless; sending is not.
      const Signed<Vote> vote = context.sign(Vote{0, *state.voted.candidate});
      if (config.flaw == Flaw::kSendsFirst) context.broadcast(vote);
      if (config.flaw != Flaw::kForgets) context.persist(state.voted);
      if (config.flaw != Flaw::kSendsFirst) context.broadcast(vote);
      context.emit(ask->round);
    }
  }
};

}  // namespace parley::voter
