// One decision in the style of Istanbul BFT, with slips that only a leader's lie and its votes together can exploit.
#pragma once

#include "examples/flaws/certificate.hpp"
#include "protocols/core/problems/consensus.hpp"
#include "protocols/core/process.hpp"

namespace parley::locking {

enum class Slip : std::uint8_t { kNone, kProofOfAnyValue, kChangesOfAnyRound, kLockNotRenewed, kCommitsOfAnyRound };

inline constexpr std::uint32_t kLastRound = 12;
inline constexpr std::uint32_t kValues = 8;

struct Prepare {
  std::uint32_t round = 0;
  std::uint32_t value = 0;
};
struct Commit {
  std::uint32_t round = 0;
  std::uint32_t value = 0;
};
struct Lock {
  std::uint32_t round = 0;
  std::uint32_t value = 0;
  std::vector<Signed<Prepare>> proof;
};
struct Change {
  std::uint32_t round = 0;
  std::optional<Lock> lock;
};
struct Propose {
  std::uint32_t round = 0;
  std::uint32_t value = 0;
  std::vector<Signed<Change>> changes;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    Slip slip = Slip::kNone;
  };
  struct State {
    std::uint32_t round = 0;
    bool has_prepared = false;
    std::optional<Lock> lock;
    std::optional<std::uint32_t> decision;
    std::map<std::uint32_t, std::vector<Signed<Prepare>>> prepares;
    std::map<std::pair<std::uint32_t, std::uint32_t>, ProcessSet> commits;
    std::map<std::uint32_t, std::vector<Signed<Change>>> changes;
  };
  struct Timer {};
  using Message = std::variant<Propose, Signed<Prepare>, Commit, Signed<Change>>;
  using Output = problems::ValueDecided;
  using Problem = problems::Consensus;
  using Durable = NoDurable;
  using Record = NoRecord;
  static constexpr std::string_view kName = "locking";

  struct Replica {
    const Config& config;
    State& state;
    Context<Protocol>& context;

    std::uint32_t quorum() const { return config.n - config.t; }
    ProcessId leader(std::uint32_t round) const { return ProcessId{round % config.n}; }
    bool is_valid(const Change& change) const {
      const std::optional<Lock>& lock = change.lock;
      const auto fits = [&](const Prepare& vote) {
        return vote.round == lock->round && (vote.value == lock->value || config.slip == Slip::kProofOfAnyValue);
      };
      return !lock || (lock->round < change.round && flaws::is_quorum(lock->proof, quorum(), fits));
    }
    static std::uint32_t locked_or(const std::vector<Signed<Change>>& changes, std::uint32_t value) {
      const Lock* best = nullptr;
      for (const Signed<Change>& change : changes)
        if (const auto& lock = change.statement().lock; lock && (best == nullptr || lock->round > best->round))
          best = &*lock;
      return best != nullptr ? best->value : value;
    }
    template <class Body>
    void send_to_all(const Body& body) {
      context.broadcast(body);
      receive(context.self(), body);
    }
    void enter(std::uint32_t round) {
      state.round = round;
      state.has_prepared = false;
      if (!state.decision && round < kLastRound) context.set_timer(Timer{}, Ticks{30});
    }
    void change_to(std::uint32_t round) {
      enter(round);
      send_to_all(context.sign(Change{round, state.lock}));
    }

    void receive(ProcessId from, const Propose& proposal) {
      if (from != leader(proposal.round) || proposal.round > kLastRound || proposal.value >= kValues) return;
      if (proposal.round < state.round + (state.has_prepared ? 1 : 0)) return;
      const auto fits = [&](const Change& change) {
        return (change.round == proposal.round || config.slip == Slip::kChangesOfAnyRound) && is_valid(change);
      };
      if (proposal.round > 0 && !flaws::is_quorum(proposal.changes, quorum(), fits)) return;
      if (locked_or(proposal.changes, proposal.value) != proposal.value) return;
      if (proposal.round > state.round) enter(proposal.round);
      state.has_prepared = true;
      send_to_all(context.sign(Prepare{proposal.round, proposal.value}));
    }
    void receive(ProcessId /*from*/, const Signed<Prepare>& vote) {
      const auto [round, value] = vote.statement();
      if (round > kLastRound || !flaws::add_signer(state.prepares[round], vote) || round != state.round) return;
      Lock lock{round, value, {}};
      for (const Signed<Prepare>& other : state.prepares[round])
        if (other.statement().value == value) lock.proof.push_back(other);
      if (lock.proof.size() < quorum() || (state.lock && state.lock->round == round)) return;
      if (!state.lock || state.lock->value != value || config.slip != Slip::kLockNotRenewed) state.lock = lock;
      send_to_all(Commit{round, value});
    }
    void receive(ProcessId from, const Commit& commit) {
      ProcessSet& senders = state.commits[{config.slip == Slip::kCommitsOfAnyRound ? 0 : commit.round, commit.value}];
      senders.insert(from);
      if (senders.size() < quorum() || state.decision) return;
      state.decision = commit.value;
      context.emit({commit.value});
      context.cancel_timer(Timer{});
    }
    void receive(ProcessId /*from*/, const Signed<Change>& change) {
      const std::uint32_t round = change.statement().round;
      if (round == 0 || round < state.round || round > kLastRound || !is_valid(change.statement())) return;
      std::vector<Signed<Change>>& changes = state.changes[round];
      if (!flaws::add_signer(changes, change)) return;
      if (round > state.round && changes.size() > config.t) change_to(round);
      if (round == state.round && leader(round) == context.self() && changes.size() >= quorum() && !state.has_prepared)
        send_to_all(Propose{round, locked_or(changes, context.self().value), changes});
    }
  };

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    Replica replica{config, state, context};
    replica.enter(0);
    if (context.self() == replica.leader(0)) replica.send_to_all(Propose{});
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    std::visit([&](const auto& body) { Replica{config, state, context}.receive(from, body); }, message);
  }
  static void on_timer(const Config& config, State& state, const Timer&, Context<Protocol>& context) {
    Replica{config, state, context}.change_to(state.round + 1);
  }
  static std::optional<ConfigProblem> validate(const Config& config) { return check_resilience(config.n, config.t, 3); }
  static Problem problem(const Config&, const ProcessSet&) {
    Problem monitor;
    for (std::uint32_t value = 0; value < kValues; ++value) monitor.proposed.push_back(value);
    return monitor;
  }
};

}  // namespace parley::locking
