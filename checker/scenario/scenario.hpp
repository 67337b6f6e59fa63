// What a person means by a run: steps that name messages by link, kind and fields (docs/scenarios.md). A scenario holds
// no encoded state, so it outlives changes to the protocol. parser.cpp reads the text, player.hpp matches each step to
// a move within the fault model, and runner.hpp checks the expectations and adds a healthy phase. writer.hpp turns a
// counterexample into a scenario.
#pragma once

#include <optional>
#include <span>

#include "checker/scenario/term.hpp"
#include "net/world/crash.hpp"

namespace parley::scenario {

inline constexpr std::string_view kExtension = ".scenario";
inline constexpr std::string_view kFormatVersion = "2";
inline constexpr std::uint64_t kClockDecimals = 10'000'000'000;  // Step::decimals in one unit of Step::time

enum class Action : std::uint8_t {
  // Declarations, which apply to the whole run.
  kVersion,
  kExperiment,
  kSet,
  kByzantine,
  kClock,
  kExcuse,
  kSever,
  kSilence,
  kSanitize,
  kScripted,
  kFound,
  kFlexible,
  kLivelock,
  kLatency,
  kCoins,
  kCoin,
  kOrigin,
  kPause,
  // Steps.
  kStart,
  kDeliver,
  kDuplicate,
  kReceive,
  kFire,
  kSend,
  kRestart,
  kCrash,
  kStop,
  kDrop,
  kAllow,
  kHold,
  kRelease,
  kPartition,
  kHeal,
  kRun,
  kAt,
  // Expectations.
  kExpectState,
  kExpectOutput,
  kExpectMessage,
  kExpectEffects,
  kExpectUnfulfilled,
  kExpectOther,
  kExpectProperty,
};

using Processes = std::vector<std::uint32_t>;  // empty: any
Processes list_of(const ProcessSet& set);

struct Step {
  Action action = Action::kRun;
  Processes from = {};
  Processes to = {};  // also those that a step without a link is about
  Term term = Term::word("_");
  std::string text = {};                   // a version, file, setting or property
  std::optional<std::uint64_t> time = {};  // in hundredths of a tick
  std::vector<Processes> groups = {};      // of a partition
  bool is_negated = false;
  std::uint32_t nth = 1;  // among the matches, the oldest first
  std::vector<std::uint64_t> choices = {};
  std::optional<std::uint64_t> jitter = {};  // seeds the durations of the timers that the step sets
  world::Cut cut = {};
  std::size_t line = 0;
  std::string comment = {};
  std::vector<std::uint64_t> numbers = {};  // of coins
  std::uint64_t decimals = 0;               // of a clock, the ten after those of `time`

  bool is_declaration() const { return action < Action::kStart; }
  bool is_expectation() const { return action >= Action::kExpectState; }
  bool runs_handler() const { return action >= Action::kStart && action <= Action::kRestart; }
};

struct Scenario {
  std::string file;  // for errors
  std::vector<Step> steps;

  bool has(Action action) const;
  // Throws InputError at the step's line.
  [[noreturn]] void refuse(const Step& step, const std::string& why) const;
};

// What follows an action's keyword, in this order.
struct Syntax {
  enum Part : std::uint8_t {
    kText = 1,
    kGroups = 2,
    kFrom = 4,
    kTo = 8,
    kTerm = 16,
    kTime = 32,
    kMayBeBare = 64,
    kNumbers = 128
  };

  std::string_view keyword;
  int parts = 0;

  bool has(Part part) const { return (parts & part) != 0; }
};

// In the order of Action.
std::span<const Syntax> syntax_table();

// Checks only the syntax. Throws InputError with the line.
Scenario parse_scenario(std::string_view text, const std::string& file);
// Also reads JSON.
std::optional<Term> parse_term(std::string_view text);

std::string format_step(const Step& step);
std::string format_scenario(const Scenario& scenario);

}  // namespace parley::scenario
