// Threshold broadcasts of one or two stages. The parameters choose how votes are kept, the thresholds, and slips of the
// pen, so that hundreds of protocols need one compilation. The default is Bracha's, and is right.
#pragma once

#include <set>

#include "parley/count.hpp"
#include "parley/protocol.hpp"

namespace parley::broadcasts {

using Value = std::uint64_t;

enum class Style : std::uint8_t {
  kFirstVote,
  kLastVote,
  kByBit,
  kByValue,
  kList,
  kMissing,
  kSplit,
  kRepeated,  // a sender may count many times
};

enum class Quorum : std::uint8_t {
  kOverHalfOfNAndT,
  kDoubled,
  kAllButT,
  kHalfOfNAndT,
  kAllButTAndOne,
  kOverAllButT,
  kExactlyAllButT,
  kMajority,
  kOverTwoT,
  kTwoT,
  kOverT,
  kOverTAndOne,
  kT,
  kTwo,
  kThree,
};

// Each comes before a vote is added.
enum class Slip : std::uint8_t {
  kNone,
  kIgnoresOne,
  kTwoIgnoresSender,
  kLowIdsFlip,
  kWaitsForEcho,
  kDeliversTwo,
  kDeliversSeven,
  kDeliversBehindBound,
  kDeliversBeforeTen,
  kDeliversLargest,
  kDeliversInRange,
  kTrustsSender,
  kStopsAfterDelivery,
  kDeliversByChance,
  kDeliversAtTimeout,
  kRepliesToSender,
  kForgetsAll,
  kThrows,
  kIgnoresSmall,
  kDeliversUnlikeEcho,
  kDeliversAfterThree,
  kDeliversFifthValue,
  // The others deliver too early only beyond the smallest instances, and are not followed.
  kRemainderOfId,
  kIdFive,
  kOrderOfIds,
  kKeepsId,
  kPlainT,
  kRealT,
  kSquareOfT,
  kWraps,
  kOverflows,
  kUsesMovedSet,
  kLoopOverSet,
  kLoopOverTable,
  kLoopToN,
  kKeepsCount,
  kClaimedCount,
  kDoubledClaim,
  kDividedClaim,
  kResidueOfValue,
  kHighBitOfValue,
  kLowByteOfValue,
  kReadsClock,
  kDeliversTwentiethValue,
  kMoreValuesThanT,
};

struct Stage {
  Style style = Style::kFirstVote;
  Slip slip = Slip::kNone;
};

struct Config {
  Count n = 4;
  Count t = 1;
  ProcessId sender{0};
  Value value = 1;
  std::uint32_t resilience = 3;
  bool has_readies = true;
  Stage echoes;
  Stage readies;
  Quorum echo_quorum = Quorum::kOverHalfOfNAndT;
  Quorum amplify = Quorum::kOverT;
  Quorum accept = Quorum::kOverTwoT;
  bool echoes_anybody = false;
  bool echoes_again = false;
  bool delivers_again = false;
};

struct ForValue {
  Value value = 0;
  ProcessSet from;
};

// A stage uses only the fields of its style.
struct Votes {
  PerProcess<std::optional<Value>> said;
  std::array<ProcessSet, 2> by_bit;
  std::map<Value, ProcessSet> by_value;
  std::vector<ForValue> list;
  std::array<ProcessSet, 2> missing;
  ProcessSet heard;
  std::array<std::uint8_t, 2> repeated{};
};

struct State {
  Votes echoes;
  Votes readies;
  bool has_echoed = false;
  bool is_ready = false;
  bool has_delivered = false;
  std::optional<ProcessId> last;
  Count kept = 0;
  Value echoed = 0;
  std::set<Value> seen;
};

struct Initial {
  Value value = 0;
};
struct Echo {
  Value value = 0;
};
struct Ready {
  Value value = 0;
};
struct Timeout {
  Value value = 0;
};

// Adds the vote, and returns how many there are for its value.
inline Count add_vote(const Config& config, Style style, Votes& votes, ProcessId from, Value value) {
  if (style == Style::kFirstVote || style == Style::kLastVote) {
    if (!votes.said[from] || style == Style::kLastVote) votes.said[from] = value;
    return static_cast<Count>(std::count(votes.said.begin(), votes.said.end(), value));
  }
  if (style == Style::kByValue) {
    votes.by_value[value].insert(from);
    return votes.by_value[value].size();
  }
  if (style == Style::kList) {
    auto entry = std::ranges::lower_bound(votes.list, value, {}, &ForValue::value);
    if (entry == votes.list.end() || entry->value != value) entry = votes.list.insert(entry, {value, {}});
    entry->from.insert(from);
    return entry->from.size();
  }
  if (value > 1) return 0;
  if (style == Style::kMissing) {
    votes.missing[value].erase(from);
    return config.n - votes.missing[value].size();
  }
  if (style == Style::kRepeated) return votes.repeated[value] < 3 ? ++votes.repeated[value] : 3;
  if (style == Style::kByBit || votes.heard.insert(from)) votes.by_bit[value].insert(from);
  return votes.by_bit[value].size();
}

inline bool reaches(const Config& config, Quorum quorum, Count count) {
  const auto [n, t] = std::pair{config.n, config.t};
  // clang-format off
  switch (quorum) {
    case Quorum::kOverHalfOfNAndT: return count >= (n + t) / 2 + 1;
    case Quorum::kDoubled: return 2 * count > n + t;
    case Quorum::kAllButT: return count >= n - t;
    case Quorum::kHalfOfNAndT: return count >= (n + t) / 2;
    case Quorum::kAllButTAndOne: return count >= n - t - 1;
    case Quorum::kOverAllButT: return count > n - t;
    case Quorum::kExactlyAllButT: return count == n - t;
    case Quorum::kMajority: return count > n / 2;
    case Quorum::kOverTwoT: return count > 2 * t;
    case Quorum::kTwoT: return count >= 2 * t;
    case Quorum::kOverT: return count > t;
    case Quorum::kOverTAndOne: return count > t + 1;
    case Quorum::kT: return count >= t;
    case Quorum::kTwo: return count >= 2;
    default: return count >= 3;
  }
  // clang-format on
}

struct Protocol {
  using Config = broadcasts::Config;
  using State = broadcasts::State;
  using Message = std::variant<Initial, Echo, Ready>;
  using Timer = Timeout;
  using Output = problems::BroadcastDelivered;
  using Problem = problems::ReliableBroadcast;

