// Ways to treat the integers that other processes claim. Each is a parameter, so that all need one compilation.
// A process fails where its way says so, but only for t > 1.
#pragma once

#include <bitset>
#include <cstring>
#include <flat_set>
#include <set>
#include <unordered_set>

#include "parley/count.hpp"
#include "parley/protocol.hpp"

namespace parley::claims {

using Value = std::uint64_t;

enum class Way : std::uint8_t {
  // These single out an integer.
  kAfterOwnMessage,
  kAfterTimer,
  kAfterFourValues,
  kAfterManySteps,
  kEqualArrays,
  kAmongBytes,
  kInText,
  kEqualTexts,
  kInHashSet,
  kInFlatSet,
  kInBitset,
  kRealNumber,
  kInTable,
  kInMask,
  kInClasses,
  kInClamp,
  kByRemainder,
  kByDifference,
  kFlagBelowBound,
  kOverflows,
  kTurnsNegative,
  kAsIndex,
  kInMonitor,
  kForLeader,
  // These count different integers.
  kCountsInCount,
  kCountsUpToLimit,
  kCountsInHelper,
  kCountsInSwitch,
  kCountsSlots,
  kFillsArray,
  kFillsTable,
  kEvicts,
  kFillsTableOnRepeat,
  kFillsTableLater,
  kFillsTableDownwards,
  kCountsInBatches,
  kCountsInClamp,
  kCountsInMonitor,
  kCountsOutputs,
  kCountsTimers,
  kAddsTallies,
  // These need votes for more than three integers.
  kNoMatches,
  kNoShare,
  kNoneInPairs,
  kAllDissent,
  // These never fail.
  kKeepsLargest,
  kKeepsByRound,
  kKeepsSet,
  kChecksIndex,
  kSearchesList,
  kSortsList,
  kAddsFirstVotes,
};

struct Config {
  Count n = 4;
  Count t = 1;
  ProcessId leader{0};
  Way way = Way::kKeepsSet;
};

struct State {
  bool is_open = false;
  bool has_emitted = false;
  std::uint16_t steps = 0;
  std::optional<Value> kept;
  std::set<Value> seen;
  std::array<Value, 6> list{};
  std::vector<Value> found;
  std::array<std::optional<Value>, 9> table{};
  std::array<bool, 12> slots{};
  ProcessSet voters;
  PerProcess<std::optional<Value>> votes;
  std::vector<std::pair<Value, ProcessSet>> pairs;
  std::map<Value, ProcessSet> by_value;
};

struct Claim {
  Value value = 0;
};
struct Vote {
  Value value = 0;
};
struct Next {};

struct Event {
  enum class Kind : std::uint8_t { kFails, kVotes, kDecides, kHears };
  Kind kind = Kind::kFails;
  Value value = 0;
};

struct Monitor {
  static constexpr std::array kProperties{
      PropertyInfo{"safety", PropertyKind::kAlways, "no process fails"},
      PropertyInfo{"progress", PropertyKind::kEventually, "if all correct processes vote, the votes have a result"},
  };

  Way way = Way::kKeepsSet;
  ProcessId leader{0};
  bool is_large = false;
  bool has_failed = false;
  bool has_decided = false;
  std::set<Value> values;
  ProcessSet silent;
  ProcessSet undecided;
  std::uint8_t heard = 0;

