// The protocols of ../mutated.py, which describes them.
#pragma once

#include "parley/protocol.hpp"

namespace parley::mutated {

struct Ask {
  bool value = false;
};
struct Answer {
  bool value = false;
};
struct Tell {
  bool value = false;
};
using Message = std::variant<Ask, Answer, Tell>;

enum class Design : std::uint8_t { kVote, kCommit, kReign };
enum class Timer : std::uint8_t { kBeat, kPatience, kRepair };
inline constexpr std::uint32_t kBeatTicks = 50;
inline constexpr std::uint32_t kPatienceTicks = 503;

struct Config {
  std::uint32_t n = 3;
  std::uint32_t t = 0;
  std::uint32_t size = 3;
  Design design = Design::kVote;
  std::vector<std::string> never;
  std::vector<std::string> always;
  std::uint32_t refuser = 9;
  std::uint32_t repair_ticks = 2000;
  bool reads_clock = false;
};

struct State {
  bool has_voted = false;
  bool has_decided = false;
  bool value = false;
  ProcessSet heard = {};
  std::uint32_t count = 0;
  bool leads = false;
  bool is_ready = false;
  std::uint64_t contact = 0;
};

struct Disk {
  bool has_voted = false;
};
inline void apply(Disk& disk, const Disk& next) {
  disk = next;
}

struct Properties {
  static constexpr bool kUniform = true;
  static constexpr std::array kProperties{PropertyInfo{"agreement", PropertyKind::kAlways, "outputs are equal"},
                                          PropertyInfo{"termination", PropertyKind::kEventually, "each has one"}};
  ProcessSet waiting;
  bool has_true = false;
  bool has_false = false;

  void observe(ProcessId who, bool value) {
    waiting.erase(who);
    (value ? has_true : has_false) = true;
  }
  PropertySet broken() const { return PropertySet::of_if(has_true && has_false, 0); }
  static PropertySet witnessed() { return {}; }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 1); }
};

template <class P>
struct Step {
  const Config& config;
  State& state;
  Context<P>& context;
  std::uint32_t id = context.self().value;

  bool when(std::string_view guard, bool condition = true) const {
    return (condition || std::ranges::count(config.always, guard) > 0) && std::ranges::count(config.never, guard) == 0;
  }
  void decide(bool value) {
    if (!when("undecided", !state.has_decided)) return;
    state.has_decided = true;
    state.value = value;
    context.emit(value);
  }
  void announce(bool value) {
    decide(value);
    if (when("announce")) context.broadcast(Tell{when("keep_word") ? state.value : value});
  }
  bool counts_to(ProcessId from, std::uint32_t quorum) {
    if (when("distinct", !state.heard.contains(from))) {
      state.heard.insert(from);
      state.count = std::min(state.count + 1, config.n);
    }
    return state.count >= quorum - (when("whole_quorum") ? 0 : 1);
  }

  void start_vote() {
    if (id < 2) context.broadcast(Ask{id == 1});
  }
  void hear_vote(ProcessId from, const Message& said) {
    const auto* ask = std::get_if<Ask>(&said);
    if (ask != nullptr && when("no_rival", id >= 2) && when("one_vote", !state.has_voted)) {
      state.has_voted = true;
      if (when("persist")) context.persist(Disk{true});
      context.send(from, Answer{ask->value});
    }
    const auto* answer = std::get_if<Answer>(&said);
    if (answer != nullptr && id < 2 && counts_to(from, config.n - 2))
      decide(when("own_value") ? id == 1 : answer->value);
  }

  void start_commit() {
    if (id == 0 && when("ask")) context.broadcast(Ask{true});
    if (when("timeout", id == 0)) context.set_timer(Timer::kPatience, Ticks{config.repair_ticks});
  }
  void hear_commit(ProcessId from, const Message& said) {
    if (std::holds_alternative<Ask>(said)) {
      context.send(from, Answer{id != config.refuser});
      if (when("refuse", id == config.refuser)) decide(false);
    } else if (const auto* tell = std::get_if<Tell>(&said)) {
      decide(tell->value);
    } else if (when("veto", !std::get<Answer>(said).value)) {
      announce(false);
    } else if (counts_to(from, config.n - 1)) {
      announce(true);
    }
  }

  void start_reign() {
    context.set_timer(Timer::kRepair, Ticks{config.repair_ticks});
    context.set_timer(Timer::kPatience, Ticks{kPatienceTicks});
    if (id == 0) lead();
  }
  void lead() {
    state.leads = true;
    context.set_timer(Timer::kBeat, Ticks{kBeatTicks});
    announce(when("same_value") || id == 0);
  }
  void hear_reign(const Message& said) {
    if (std::holds_alternative<Ask>(said)) {
      state.is_ready = true;
      if (config.reads_clock) state.contact = context.now().count;
      if (!config.reads_clock && when("reset")) context.set_timer(Timer::kPatience, Ticks{kPatienceTicks});
    } else if (when("ready", state.is_ready)) {
      decide(std::get<Tell>(said).value);
    }
  }
  void wake_reign(Timer timer) {
    if (timer == Timer::kBeat) {
      if (when("beat")) context.set_timer(timer, Ticks{kBeatTicks});
      context.broadcast(Ask{true});
      if (when("repeat")) announce(state.value);
    } else if (timer == Timer::kRepair) {
      context.set_timer(timer, Ticks{config.repair_ticks});
      if (state.leads && when("repair")) announce(state.value);
    } else if (!state.leads) {
      if (when("suspect", !config.reads_clock || context.now().count >= state.contact + kPatienceTicks)) return lead();
      context.set_timer(timer, Ticks{kPatienceTicks});
    }
  }
};

struct Protocol {
  using Config = mutated::Config;
  using State = mutated::State;
  using Message = mutated::Message;
  using Timer = mutated::Timer;
  using Durable = Disk;
  using Record = Disk;
  using Output = bool;
  using Problem = Properties;
  static constexpr std::string_view kName = "mutated";

  static std::optional<ConfigProblem> validate(const Config& config) {
    if (config.n != config.size) return ConfigProblem{"n", "must be the size"};
    return std::nullopt;
  }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct}; }
  static State initial(const Config&, ProcessId, const Disk& disk) { return {disk.has_voted}; }
  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    Step<Protocol> step{config, state, context};
    if (config.design == Design::kVote) return step.start_vote();
    config.design == Design::kCommit ? step.start_commit() : step.start_reign();
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Message& said,
                         Context<Protocol>& context) {
    Step<Protocol> step{config, state, context};
    if (config.design == Design::kVote) return step.hear_vote(from, said);
    config.design == Design::kCommit ? step.hear_commit(from, said) : step.hear_reign(said);
  }
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
    Step<Protocol> step{config, state, context};
    config.design == Design::kCommit ? step.announce(false) : step.wake_reign(timer);
  }
};

}  // namespace parley::mutated
