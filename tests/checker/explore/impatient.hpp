// A process asks another, and gives up on an answer when its bell rings before: small enough to know which runs go on
// for ever when messages may be slower than bells, and which when they are not.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <variant>

#include "protocols/core/process.hpp"

namespace parley::impatient {

struct Ask {};
struct Answer {};
struct Bell {};
struct Heard {};

struct Problem {
  static constexpr std::array kProperties{
      PropertyInfo{"heard", PropertyKind::kEventually, "an answer is heard"},
  };
  bool heard = false;

  void observe(ProcessId, const Heard&) { heard = true; }
  PropertySet broken() const { return {}; }
  PropertySet witnessed() const { return {}; }
  PropertySet unfulfilled() const { return heard ? PropertySet{} : PropertySet::of(0); }
};

struct Config {
  std::uint32_t n = 2;
  std::uint32_t t = 0;
  bool deaf = false;  // hears no answer, and asks again when the bell rings
};

// Process 0 asks. One message is in flight at any time, so the states are few.
struct Protocol {
  using Config = impatient::Config;
  struct State {
    bool gave_up = false;
    bool idle = false;
  };
  using Durable = NoDurable;
  using Record = NoRecord;
  using Message = std::variant<Ask, Answer>;
  using Timer = Bell;
  using Output = Heard;
  using Problem = impatient::Problem;
  static constexpr std::string_view kName = "impatient";

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config&, State& state, Context<Protocol>& context) {
    if (context.self().value == 0) ask(state, context);
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (std::holds_alternative<Ask>(message)) return context.send(from, Message{Answer{}});
    if (config.deaf) {
      state.idle = true;
    } else if (state.gave_up) {
      ask(state, context);
    } else {
      context.cancel_timer(Bell{});
      context.emit({});
    }
  }
  static void on_timer(const Config&, State& state, const Timer&, Context<Protocol>& context) {
    if (state.idle) return ask(state, context);
    state.gave_up = true;
    context.set_timer(Bell{}, Ticks{10});
  }
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }

 private:
  static void ask(State& state, Context<Protocol>& context) {
    state = {};
    context.send(ProcessId{1}, Message{Ask{}});
    context.set_timer(Bell{}, Ticks{10});
  }
};

}  // namespace parley::impatient
