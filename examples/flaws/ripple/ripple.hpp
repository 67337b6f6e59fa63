// One ledger of Ripple's consensus. Each node listens to its own list of nodes, and needs 80% of them. The white paper
// asks that lists overlap by 20%. Here they overlap by 60%, and a fifth of a list can fork the ledger. In the twin, all
// nodes have the same list.
#pragma once

#include "protocols/core/process.hpp"

namespace parley::ripple {

using Transactions = std::set<std::uint32_t>;
struct Position {
  std::uint32_t round = 0;
  Transactions transactions;
};
struct Validation {
  Transactions ledger;
};
struct Validated {
  Transactions ledger;
};

struct Properties {
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "correct nodes fully validate the same ledger"},
      PropertyInfo{"validation", PropertyKind::kSometimes, "a correct node fully validates a ledger"}};
  std::set<Transactions> ledgers;
  void observe(ProcessId, const Validated& output) { ledgers.insert(output.ledger); }
  PropertySet broken() const { return PropertySet::of_if(ledgers.size() > 1, 0); }
  PropertySet witnessed() const { return PropertySet::of_if(!ledgers.empty(), 1); }
  PropertySet unfulfilled() const { return {}; }
};

struct Protocol {
  struct Config {
    std::uint32_t n = 7;
    std::uint32_t t = 1;
    bool fixed = false;
  };
  struct State {
    std::map<ProcessId, Position> positions;
    std::map<ProcessId, Transactions> validations;
    bool validated = false;
  };
  struct Timer {};
  using Message = std::variant<Position, Validation>;
  using Output = Validated;
  using Problem = Properties;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "ripple";

  static std::uint32_t list_size(const Config& config) { return config.fixed ? config.n : config.n * 5 / 7; }  // FLAW
  static bool trusts(const Config& config, ProcessId self, ProcessId other) {
    return 2 * self.value < config.n ? other.value < list_size(config) : other.value >= config.n - list_size(config);
  }
  static bool enough(const Config& config, std::size_t count) {
    return 5 * count >= std::size_t{4} * list_size(config);
  }

  static void on_start(const Config&, State& state, Ctx& context) {
    context.broadcast(state.positions[context.self()] = Position{0, {static_cast<std::uint32_t>(context.choose(2))}});
    context.set_timer(Timer{}, Ticks{10});
  }

  static void on_timer(const Config& config, State& state, const Timer&, Ctx& context) {
    static constexpr std::array<std::size_t, 4> kPercent{50, 65, 70, 95};
    Position& own = state.positions[context.self()];
    std::map<std::uint32_t, std::size_t> support;
    std::size_t agreeing = 0;
    for (const auto& [id, position] : state.positions) {
      agreeing += position.transactions == own.transactions;
      for (const std::uint32_t transaction : position.transactions) ++support[transaction];
    }
    if (enough(config, agreeing)) {
      context.broadcast(Validation{own.transactions});
      return on_message(config, state, context.self(), Validation{own.transactions}, context);
    }
    Position next{own.round + 1, {}};
    for (const auto& [transaction, count] : support) {
      if (100 * count > kPercent[std::min(own.round, 3U)] * state.positions.size())
        next.transactions.insert(transaction);
    }
    if (next.transactions != own.transactions) context.broadcast(next);
    own = next;
    if (own.round < 8) context.set_timer(Timer{}, Ticks{10});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message, Ctx& context) {
    if (!trusts(config, context.self(), from)) return;
    if (const auto* position = std::get_if<Position>(&message)) {
      if (!state.positions.contains(from) || state.positions[from].round < position->round)
        state.positions[from] = *position;
      return;
    }
    const Transactions& ledger = state.validations.emplace(from, std::get<Validation>(message).ledger).first->second;
    std::size_t count = 0;
    for (const auto& [id, other] : state.validations) count += other == ledger;
    if (state.validated || !enough(config, count)) return;
    state.validated = true;
    context.emit(Validated{ledger});
  }

  static Problem problem(const Config&, const ProcessSet&) { return {}; }
  static std::optional<ConfigProblem> validate(const Config& config) {
    if (config.n == 0 || config.n % 7 != 0) return ConfigProblem{"n", "must be a multiple of 7"};
    if (7 * config.t > config.n) return ConfigProblem{"t", "must be at most a fifth of a list"};
    return std::nullopt;
  }
};
static_assert(Process<Protocol>);

}  // namespace parley::ripple
