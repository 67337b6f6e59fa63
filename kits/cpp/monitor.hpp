// Properties of outputs, and invariants of views.
#pragma once

#include <algorithm>

#include "program.hpp"

namespace parley::kit {

// A named condition on a monitor's state.
template <class State>
struct Property {
  detail::Entry entry;
  std::function<bool(const State&)> is_true;
};

// After every output.
template <class State, class Test>
Property<State> always(const char* name, const char* formula, Test is_true) {
  return {{"always", name, formula}, is_true};
}

// In some run.
template <class State, class Test>
Property<State> sometimes(const char* name, const char* formula, Test is_true) {
  return {{"sometimes", name, formula}, is_true};
}

// Once the network is healthy.
template <class State, class Test>
Property<State> eventually(const char* name, const char* formula, Test is_true) {
  return {{"eventually", name, formula}, is_true};
}

// Once the network is healthy, and for good.
template <class State, class Test>
Property<State> eventually_always(const char* name, const char* formula, Test is_true) {
  return {{"eventually_always", name, formula}, is_true};
}

// Checks properties on the outputs of correct processes. watch and log make one.
template <class Config>
struct Monitor {
  detail::AnyMonitor erased;

  // It then also sees the outputs of servers that later stop for good.
  Monitor uniform() && {
    erased.is_uniform = true;
    return std::move(*this);
  }

  // It then also sees the outputs of all faulty processes that do not lie.
  Monitor sees_restarted() && {
    erased.sees_restarted = true;
    return std::move(*this);
  }
};

// `start` gets the config and the correct processes. All that the monitor remembers must be in its State.
template <class Config, class Start, class State, class Output>
Monitor<Config> watch(Start start, void (*observe)(State&, Id, const Output&),
                      const std::vector<Property<State>>& all) {
  detail::AnyMonitor made;
  for (const Property<State>& property : all) made.properties.push_back(property.entry);
  const auto judge = [all](const State& state) {
    detail::Judgement judgement{detail::encoding_of(state)};
    for (std::size_t at = 0; at < all.size(); ++at)
      if (all[at].is_true(state)) judgement.true_properties |= std::uint64_t{1} << at;
    return judgement;
  };
  made.declare_state = &detail::declare<State>;
  made.declare_output = [](detail::Types& types) { return detail::role_of(types, static_cast<Output*>(nullptr)); };
  made.start = [=](std::string_view config, std::string_view correct) {
    return judge(start(detail::load<Config>(config), detail::load<std::vector<Id>>(correct)));
  };
  made.observe = [=](std::string_view before, Id who, std::string_view output) {
    auto state = detail::load<State>(before);
    observe(state, who, detail::load<Output>(output));
    return judge(state);
  };
  return {std::move(made)};
}

// The output that log checks. A process may repeat it.
template <class Value>
struct Committed {
  std::uint64_t height;
  Value value;
};

namespace detail {

template <class Value>
struct LogState {
  std::uint64_t goal = 0;
  bool converges = false;
  std::map<Id, bool> reached;  // by correct server
  std::map<std::uint64_t, Value> values;
  bool has_forked = false;
};

template <class Value>
void observe_log(LogState<Value>& log, Id who, const Committed<Value>& output) {
  const Value& first = log.values.try_emplace(output.height, output.value).first->second;
  log.has_forked |= encoding_of(first) != encoding_of(output.value);
  if (!log.reached.contains(who) || output.height < log.goal) return;
  if (log.converges && output.height > log.goal) {
    for (auto& [id, has_reached] : log.reached) has_reached = false;
    log.goal = output.height;
  }
  log.reached[who] = true;
}

template <class Value, class Config, class Goal>
Monitor<Config> log_monitor(Goal goal, bool converges) {
  using State = LogState<Value>;
  const auto start = [=](const Config& config, const std::vector<Id>& correct) {
    State log{std::invoke(goal, config), converges, {}, {}, false};
    for (const Id id : correct)
      if (id.value < config.n) log.reached[id] = false;
    return log;
  };
  const auto is_done = [](const State& log) {
    return std::all_of(log.reached.begin(), log.reached.end(), [](const auto& one) { return one.second; });
  };
  return watch<Config>(
             start, &observe_log<Value>,
             {always<State>("agreement", "no two values are committed at one height",
                            [](const State& log) { return !log.has_forked; }),
              sometimes<State>("commit", "a value is committed", [](const State& log) { return !log.values.empty(); }),
              eventually<State>("termination", "every correct server reaches the last height", is_done)})
      .uniform();
}

}  // namespace detail

// The monitor of consensus on a sequence of values. Every correct server must reach the height in that parameter.
template <class Value, class Config>
Monitor<Config> log(std::uint64_t Config::*goal) {
  return detail::log_monitor<Value, Config>(goal, false);
}

// The same for a workload that may overshoot its goal. What one correct server reaches, all must reach.
template <class Value, class Config>
Monitor<Config> converging_log(std::uint64_t Config::*goal) {
  return detail::log_monitor<Value, Config>(goal, true);
}

// A named condition on the views of correct processes that are up.
template <class View>
struct Invariant {
  detail::Entry entry;
  std::function<bool(const std::vector<View>&)> holds;
};

template <class View, class Test>
Invariant<View> each_process(const char* name, const char* formula, Test holds) {
  return {{"each_process", name, formula}, [=](const std::vector<View>& views) { return holds(views[0]); }};
}

template <class View, class Test>
Invariant<View> each_pair(const char* name, const char* formula, Test holds) {
  return {{"each_pair", name, formula}, [=](const std::vector<View>& views) { return holds(views[0], views[1]); }};
}

// `holds` gets the views before and after a step on a message or timer.
template <class View, class Test>
Invariant<View> each_step(const char* name, const char* formula, Test holds) {
  return {{"each_step", name, formula}, [=](const std::vector<View>& views) { return holds(views[1], views[0]); }};
}

template <class View, class Test>
Invariant<View> all_processes(const char* name, const char* formula, Test holds) {
  return {{"all_processes", name, formula}, holds};
}

}  // namespace parley::kit
