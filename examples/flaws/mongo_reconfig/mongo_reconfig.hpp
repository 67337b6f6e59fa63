// MongoDB's reconfiguration outside the log, one member at a time. Its drafts lacked two rules. Without
// `waits_for_log`, two changes leave a committed write on a minority. Without `config_terms`, configurations are
// ordered by version alone, and two primaries can start diverging changes.
#pragma once

#include "../log_properties.hpp"

namespace parley::mongo_reconfig {

struct Entry {
  std::uint32_t term = 0;
  ProcessId author{0};
  friend bool operator==(const Entry&, const Entry&) = default;
};
struct Members {
  std::uint32_t term = 0;
  std::uint32_t version = 0;
  ProcessSet voters;
};
struct Ask {
  std::uint32_t term = 0;
  Members members;
  std::uint32_t last_term = 0;
  std::uint32_t length = 0;
};
struct Vote {
  std::uint32_t term = 0;
};
struct Heartbeat {
  std::uint32_t term = 0;
  Members members;
};
struct Installed {
  std::uint32_t term = 0;
  Members members;
};
struct Oplog {
  std::uint32_t term = 0;
  std::vector<Entry> log;
};
struct Position {
  std::uint32_t term = 0;
  std::uint32_t length = 0;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 5;
    std::uint32_t t = 0;
    std::uint32_t voters = 3;  // at first, and at least
    bool waits_for_log = true;
    bool config_terms = true;
  };
  enum class Role : std::uint8_t { kSecondary, kCandidate, kPrimary };
  struct State {
    Role role = Role::kSecondary;
    std::uint32_t term = 0;
    Members members;
    std::vector<Entry> log;
    std::uint32_t commit = 0;
    ProcessSet votes;
    ProcessSet installed;
    ProcessSet copies;
  };
  enum class Timer : std::uint8_t { kElection, kReconfigure };
  using Message = std::variant<Ask, Vote, Heartbeat, Installed, Oplog, Position>;
  using Output = logs::Committed<Entry>;
  using Problem = logs::Properties<Entry>;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "mongo_reconfig";
  static constexpr bool kStandsLiars = false;

  static std::uint32_t length(const State& state) { return static_cast<std::uint32_t>(state.log.size()); }
  static std::uint32_t last_term(const State& state) { return state.log.empty() ? 0 : state.log.back().term; }
  static std::pair<std::uint32_t, std::uint32_t> age(const Config& config, const Members& members) {
    return {config.config_terms ? members.term : 0, members.version};  // FLAW
  }
  static bool is_majority(const State& state, const ProcessSet& set) {
    std::size_t count = 0;
    state.members.voters.for_each([&](ProcessId id) { count += set.contains(id); });
    return 2 * count > state.members.voters.size();
  }
  static ProcessSet only(ProcessId id) {
    ProcessSet set;
    set.insert(id);
    return set;
  }
  static void wait(Ctx& context) { context.set_timer(Timer::kElection, TickRange{Ticks{50}, Ticks{100}}); }

  static void announce(State& state, Ctx& context) {
    state.members.term = state.term;
    state.installed = only(context.self());
    context.broadcast(Heartbeat{state.term, state.members});
  }

  static void reconfigure(const Config& config, State& state, Ctx& context) {
    context.set_timer(Timer::kReconfigure, Ticks{20});
    if (!is_majority(state, state.installed)) return;
    if (config.waits_for_log && !is_majority(state, state.copies)) return;  // FLAW
    const ProcessId id{static_cast<std::uint32_t>(context.choose(config.n))};
    if (!state.members.voters.insert(id)) {
      if (id == context.self() || state.members.voters.size() <= config.voters) return;
      state.members.voters.erase(id);
    }
    ++state.members.version;
    announce(state, context);
  }

  static void on_ask(const Config& config, State& state, ProcessId from, const Ask& ask, Ctx& context) {
    if (age(config, ask.members) < age(config, state.members)) return;
    if (std::pair(ask.last_term, ask.length) >= std::pair(last_term(state), length(state)))
      context.send(from, Vote{state.term});
  }

  static void on_vote(State& state, ProcessId from, Ctx& context) {
    state.votes.insert(from);
    if (state.role != Role::kCandidate || !is_majority(state, state.votes)) return;
    state.role = Role::kPrimary;
    context.cancel_timer(Timer::kElection);
    context.set_timer(Timer::kReconfigure, Ticks{20});
    announce(state, context);
    state.log.push_back({state.term, context.self()});  // one write in each term
    state.copies = only(context.self());
    context.broadcast(Oplog{state.term, state.log});
  }

  static void follow(State& state, Ctx& context) {
    state.role = Role::kSecondary;
    context.cancel_timer(Timer::kReconfigure);
    wait(context);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message, Ctx& context) {
    const std::uint32_t term = std::visit([](const auto& content) { return content.term; }, message);
    if (term < state.term) return;
    const bool is_new = std::exchange(state.term, term) < term;
    if (is_new) follow(state, context);
    if (const auto* ask = std::get_if<Ask>(&message)) {
      if (is_new) on_ask(config, state, from, *ask, context);
    } else if (std::holds_alternative<Vote>(message)) {
      on_vote(state, from, context);
    } else if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) {
      follow(state, context);
      if (age(config, heartbeat->members) > age(config, state.members)) state.members = heartbeat->members;
      context.send(from, Installed{term, state.members});
    } else if (const auto* installed = std::get_if<Installed>(&message)) {
      if (age(config, installed->members) == age(config, state.members)) state.installed.insert(from);
    } else if (const auto* oplog = std::get_if<Oplog>(&message)) {
      follow(state, context);
      state.log = oplog->log;
      context.send(from, Position{term, length(state)});
    } else if (state.role == Role::kPrimary) {
      state.copies.insert(from);
      if (!is_majority(state, state.copies)) return;
      for (; state.commit < length(state); ++state.commit) context.emit({state.commit + 1, state.log[state.commit]});
    }
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Ctx& context) {
    if (timer == Timer::kReconfigure) return reconfigure(config, state, context);
    if (!state.members.voters.contains(context.self())) return;
    wait(context);
    state.role = Role::kCandidate;
    state.votes = only(context.self());
    context.broadcast(Ask{++state.term, state.members, last_term(state), length(state)});
  }

  static void on_start(const Config& config, State& state, Ctx& context) {
    state.members.voters = ProcessSet::first(config.voters);
    wait(context);
  }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
  static std::optional<ConfigProblem> validate(const Config& config) {
    if (config.voters < 2 || config.voters > config.n) return ConfigProblem{"voters", "must be from 2 to n"};
    return std::nullopt;
  }
};
static_assert(Process<Protocol>);

}  // namespace parley::mongo_reconfig
