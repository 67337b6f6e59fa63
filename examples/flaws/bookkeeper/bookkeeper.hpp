// One BookKeeper ledger, with a writer and a client that recovers it. Recovery fences some bookies and may then read
// from others, so the writer can still get an entry acknowledged beyond the end. In the twin, recovery reads fence too.
#pragma once

#include "protocols/core/process.hpp"

namespace parley::bookkeeper {

struct Add {
  std::uint32_t entry = 0;
  std::uint32_t confirmed = 0;
  bool recovery = false;
};
struct Added {
  std::uint32_t entry = 0;
};
struct Fence {};
struct Fenced {
  std::uint32_t confirmed = 0;
};
struct Read {
  std::uint32_t entry = 0;
};
struct Found {
  std::uint32_t entry = 0;
  bool exists = false;
};
struct Acknowledged {
  std::uint32_t entry = 0;
};
struct Closed {
  std::uint32_t last = 0;
};
using Event = std::variant<Acknowledged, Closed>;

struct Properties {
  static constexpr std::array kProperties{
      PropertyInfo{"durability", PropertyKind::kAlways, "a closed ledger has every acknowledged entry"},
      PropertyInfo{"recovery", PropertyKind::kSometimes, "a ledger with entries is closed"}};
  std::uint32_t acknowledged = 0;
  std::optional<std::uint32_t> last;
  void observe(ProcessId, const Event& event) {
    if (const auto* closed = std::get_if<Closed>(&event))
      last = closed->last;
    else
      acknowledged = std::get<Acknowledged>(event).entry;
  }
  PropertySet broken() const { return PropertySet::of_if(last && *last < acknowledged, 0); }
  PropertySet witnessed() const { return PropertySet::of_if(last > 0U, 1); }
  PropertySet unfulfilled() const { return {}; }
};

struct Protocol {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    std::uint32_t clients = 2;
    std::uint32_t entries = 3;
    bool fixed = false;
  };
  enum class Phase : std::uint8_t { kFencing, kReading, kWriting, kDone };
  struct State {
    std::set<std::uint32_t> stored;
    bool fenced = false;
    std::uint32_t confirmed = 0;
    Phase phase = Phase::kFencing;
    ProcessSet answers;
  };
  struct Timer {};
  using Message = std::variant<Add, Added, Fence, Fenced, Read, Found>;
  using Output = Event;
  using Problem = Properties;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "bookkeeper";
  static constexpr bool kStandsLiars = false;

  static void ask(const Config& config, State& state, Phase phase, const Message& message, Ctx& context) {
    state.phase = phase;
    state.answers = {};
    context.multicast(ProcessSet::first(config.n), message);
  }

  static void serve_read(const Config& config, State& state, ProcessId from, const Read& read, Ctx& context) {
    if (config.fixed) state.fenced = true;  // FLAW
    context.send(from, Found{read.entry, state.stored.contains(read.entry)});
  }

  static void serve_add(State& state, ProcessId from, const Add& add, Ctx& context) {
    if (state.fenced && !add.recovery) return;
    state.stored.insert(add.entry);
    state.confirmed = std::max(state.confirmed, add.confirmed);
    context.send(from, Added{add.entry});
  }

  static void on_added(const Config& config, State& state, ProcessId from, const Added& added, Ctx& context) {
    if (state.phase != Phase::kWriting || added.entry != state.confirmed + 1) return;
    state.answers.insert(from);
    if (state.answers.size() <= config.t) return;
    ++state.confirmed;
    if (context.self().value != config.n)
      return ask(config, state, Phase::kReading, Read{state.confirmed + 1}, context);
    context.emit(Acknowledged{state.confirmed});
    if (state.confirmed < config.entries) on_start(config, state, context);
  }

  static void on_found(const Config& config, State& state, ProcessId from, const Found& found, Ctx& context) {
    if (state.phase != Phase::kReading || found.entry != state.confirmed + 1) return;
    if (found.exists) return ask(config, state, Phase::kWriting, Add{found.entry, state.confirmed, true}, context);
    state.answers.insert(from);
    if (state.answers.size() < config.n - config.t) return;
    state.phase = Phase::kDone;
    context.emit(Closed{state.confirmed});
  }

  static void on_fenced(const Config& config, State& state, ProcessId from, const Fenced& fenced, Ctx& context) {
    if (state.phase != Phase::kFencing) return;
    state.confirmed = std::max(state.confirmed, fenced.confirmed);
    state.answers.insert(from);
    if (state.answers.size() >= config.n - config.t)
      ask(config, state, Phase::kReading, Read{state.confirmed + 1}, context);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message, Ctx& context) {
    if (const auto* add = std::get_if<Add>(&message)) return serve_add(state, from, *add, context);
    if (const auto* read = std::get_if<Read>(&message)) return serve_read(config, state, from, *read, context);
    if (const auto* added = std::get_if<Added>(&message)) return on_added(config, state, from, *added, context);
    if (const auto* found = std::get_if<Found>(&message)) return on_found(config, state, from, *found, context);
    if (const auto* fenced = std::get_if<Fenced>(&message)) return on_fenced(config, state, from, *fenced, context);
    state.fenced = true;
    context.send(from, Fenced{state.confirmed});
  }

  static void on_start(const Config& config, State& state, Ctx& context) {
    if (context.self().value == config.n)
      ask(config, state, Phase::kWriting, Add{state.confirmed + 1, state.confirmed, false}, context);
    if (context.self().value > config.n) context.set_timer(Timer{}, Ticks{5});
  }
  static void on_timer(const Config& config, State& state, const Timer&, Ctx& context) {
    ask(config, state, Phase::kFencing, Fence{}, context);
  }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
  static std::optional<ConfigProblem> validate(const Config& config) {
    if (config.clients != 2) return ConfigProblem{"clients", "must be 2"};
    return check_resilience(config.n, config.t, 2);
  }
};
static_assert(Process<Protocol>);

}  // namespace parley::bookkeeper
