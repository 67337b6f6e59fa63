// Every process greets all others and notes whom it has heard. Deliveries commute and processes are alike, so every
// reduction applies. The configuration makes each invariant strict enough to fail, in the middle of a run only.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string_view>

#include "protocols/core/process.hpp"

namespace parley::roll_call {

inline constexpr std::uint32_t kNobody = 99;

enum class Mishap : std::uint8_t { kNone, kThrow, kCheck, kCrash, kHang };

// Processes are named by plain numbers, which hides from the explorer that they differ.
struct Config {
  std::uint32_t n = 3;
  std::uint32_t t = 0;
  std::uint32_t never_halfway = kNobody;  // must not have heard exactly one
  std::uint32_t never_first = kNobody;    // must not be heard first
  std::uint32_t never_alone = kNobody;    // must not be the only one that has heard something
  std::uint32_t max_lead = kNobody;       // of one process over another
  bool first_stays_up = false;            // process 0, which starts first
  Mishap mishap = Mishap::kNone;          // when process 0 hears 2 before 1
  bool fails_at_start = false;
  std::uint32_t max_replies = 0;  // above 0, greetings are returned for ever, and this is the bound
};

struct State {
  ProcessSet heard;
  std::uint32_t replies = 0;
};

struct Complete {};

struct Problem {
  static constexpr std::array kProperties{
      PropertyInfo{"complete", PropertyKind::kSometimes, "a process hears all others"}};
  bool complete = false;

  void observe(ProcessId, const Complete&) { complete = true; }
  PropertySet broken() const { return {}; }
  PropertySet witnessed() const { return complete ? PropertySet::of(0) : PropertySet{}; }
  PropertySet unfulfilled() const { return {}; }
};

inline bool not_halfway(const Config& config, ProcessId self, const State& state) {
  return self.value != config.never_halfway || state.heard.size() != 1;
}

inline bool not_first(const Config& config, const State& before, const State& after) {
  return !before.heard.empty() || !after.heard.contains(ProcessId{config.never_first});
}

inline bool small_lead(const Config& config, const State& one, const State& other) {
  return one.heard.size() <= other.heard.size() + config.max_lead;
}

inline bool in_company(const Config& config, std::span<const State* const> states) {
  const auto has_heard = [](const State* state) { return state != nullptr && !state->heard.empty(); };
  const auto hearers = std::ranges::count_if(states, has_heard);
  if (config.first_stays_up && states[0] == nullptr) return false;
  return config.never_alone == kNobody || hearers != 1 || !has_heard(states[config.never_alone]);
}

inline void suffer(Mishap mishap) {
  if (mishap == Mishap::kThrow) throw std::out_of_range("no such greeting");
  check(mishap != Mishap::kCheck, "greetings come in order");
  if (mishap == Mishap::kCrash) std::raise(SIGSEGV);
  // ThreadSanitizer delivers the watchdog's signal only at an atomic operation or a library call.
  for (const std::atomic<bool> hangs = mishap == Mishap::kHang; hangs;) {
  }
}

struct Protocol {
  using Config = roll_call::Config;
  using State = roll_call::State;
  struct Message {};
  using Output = Complete;
  using Problem = roll_call::Problem;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Timer = NoTimer;
  static constexpr std::string_view kName = "roll_call";
  static constexpr std::array kInvariants{
      each_pair<&small_lead>("small_lead", "no process has heard many more than another"),
      each_process<&not_halfway>("not_halfway", "the chosen process has not heard exactly one"),
      all_processes<&in_company>("in_company", "the chosen process is not the only one to have heard"),
      each_step<&not_first>("not_first", "the chosen process is not heard first")};

  static bool within_bounds(const Config& config, const State& state) { return state.replies <= config.max_replies; }

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config& config, State&, Context<Protocol>& context) {
    context.broadcast(Message{});
    if (config.fails_at_start && context.self().value == 1) suffer(config.mishap);
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Message&,
                         Context<Protocol>& context) {
    if (context.self().value == 0 && from.value == 2 && state.heard.empty()) suffer(config.mishap);
    if (config.max_replies > 0) {
      ++state.replies;
      return context.send(from, Message{});
    }
    state.heard.insert(from);
    if (state.heard.size() + 1 == config.n) context.emit({});
  }
  static void on_timer(const Config&, State&, const Timer&, Context<Protocol>&) {}
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
};

}  // namespace parley::roll_call