  static constexpr std::string_view kName = "broadcasts";
  static constexpr bool kStandsLiars = true;

  static State initial(const Config& config, ProcessId, NoDurable) {
    State state;
    for (Votes* votes : {&state.echoes, &state.readies}) {
      votes->said = PerProcess<std::optional<Value>>(config.n);
      votes->missing.fill(ProcessSet::first(config.n));
    }
    return state;
  }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    if (context.self() == config.sender) send_all(config, state, Initial{config.value}, context);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    Value value = std::visit([](const auto& content) { return content.value; }, message);
    if (std::holds_alternative<Initial>(message)) {
      if ((from != config.sender && !config.echoes_anybody) || (state.has_echoed && !config.echoes_again)) return;
      state.has_echoed = true;
      if (config.echoes.slip == Slip::kDeliversUnlikeEcho) state.echoed = value;
      return send_all(config, state, Echo{value}, context);
    }
    const bool is_echo = std::holds_alternative<Echo>(message);
    const Stage& stage = is_echo ? config.echoes : config.readies;
    Votes& votes = is_echo ? state.echoes : state.readies;
    if ((!is_echo && !config.has_readies) || ignores(config, stage.slip, state, from, context.self())) return;
    if (stage.slip == Slip::kIgnoresSmall && value <= 1) return;
    if (stage.slip == Slip::kLowIdsFlip && context.self().value < 2 && value == 0) value = 1;
    if (is_hasty(config, stage.slip, state, from, value, context)) deliver(config, state, value, context);
    const Count count = add_vote(config, stage.style, votes, from, value);
    if (stage.slip == Slip::kKeepsCount) state.kept = count;
    if (reaches(config, is_echo ? config.echo_quorum : config.amplify, count)) {
      if (!config.has_readies) return deliver(config, state, value, context);
      if (!std::exchange(state.is_ready, true)) send_all(config, state, Ready{value}, context);
    }
    if (!is_echo && reaches(config, config.accept, count)) deliver(config, state, value, context);
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
    deliver(config, state, timer.value, context);
  }

  static std::optional<ConfigProblem> validate(const Config& config) {
    if (config.sender.value >= config.n) return ConfigProblem{"sender", "must be below n"};
    return check_resilience(config.n, config.t, config.resilience);
  }

  static Problem problem(const Config& config, const ProcessSet& correct) {
    Problem monitor;
    monitor.correct = correct;
    if (correct.contains(config.sender)) monitor.sent = config.value;
    return monitor;
  }

 private:
  static void send_all(const Config& config, State& state, const Message& message, Context<Protocol>& context) {
    context.broadcast(message);
    on_message(config, state, context.self(), message, context);
  }

  static void deliver(const Config& config, State& state, Value value, Context<Protocol>& context) {
    if (!std::exchange(state.has_delivered, true) || config.delivers_again) context.emit(Output{value});
  }