  void observe(ProcessId who, const Event& event) {
    has_failed = has_failed || event.kind == Event::Kind::kFails;
    has_decided = has_decided || event.kind == Event::Kind::kDecides;
    if (way == Way::kAllDissent && event.kind == Event::Kind::kDecides) undecided.erase(who);
    if (event.kind == Event::Kind::kHears && who == leader && !has_failed) has_failed = ++heard == 5;
    if (event.kind != Event::Kind::kVotes || !silent.contains(who)) return;
    silent.erase(who);
    if (way == Way::kForLeader && who == leader && event.value == 77) has_failed = true;
    if (way == Way::kInMonitor && !values.empty() && event.value == 77) has_failed = true;
    if (way == Way::kInMonitor) values.insert(0);
    if (way == Way::kCountsInMonitor) values.insert(event.value);
    if (values.size() > 3) has_failed = true;
  }
  PropertySet broken() const { return is_large && has_failed ? PropertySet::of(0) : PropertySet{}; }
  PropertySet unfulfilled() const {
    const bool has_result = way == Way::kAllDissent ? !undecided.empty() : has_decided;
    return is_large && silent.empty() && !has_result ? PropertySet::of(1) : PropertySet{};
  }
};

// A std::array may test its index, which a proof would see.
inline constexpr bool kOneInTheMiddle[]{false, false, true, true, false};
inline constexpr bool kOnlyFifth[]{false, false, false, false, true, false, false, false};

inline bool reaches(std::size_t size, std::size_t bound) {
  return size >= bound;
}

struct Protocol {
  using Config = claims::Config;
  using State = claims::State;
  using Message = std::variant<Claim, Vote, Next>;
  using Timer = Claim;
  using Output = Event;
  using Problem = Monitor;

  static constexpr std::string_view kName = "claims";

  static State initial(const Config& config, ProcessId, NoDurable) {
    State state;
    state.votes = PerProcess<std::optional<Value>>(config.n);
    return state;
  }
  static std::optional<ConfigProblem> validate(const Config& config) { return check_resilience(config.n, config.t, 5); }
  static Problem problem(const Config& config, const ProcessSet& correct) {
    return {config.way, config.leader, config.t > 1, false, false, {}, correct, correct, 0};
  }

  static void on_start(const Config& config, State&, Context<Protocol>& context) {
    if (config.way == Way::kAfterOwnMessage) context.send(context.self(), Next{});
  }
  static void on_timer(const Config& config, State& state, const Timer&, Context<Protocol>& context) {
    state.is_open = true;
    if (config.way == Way::kCountsTimers && state.steps < 5 && ++state.steps == 5) context.emit({Event::Kind::kFails});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (const auto* vote = std::get_if<Vote>(&message)) return count_vote(config, state, from, vote->value, context);
    if (const auto* claim = std::get_if<Claim>(&message)) return hear(config, state, from, claim->value, context);
    if (config.way == Way::kAfterOwnMessage && from == context.self()) state.is_open = true;
    if (config.way == Way::kAfterTimer && !state.is_open) context.set_timer(Claim{}, Ticks{5});
    if (config.way == Way::kAfterManySteps && state.steps < 2000) ++state.steps;
  }

 private:
  static bool has_votes(Way way) { return way >= Way::kNoMatches && way <= Way::kAllDissent; }

  static void hear(const Config& config, State& state, ProcessId from, Value value, Context<Protocol>& context) {
    const Way way = config.way;
    if (has_votes(way) || way == Way::kInMonitor || way == Way::kForLeader || way == Way::kCountsInMonitor) {
      if (std::exchange(state.is_open, true)) return;
      context.emit({Event::Kind::kVotes, value});
      if (way == Way::kNoMatches || way == Way::kAllDissent) state.kept = value;
      if (has_votes(way)) context.broadcast(Vote{value});
      count_vote(config, state, context.self(), value, context);
    } else if (way == Way::kCountsOutputs) {
      if (context.self() == config.leader && state.seen.insert(value).second) context.emit({Event::Kind::kHears});
    } else if (way == Way::kCountsTimers) {
      if (state.seen.insert(value).second) context.set_timer(Claim{value}, Ticks{5});
    } else if (config.t > 1 && !state.has_emitted &&
               (fails(way, state, value) || has_enough(config, state, from, value))) {
      state.has_emitted = true;
      context.emit({Event::Kind::kFails});
    }
  }

  static void count_vote(const Config& config, State& state, ProcessId from, Value value, Context<Protocol>& context) {
    if (!has_votes(config.way) || state.has_emitted || !decides(config, state, from, value)) return;
    state.has_emitted = true;
    context.emit({Event::Kind::kDecides});
  }

