// dBFT 2.0, for one block. A node that has sent Commit never leaves its view, and one that has asked to leave no longer
// commits, unless more than t have. In the twin, a committed node changes view too, and its certificate binds it.
#pragma once

#include "../decision.hpp"
#include "../views.hpp"

namespace parley::dbft {

struct Response {
  std::uint32_t view = 0;
  std::uint32_t block = 0;
};
struct Commit {
  std::uint32_t view = 0;
  std::uint32_t block = 0;
};
struct Request {
  std::uint32_t view = 0;
  std::uint32_t block = 0;
};
struct Recovery {
  Certificate<Response> votes;
};
struct Block {
  Certificate<Commit> votes;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    bool fixed = false;
  };
  using Key = std::pair<std::uint32_t, std::uint32_t>;  // view and block
  struct State {
    std::uint32_t view = 0;
    views::Wishes wishes;
    std::map<std::uint32_t, std::uint32_t> requests;
    std::map<Key, Certificate<Response>> responses;
    std::map<Key, Certificate<Commit>> commits;
    ProcessSet committers;
    std::optional<Response> prepared;  // the latest with a quorum
    std::optional<Response> committed;
    bool responded = false;
    bool decided = false;
  };
  enum class Timer : std::uint8_t { kSpeak, kView };
  using Message = std::variant<views::Wish, Request, Signed<Response>, Signed<Commit>, Recovery, Block>;
  using Output = decision::Output;
  using Problem = decision::Properties;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "dbft";

  static bool stays(const Config& config, const State& state) {
    return state.committed && !config.fixed;  // FLAW
  }

  static void enter(const Config& config, State& state, std::uint32_t view, Ctx& context) {
    state.view = view;
    state.responded = false;
    context.set_timer(Timer::kView, Ticks{std::uint64_t{30} << std::min(view, 20U)});
    context.cancel_timer(Timer::kSpeak);
    if (view % config.n == context.self().value) context.set_timer(Timer::kSpeak, Ticks{10});
  }

  static void advance(const Config& config, State& state, Ctx& context) {
    if (state.decided) return;
    if (!stays(config, state)) {
      const std::uint32_t view = state.wishes.settle(config, context);
      if (view > state.view) enter(config, state, view, context);
    }
    if (state.wishes.sent > state.view && state.committers.size() <= config.t) return;
    const ProcessSet all = ProcessSet::first(config.n);
    if (!state.responded && state.requests.contains(state.view)) {
      const std::uint32_t block = state.requests[state.view];
      if (!state.committed || state.committed->block == block || state.prepared->block == block) {
        state.responded = true;
        context.multicast(all, context.sign(Response{state.view, block}));
      }
    }
    if (state.prepared && state.prepared->view == state.view &&
        (!state.committed || state.committed->view < state.view)) {
      state.committed = state.prepared;
      context.multicast(all, context.sign(Commit{state.view, state.prepared->block}));
    }
  }

  static void learn(const Config& config, State& state, const Certificate<Response>& votes, Ctx& context) {
    if (!votes.has_quorum(config) || (state.prepared && state.prepared->view >= votes.statement().view)) return;
    state.prepared = votes.statement();
    context.broadcast(Recovery{votes});
  }

  static void accept(const Config& config, State& state, const Certificate<Commit>& votes, Ctx& context) {
    if (!votes.has_quorum(config)) return;
    state.decided = true;
    context.cancel_timer(Timer::kSpeak);
    context.cancel_timer(Timer::kView);
    context.broadcast(Block{votes});
    context.emit(decision::Decided{votes.statement().block});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message, Ctx& context) {
    if (state.decided) return;
    if (const auto* wish = std::get_if<views::Wish>(&message)) {
      state.wishes.note(from, wish->view);
    } else if (const auto* request = std::get_if<Request>(&message)) {
      if (request->view % config.n == from.value) state.requests.emplace(request->view, request->block);
    } else if (const auto* response = std::get_if<Signed<Response>>(&message)) {
      auto& votes = state.responses[{response->statement().view, response->statement().block}];
      if (votes.add(config, *response)) learn(config, state, votes, context);
    } else if (const auto* commit = std::get_if<Signed<Commit>>(&message)) {
      state.committers.insert(commit->signer());
      auto& votes = state.commits[{commit->statement().view, commit->statement().block}];
      if (votes.add(config, *commit)) accept(config, state, votes, context);
    } else if (const auto* recovery = std::get_if<Recovery>(&message)) {
      learn(config, state, recovery->votes, context);
    } else {
      accept(config, state, std::get<Block>(message).votes, context);
    }
    advance(config, state, context);
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Ctx& context) {
    if (timer == Timer::kSpeak) {
      const std::uint32_t block = state.prepared ? state.prepared->block : context.self().value;
      context.multicast(ProcessSet::first(config.n), Request{state.view, block});
    } else if (!stays(config, state)) {
      state.wishes.wish(state.view + 1, context);
      advance(config, state, context);
    }
  }

  static void on_start(const Config& config, State& state, Ctx& context) { enter(config, state, 0, context); }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct, false, {}, false}; }
  static std::optional<ConfigProblem> validate(const Config& config) { return check_resilience(config.n, config.t, 3); }
};
static_assert(Process<Protocol>);

}  // namespace parley::dbft