  static bool ignores(const Config& config, Slip slip, const State& state, ProcessId from, ProcessId self) {
    return (slip == Slip::kIgnoresOne && from == ProcessId{1}) ||
           (slip == Slip::kTwoIgnoresSender && from == config.sender && self.value == 2) ||
           (slip == Slip::kWaitsForEcho && !state.has_echoed) ||
           (slip == Slip::kStopsAfterDelivery && state.has_delivered);
  }

  static bool is_hasty(const Config& config, Slip slip, State& state, ProcessId from, Value value,
                       Context<Protocol>& context) {
    const bool is_first = !state.has_echoed && from == config.sender;
    if (slip == Slip::kDeliversAtTimeout && is_first) context.set_timer(Timeout{value}, Ticks{5});
    if (slip == Slip::kRepliesToSender && is_first && from != context.self()) context.send(from, Ready{value});
    if (slip == Slip::kForgetsAll && is_first && state.kept++ == 0) state.echoes.by_bit = {};
    if (slip == Slip::kForgetsAll) state.kept = std::min<Count>(state.kept, 1);
    if (slip == Slip::kThrows && is_first) return std::array{false}.at(value);
    if (slip == Slip::kKeepsId) state.last = from;
    if (slip == Slip::kUsesMovedSet && config.t > 1) {
      ProcessSet some{from};
      const ProcessSet taken = std::move(some);
      return some.size() == taken.size();  // NOLINT(bugprone-use-after-move): this is the slip
    }
    if (slip == Slip::kDeliversFifthValue || slip == Slip::kDeliversTwentiethValue || slip == Slip::kMoreValuesThanT ||
        (slip == Slip::kDeliversAfterThree && value > 1))
      state.seen.insert(value);
    std::uint32_t found = 0;
    if (slip == Slip::kLoopOverSet) state.echoes.missing[0].for_each([&](ProcessId) { ++found; });
    if (slip == Slip::kLoopOverTable)
      for ([[maybe_unused]] const auto& vote : state.echoes.said) ++found;
    for (std::uint32_t id = 0; slip == Slip::kLoopToN && id < config.n; ++id) ++found;
    // clang-format off
    switch (slip) {
      case Slip::kDeliversTwo: return value == 2;
      case Slip::kDeliversSeven: return std::optional(value) == Value{7};
      case Slip::kDeliversBehindBound: return std::min<Value>(value, 9) == 8;
      case Slip::kDeliversBeforeTen: return config.t > 1 && value + 1 == 10;
      case Slip::kDeliversLargest: return config.t > 1 && value == ~Value{0};
      case Slip::kDeliversInRange: return config.t > 1 && value - 40 <= 1;
      case Slip::kDeliversUnlikeEcho: return config.t > 1 && state.echoed > 1 && value > 1 && value != state.echoed;
      case Slip::kDeliversAfterThree: return config.t > 1 && state.seen.size() == 3;
      case Slip::kDeliversFifthValue: return config.t > 1 && state.seen.size() >= 5;
      case Slip::kDeliversTwentiethValue: return config.t > 1 && state.seen.size() >= 20;
      case Slip::kMoreValuesThanT: return state.seen.size() > config.t + 9;
      case Slip::kTrustsSender: return from == config.sender;
      case Slip::kDeliversByChance: return context.choose(3) == 2;
      case Slip::kRemainderOfId: return from.value % 7 == 5;
      case Slip::kIdFive: return from == ProcessId{5};
      case Slip::kOrderOfIds: return config.t > 1 && from < context.self();
      case Slip::kPlainT: return static_cast<int>(config.t) == 2;
      case Slip::kRealT: return config.t / 2.0 > 0.7;
      case Slip::kSquareOfT: return config.t * config.t == 4;
      case Slip::kWraps: return 1 - config.t > 5;
      case Slip::kOverflows: return config.t * 0x80000000U == 0;
      case Slip::kClaimedCount: return value > config.n;
      case Slip::kDoubledClaim: return config.t > 1 && 2 * value > config.n;
      case Slip::kDividedClaim: return config.t > 1 && value / 20 > config.n;
      case Slip::kResidueOfValue: return config.t > 1 && value % 4 == 3;
      case Slip::kHighBitOfValue: return config.t > 1 && (value & 0x10000U) != 0;
      case Slip::kLowByteOfValue: return config.t > 1 && value > 1 && static_cast<std::uint8_t>(value) == 0;
      case Slip::kReadsClock: return config.t > 1 && context.now().count > 3;
      default: return found > 6;
    }
    // clang-format on
  }
};

}  // namespace parley::broadcasts
