// The oracle of oracle_test.py: a tiny protocol whose rules are a parameter. That test writes the same rules as Python.
#pragma once

#include <map>
#include <set>

#include "parley/protocol.hpp"

namespace parley::ruled {

struct Ping {
  std::uint64_t value = 0;
};
struct Vote {
  std::uint64_t value = 0;
};

enum class Event : std::uint8_t { kStart, kPing, kVote, kTimer };
enum class Guard : std::uint8_t { kAlways, kSelf, kValue, kLevel, kHeard, kKept, kFirst, kNoted };
enum class Act : std::uint8_t {
  kSet,
  kTurn,
  kDraw,
  kHear,
  kNote,
  kQueue,
  kKeep,
  kPersist,
  kArm,
  kCancel,
  kEmit,
  kAnswer,  // these send, which a process does at most twice
  kPing,
  kVote,
  kForward
};

struct Rule {
  Event event = Event::kStart;
  Guard guard = Guard::kAlways;
  std::uint32_t operand = 0;
  Act act = Act::kSet;
};

struct Config {
  std::uint32_t n = 2;
  std::uint32_t t = 0;
  std::vector<Rule> rules;
};

struct State {
  std::int64_t level = 0;
  std::uint64_t sent = 0;
  std::uint64_t kept = 0;
  ProcessSet heard;
  std::map<ProcessId, std::uint64_t> noted;
  std::vector<std::uint64_t> queue;
  std::optional<Signed<Vote>> vote;
};

struct Disk {
  std::optional<std::uint64_t> kept;
};
inline void apply(Disk& disk, const Disk& next) {
  disk = next;
}

struct Properties {
  static constexpr bool kUniform = true;
  static constexpr std::array kProperties{PropertyInfo{"agreement", PropertyKind::kAlways, "outputs are equal"},
                                          PropertyInfo{"decision", PropertyKind::kSometimes, "there is one"},
                                          PropertyInfo{"termination", PropertyKind::kEventually, "each has one"}};
  ProcessSet waiting;
  ProcessSet decided;
  std::set<std::uint64_t> values;

  void observe(ProcessId who, std::uint64_t value) {
    waiting.erase(who);
    decided.insert(who);
    values.insert(value);
  }
  PropertySet broken() const { return PropertySet::of_if(values.size() > 1, 0); }
  PropertySet witnessed() const { return PropertySet::of_if(!values.empty(), 1); }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 2); }
};

inline bool is_short(const Config&, const State& state) {
  return state.queue.size() < 2;
}
inline bool are_close(const Config&, const State& a, const State& b) {
  return a.level - b.level < 2;
}
inline bool grows(const Config&, const State& before, const State& after) {
  return after.kept >= before.kept;
}
inline bool are_few(const Config&, std::span<const State* const> states) {
  return std::ranges::count_if(states, [](const State* state) { return state != nullptr && state->level == 1; }) < 2;
}

struct Protocol {
  using Config = ruled::Config;
  using State = ruled::State;
  using Message = std::variant<Ping, Signed<Vote>>;
  using Timer = std::uint64_t;
  using Durable = Disk;
  using Record = Disk;
  using Output = std::uint64_t;
  using Problem = Properties;
  static constexpr std::string_view kName = "ruled";
  static constexpr std::array kInvariants{
      each_process<&is_short>("is_short", "short"), each_pair<&are_close>("are_close", "close"),
      each_step<&grows>("grows", "grows"), all_processes<&are_few>("are_few", "few")};

  static void act(Act what, State& state, ProcessId from, std::uint64_t value, Context<Protocol>& context) {
    if (what == Act::kSet) state.level = static_cast<std::int64_t>(value);
    if (what == Act::kTurn) state.level = state.level == 1 ? -1 : state.level + 1;
    if (what == Act::kDraw) state.level = -static_cast<std::int64_t>(context.choose(2));
    if (what == Act::kHear) state.heard.insert(from);
    if (what == Act::kNote) state.noted[from] = value;
    if (what == Act::kQueue && std::ranges::count(state.queue, value) == 0) state.queue.push_back(value);
    if (what == Act::kKeep) state.kept = value;
    if (what == Act::kPersist) context.persist(Disk{state.kept});
    if (what == Act::kArm) context.set_timer(value, Ticks{5});
    if (what == Act::kCancel) context.cancel_timer(value);
    if (what == Act::kEmit) context.emit(value);
    if (what < Act::kAnswer || state.sent == 2) return;
    ++state.sent;
    if (what == Act::kAnswer) context.send(from, Ping{1 - value});
    if (what == Act::kPing) context.broadcast(Ping{value});
    if (what == Act::kVote) context.broadcast(context.sign(Vote{value}));
    if (what == Act::kForward && state.vote) context.send(from, *state.vote);
  }

  static void step(const Config& config, State& state, Event event, ProcessId from, std::uint64_t value,
                   Context<Protocol>& context) {
    for (const Rule& rule : config.rules) {
      const std::array passes{true,
                              context.self().value == rule.operand,
                              value == rule.operand,
                              state.level == rule.operand,
                              state.heard.size() > rule.operand,
                              state.kept == rule.operand,
                              !state.queue.empty() && state.queue.front() == rule.operand,
                              state.noted.contains(from) && state.noted[from] == rule.operand};
      if (rule.event == event && passes[static_cast<std::size_t>(rule.guard)])
        act(rule.act, state, from, value, context);
    }
  }

  static State initial(const Config&, ProcessId, const Disk& disk) {
    State state;
    state.kept = disk.kept.value_or(0);
    return state;
  }
  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    step(config, state, Event::kStart, context.self(), context.self().value % 2, context);
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (const auto* ping = std::get_if<Ping>(&message))
      return step(config, state, Event::kPing, from, ping->value % 2, context);
    state.vote = std::get<Signed<Vote>>(message);
    step(config, state, Event::kVote, state.vote->signer(), state.vote->statement().value % 2, context);
  }
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
    step(config, state, Event::kTimer, context.self(), timer, context);
  }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct, {}, {}}; }
};

}  // namespace parley::ruled