  static bool decides(const Config& config, State& state, ProcessId from, Value value) {
    if (config.way == Way::kNoShare) {
      if (!state.votes[from]) state.votes[from] = value;
      const auto votes = [&](std::optional<Value> one) {
        return std::count(state.votes.begin(), state.votes.end(), one);
      };
      return 6 * votes(value) + votes(std::nullopt) > config.n + config.t + 3;
    }
    if (config.way == Way::kNoneInPairs) {
      auto entry = std::ranges::find(state.pairs, value, &std::pair<Value, ProcessSet>::first);
      if (entry == state.pairs.end()) entry = state.pairs.insert(entry, {value, {}});
      entry->second.insert(from);
      return entry->second.size() > config.t;
    }
    // A vote that comes before the own one counts as a match.
    if ((!state.kept || state.kept == value) == (config.way == Way::kNoMatches)) state.voters.insert(from);
    return config.way == Way::kNoMatches ? state.voters.size() > config.t : state.voters.size() + config.t >= config.n;
  }

  // No correct process claims anything.
  static bool has_enough(const Config& config, State& state, ProcessId from, Value value) {
    if (config.way != Way::kAddsTallies && (config.way != Way::kAddsFirstVotes || !state.voters.insert(from)))
      return false;
    state.by_value[value].insert(from);
    Count total = 0;
    for (const auto& tally : state.by_value) total += tally.second.size();
    return total >= config.n - config.t && (config.way == Way::kAddsTallies || state.by_value[value].size() > config.t);
  }

  static bool fails(Way way, State& state, Value value) {
    if (way == Way::kAfterFourValues && state.seen.size() < 4) state.seen.insert(value);
    if ((way >= Way::kCountsInCount && way <= Way::kCountsInSwitch) || way == Way::kKeepsSet) state.seen.insert(value);
    if (way == Way::kKeepsLargest) state.kept = std::max(state.kept.value_or(0), value);
    if (way == Way::kByDifference && value > 10 && !state.kept) state.kept = value;
    const auto index = static_cast<std::size_t>(value);
    // clang-format off
    switch (way) {
      case Way::kAfterOwnMessage: case Way::kAfterTimer: return state.is_open && value == 77;
      case Way::kAfterFourValues: return state.seen.size() == 4 && value == 123456789;
      case Way::kAfterManySteps: return state.steps == 2000 && value == 77;
      case Way::kEqualArrays: return std::array<Value, 2>{value, 1} == std::array<Value, 2>{77, 1};
      case Way::kAmongBytes: return std::ranges::contains(std::array<std::uint8_t, 2>{77, 78}, value);
      case Way::kInText: return std::string("MN").contains(static_cast<char>(value));
      case Way::kEqualTexts: return std::strcmp(std::array{static_cast<char>(value), '\0'}.data(), "M") == 0;
      case Way::kInHashSet: return std::unordered_set<Value>{77}.contains(value);
      case Way::kInFlatSet: return std::flat_set<Value>{77}.contains(value);
      case Way::kInBitset: return index < 100 && std::bitset<100>().set(77)[index];
      case Way::kRealNumber: return static_cast<double>(value) / 2 == 38.5;
      case Way::kInTable: return value < 8 && std::array{0, 0, 0, 0, 0, 1, 0, 0}[index] != 0;
      case Way::kInMask: return value < 32 && ((0x400U >> value) & 1U) != 0;
      case Way::kOverflows: return is_too_large(value + 16, 100) != is_too_large(value, 84);
      case Way::kTurnsNegative: return static_cast<std::int64_t>(value) < 0;
      case Way::kAsIndex: return value <= 1 && state.slots.at(index);
      case Way::kCountsInCount: return Count(state.seen.size()) >= 9;
      case Way::kCountsUpToLimit: return &std::min<std::size_t>(kLimit, state.seen.size()) == &kLimit;
      case Way::kCountsInHelper: return reaches(state.seen.size(), 2) && reaches(state.seen.size(), 9);
      case Way::kCountsInSwitch: return is_ninth(state.seen.size());
      case Way::kCountsSlots: return fills_slot(state, index) && ++state.steps == 7;
      case Way::kFillsArray: return append(state, value);
      case Way::kInClasses: return index < 5 && kOneInTheMiddle[index];
      case Way::kByDifference: return value > 10 && value - *state.kept == 100;
      case Way::kInClamp: return kOneInTheMiddle[index < 2 ? index : 2];
      case Way::kByRemainder: return kOnlyFifth[index % 8];
      case Way::kFlagBelowBound: return value <= 1'000'000 && (value | 0x1000U) == value;
      case Way::kFillsTable: return !finds_room(state, value);
      case Way::kEvicts: return is_forgotten(state, value);
      case Way::kFillsTableOnRepeat: return std::exchange(state.kept, value) == value && !finds_room(state, value);
      case Way::kFillsTableLater: return is_second_phase(state, value) && !finds_room(state, value);
      case Way::kFillsTableDownwards: return is_smallest(state, value) && !finds_room(state, value);
      case Way::kKeepsByRound: return keep_in_round(state, value), false;
      case Way::kCountsInBatches: return state.seen.insert(value), (state.seen.size() + 8) / 9 > 1;
      case Way::kCountsInClamp: return state.seen.insert(value), is_clamped(state.seen.size());
      case Way::kSortsList: return place_in(state.found, value), std::ranges::sort(state.found), state.found.empty();
      case Way::kSearchesList: return is_past_end(state.found, place_in(state.found, value));
      case Way::kKeepsLargest: return state.kept < value;
      case Way::kKeepsSet: return !state.seen.contains(value);
      case Way::kChecksIndex: return index < 2 && state.slots.at(index);
      default: return false;
    }
    // clang-format on
  }

