// HotStuff with two phases, for one value. A leader that proposes as soon as a quorum has reported can miss the highest
// lock, in every view. The twin waits until all correct reports must have arrived, as HotStuff-2 does.
#pragma once

#include "../decision.hpp"
#include "../views.hpp"

namespace parley::two_phase {

struct Prepare {
  std::uint32_t view = 0;
  std::uint32_t value = 0;
};
struct Commit {
  std::uint32_t view = 0;
  std::uint32_t value = 0;
};
struct Report {
  std::uint32_t view = 0;
  Certificate<Prepare> lock;
};
struct Propose {
  std::uint32_t view = 0;
  std::uint32_t value = 0;
  Certificate<Prepare> justify;
};
struct PrepareVote {
  Signed<Prepare> vote;
};
struct Lock {
  Certificate<Prepare> votes;
};
struct CommitVote {
  Signed<Commit> vote;
};
struct Decide {
  Certificate<Commit> votes;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    Stake stake;
    bool fixed = false;
    std::uint32_t delta = 2;
    std::uint32_t deadline = 0;  // 0: none
    bool wishes = true;          // if false, views meet because each lasts longer than the one before
  };
  struct State {
    std::uint32_t view = 0;
    views::Wishes wishes;
    Certificate<Prepare> lock;
    Certificate<Prepare> highest;
    std::map<ProcessId, std::uint32_t> reported;
    std::map<ProcessId, Propose> proposals;
    std::optional<std::uint32_t> proposed;
    Certificate<Prepare> prepares;
    Certificate<Commit> commits;
    bool waited = false;
    bool voted = false;
    bool decided = false;
  };
  enum class Timer : std::uint8_t { kView, kWait };
  using Message = std::variant<views::Wish, Report, Propose, PrepareVote, Lock, CommitVote, Decide>;
  using Output = decision::Output;
  using Problem = decision::Properties;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "two_phase";

  static ProcessId leader(const Config& config, std::uint32_t view) { return Committee(config).leader(view); }
  static std::int64_t rank(const Certificate<Prepare>& votes) {
    return votes.empty() ? -1 : std::int64_t{votes.statement().view};
  }
  static void tell(const Config& config, State& state, ProcessId to, const Message& message, Ctx& context) {
    if (to == context.self()) return on_message(config, state, to, message, context);
    context.send(to, message);
  }
  static void tell_all(const Config& config, State& state, const Message& message, Ctx& context) {
    context.broadcast(message);
    on_message(config, state, context.self(), message, context);
  }

  static void enter(const Config& config, State& state, std::uint32_t view, Ctx& context) {
    state.view = view;
    state.proposed.reset();
    state.prepares = {};
    state.commits = {};
    state.waited = state.voted = false;
    if (config.deadline != 0 && view >= config.deadline) context.emit(decision::Overdue{});
    const std::uint64_t unit = config.delta * (config.wishes ? 1 : std::uint64_t{view} + 1);
    context.set_timer(Timer::kView, Ticks{15 * unit});
    context.cancel_timer(Timer::kWait);
    if (config.fixed && leader(config, view) == context.self()) context.set_timer(Timer::kWait, Ticks{4 * unit});
    tell(config, state, leader(config, view), Report{view, state.lock}, context);
    try_vote(config, state, context);
  }

  static void try_propose(const Config& config, State& state, Ctx& context) {
    if (state.proposed || leader(config, state.view) != context.self()) return;
    ProcessSet heard;
    for (const auto& [id, view] : state.reported) {
      if (view == state.view) heard.insert(id);
    }
    if (!Committee(config).is_quorum(heard)) return;
    if (config.fixed && !state.waited) return;  // FLAW
    state.proposed = state.highest.empty() ? context.self().value : state.highest.statement().value;
    tell_all(config, state, Propose{state.view, *state.proposed, state.highest}, context);
  }

  static void try_vote(const Config& config, State& state, Ctx& context) {
    const auto found = state.proposals.find(leader(config, state.view));
    if (state.voted || found == state.proposals.end() || found->second.view != state.view) return;
    const Propose& propose = found->second;
    if (!state.lock.empty() && state.lock.statement().value != propose.value &&
        rank(propose.justify) <= rank(state.lock))
      return;
    state.voted = true;
    tell(config, state, found->first, PrepareVote{context.sign(Prepare{state.view, propose.value})}, context);
  }

  static void synchronise(const Config& config, State& state, Ctx& context) {
    const std::uint32_t view = state.wishes.settle(config, context);
    if (view > state.view) enter(config, state, view, context);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message, Ctx& context) {
    if (state.decided) return;
    if (const auto* wish = std::get_if<views::Wish>(&message)) {
      state.wishes.note(from, wish->view);
      synchronise(config, state, context);
    } else if (const auto* report = std::get_if<Report>(&message)) {
      if (!report->lock.empty() && !report->lock.has_quorum(config)) return;
      if (rank(report->lock) > rank(state.highest)) state.highest = report->lock;
      state.reported[from] = std::max(state.reported[from], report->view);
      try_propose(config, state, context);
    } else if (const auto* propose = std::get_if<Propose>(&message)) {
      if (propose->view < state.view || rank(propose->justify) >= propose->view) return;
      if (!propose->justify.empty() &&
          !propose->justify.proves(config, Prepare{propose->justify.statement().view, propose->value}))
        return;
      state.proposals[from] = *propose;
      try_vote(config, state, context);
    } else if (const auto* prepare = std::get_if<PrepareVote>(&message)) {
      const Prepare& said = prepare->vote.statement();
      if (said.view != state.view || said.value != state.proposed || state.prepares.has_quorum(config)) return;
      if (state.prepares.add(config, prepare->vote) && state.prepares.has_quorum(config))
        tell_all(config, state, Lock{state.prepares}, context);
    } else if (const auto* lock = std::get_if<Lock>(&message)) {
      if (!lock->votes.has_quorum(config) || rank(lock->votes) != state.view || rank(state.lock) == state.view) return;
      if (state.wishes.sent > state.view) return;
      state.lock = lock->votes;
      tell(config, state, leader(config, state.view),
           CommitVote{context.sign(Commit{state.view, state.lock.statement().value})}, context);
    } else if (const auto* commit = std::get_if<CommitVote>(&message)) {
      const Commit& said = commit->vote.statement();
      if (said.view != state.view || said.value != state.proposed) return;
      if (state.commits.add(config, commit->vote)) on_message(config, state, from, Decide{state.commits}, context);
    } else if (const auto& votes = std::get<Decide>(message).votes; votes.has_quorum(config)) {
      state.decided = true;
      context.cancel_timer(Timer::kView);
      context.cancel_timer(Timer::kWait);
      context.broadcast(message);
      context.emit(decision::Decided{votes.statement().value});
    }
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Ctx& context) {
    if (timer == Timer::kWait) {
      state.waited = true;
      return try_propose(config, state, context);
    }
    if (!config.wishes) return enter(config, state, state.view + 1, context);
    state.wishes.wish(state.view + 1, context);
    synchronise(config, state, context);
  }

  static void on_start(const Config& config, State& state, Ctx& context) { enter(config, state, 0, context); }
  static Problem problem(const Config& config, const ProcessSet& correct) {
    return {correct, config.deadline != 0, {}, false};
  }
  static std::optional<ConfigProblem> validate(const Config& config) { return Committee(config).validate(config.t); }
};
static_assert(Process<Protocol>);

}  // namespace parley::two_phase
