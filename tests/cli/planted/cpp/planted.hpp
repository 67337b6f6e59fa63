// Broadcast by echoes. The sender's value selects a bug, as in routes.py.
#pragma once

#include <stdexcept>

#include "parley/protocol.hpp"

namespace parley::planted {

struct Protocol {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    std::uint64_t value = 1;
  };
  struct State {
    PerProcess<std::optional<std::uint64_t>> echoes;
    bool delivered = false;
  };
  struct Message {
    std::uint64_t value = 0;
  };
  using Output = std::uint64_t;
  struct Problem {
    static constexpr std::array kProperties{
        PropertyInfo{"agreement", PropertyKind::kAlways, "all deliver the same"},
        PropertyInfo{"validity", PropertyKind::kEventually, "all deliver if the sender is correct"}};
    ProcessSet waiting;
    std::set<Output> values = {};

    void observe(ProcessId who, Output value) {
      waiting.erase(who);
      values.insert(value);
    }
    PropertySet broken() const { return PropertySet::of_if(values.size() > 1, 0); }
    PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 1); }
  };

  static constexpr std::string_view kName = "planted";

  static State initial(const Config& config, ProcessId, NoDurable) {
    return {PerProcess<std::optional<std::uint64_t>>(config.n)};
  }
  static std::optional<ConfigProblem> validate(const Config& config) { return check_resilience(config.n, config.t, 3); }
  static Problem problem(const Config&, const ProcessSet& correct) {
    return {correct.contains({0}) ? correct : ProcessSet{}};
  }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    if (context.self().value == 0) on_message(config, state, {0}, {config.value}, context);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& echo,
                         Context<Protocol>& context) {
    if (state.echoes[from]) return;
    state.echoes[from] = echo.value;
    if (from.value == 0) {
      state.echoes[context.self()] = echo.value;
      context.broadcast(echo);
    }
    const std::uint32_t quorum = (config.n + config.t) / 2 + (config.value == 5 ? 0 : 1);
    if (state.delivered || std::count(state.echoes.begin(), state.echoes.end(), echo.value) < quorum) return;
    state.delivered = true;
    if (config.value == 4) throw std::logic_error("planted");
    if (config.value != 3) context.emit(config.value == 2 ? context.self().value : echo.value);
  }
};

}  // namespace parley::planted