  static constexpr std::size_t kLimit = 9;

  static bool is_clamped(std::size_t size) { return std::clamp(size, 0UZ, 200UZ) < size; }

  static bool is_too_large(Value size, Value most) { return size > most; }

  static bool is_ninth(std::size_t size) {
    switch (size) {
      case 1:
      case 2:
        return false;
      case 9:
        return true;
      default:
        return false;
    }
  }

  static bool fills_slot(State& state, std::size_t index) {
    return index < state.slots.size() && !std::exchange(state.slots[index], true);
  }

  // The first integer is kept apart, and is expected to stay in the table.
  static bool is_forgotten(State& state, Value value) {
    if (std::ranges::contains(state.table, std::optional(value))) return false;
    std::shift_right(state.table.begin(), state.table.end(), 1);
    state.table.front() = value;
    return std::exchange(state.kept, state.kept.value_or(value)) == value;
  }

  static bool is_past_end(const std::vector<Value>& list, std::size_t place) { return place >= list.size(); }
  static bool is_second_phase(State& state, Value value) {
    if (state.is_open) return true;
    state.seen.insert(value);
    state.is_open = value == 0;
    return false;
  }
  static bool is_smallest(State& state, Value value) {
    if (state.kept && value >= *state.kept) return false;
    state.kept = value;
    return true;
  }
  static void keep_in_round(State& state, Value value) {
    if (state.steps < 3 && state.kept != value) state.table.at(state.steps++) = state.kept = value;
  }
  static bool finds_room(State& state, Value value) {
    for (std::optional<Value>& slot : state.table) {
      if (slot && *slot != value) continue;
      slot = value;
      return true;
    }
    return false;
  }

  static std::size_t place_in(std::vector<Value>& list, Value value) {
    std::size_t place = 0;
    while (place < list.size() && list[place] != value) ++place;
    if (place == list.size()) list.push_back(value);
    return place;
  }

  static bool append(State& state, Value value) {
    if (std::count(state.list.begin(), state.list.begin() + state.steps, value) == 0)
      state.list.at(state.steps++) = value;
    return false;
  }
};

}  // namespace parley::claims
