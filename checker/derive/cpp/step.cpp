#include "checker/derive/cpp/step.hpp"

#include <algorithm>
#include <execinfo.h>

#include "protocols/core/codec.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::derive::cpp {
namespace {

// Only a loop up to a count or up to n makes so many, or tests one sum against so many constants. Each of those tests
// would become a rule of the automaton.
constexpr std::size_t kMostDecisions = 60;
constexpr std::ptrdiff_t kMostBoundsOfSum = 5;
constexpr const char* kLoopAdvice =
    "a loop runs up to n or up to a count; use broadcast, and compare a count with its threshold";
// Of one call, each of which is a path.
constexpr std::uint64_t kMostDraws = 8;

}  // namespace

std::vector<void*> present_stack() {
  constexpr int kFrames = 32;  // the user's line is among the innermost
  std::vector<void*> stack(kFrames);
  stack.resize(static_cast<std::size_t>(backtrace(stack.data(), kFrames)));
  return stack;
}

Step::Step(const Export& code, Words& words, Start start, Observer* observer)
    : code_(code),
      words_(words),
      start_(std::move(start)),
      observer_(observer),
      outer_(std::exchange(*code.runtime, this)) {
  path.input = start_.input;
  path.own = *start_.own;
  path.condition = start_.control->condition;
  path.before = start_.control->before;
}

Step::~Step() {
  *code_.runtime = outer_;
}

void Step::give_up(std::string advice, std::string_view field) {
  if (!refusal)
    refusal = {std::move(advice), field.empty() ? present_stack() : std::vector<void*>(), std::string(field)};
  throw NotDerivable(refusal->advice);
}

void Step::refuse(const char* advice) {
  give_up(advice);
}

std::size_t Step::fork(std::size_t options) {
  if (options == 1) return 0;
  if (taken_.size() < start_.script.size()) return taken_.emplace_back(start_.script[taken_.size()]);
  if (taken_.size() >= kMostDecisions) give_up(kLoopAdvice);
  for (std::size_t other = 1; other < options; ++other) other_scripts.emplace_back(taken_).push_back(other);
  return taken_.emplace_back(0);
}

bool Step::is_nonnegative(const Linear& linear) {
  if (linear.terms.empty()) return linear.constant + linear.growth >= 0;
  if (!is_of_monitor() && words_.has_counters(linear))
    words_.vocabulary.comparisons.insert(at_least_zero(linear.terms, linear.constant));
  const Constraint holds = at_least_zero(linear.terms, linear.constant + linear.growth);
  const Constraint fails = negation(holds);
  if (path.condition.contains(holds) || path.condition.contains(fails)) return path.condition.contains(holds);
  ++progress;
  if (!(*start_.is_feasible)(joined(path.condition, {fails}))) return true;
  if (!(*start_.is_feasible)(joined(path.condition, {holds}))) return false;
  const auto bounds_it = [&](const Constraint& one) { return one.terms == holds.terms || one.terms == fails.terms; };
  if (std::ranges::count_if(path.condition, bounds_it) >= kMostBoundsOfSum) give_up(kLoopAdvice);
  const bool is_true = fork(2) == 0;
  path.condition.insert(is_true ? holds : fails);
  return is_true;
}

std::string Step::key_of(reflect::ConstRef value, bool is_state, std::string_view field) {
  const reflect::Type& type = *value.type;
  if (type.is_leaf()) {
    const Bytes bytes = reflect::bytes_of(value);
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  }
  if (type.kind == reflect::Kind::kErased && type.slot >= slot::kSet) {
    if (!is_state) give_up("a tally lies within an entry or a key of another; use a map from values to tallies", field);
    const auto& tally = reflect::as<Tally>(value);
    const bool has_blank = type.slot == slot::kTable && tally.base == Tally::Base::kAll;
    return std::to_string(tally.cell) + static_cast<char>('a' + static_cast<int>(tally.base)) +
           (has_blank ? key_of(tally.blank.ref(), false, field) : "");
  }
  if (type.kind == reflect::Kind::kErased) {
    const auto [constant, handle] = reflect::as<std::array<std::uint32_t, 2>>(value);
    if (handle >= kFirstLinear && words_.has_counters(words_.linear_of(handle)))
      give_up("the size of a tally is kept; compare it, and keep the result", field);
    if (handle != kConstant && handle < kFirstLinear && (handle != kOwnId || !is_state || is_of_monitor()))
      give_up("an id is kept outside a tally; keep ids in a ProcessSet, or use them as the index of a PerProcess",
              field);
    return std::to_string(constant) + ',' + std::to_string(handle) + ';';
  }
  std::string key = type.count == nullptr ? "" : std::to_string(type.count(value.data)) + '(';
  std::size_t index = 0;
  reflect::for_each_part(value, [&](reflect::ConstRef part) {
    key += key_of(part, is_state, is_state && type.kind == reflect::Kind::kStruct ? type.names[index++] : field);
  });
  return key;
}

void Step::act(Act act, void* value, Operand to, const char* file, int line) {
  if (path.effects.empty()) path.place = {file, static_cast<std::size_t>(line)};
  if (act == Act::kSend || act == Act::kBroadcast) {
    const Who receiver = act == Act::kSend ? who_of(to) : kAllOthers;
    const reflect::ConstRef message{code_.message->type, value};
    if (const std::optional<Item> item = words_.messages.find(key_of(message)))
      return path.effects.push_back({Effect::Kind::kSend, *item, receiver});
    std::set<std::int64_t> integers = words_.integers;
    for (const std::int64_t integer : integers_in(message)) integers.insert(integer);
    if (integers == words_.integers && !words_.vocabulary.is_stale)
      give_up("a message holds a value that is no enumerator of its type; add it to the enumeration");
    integers.merge(new_integers);
    if (integers.size() > kMostIntegers)
      give_up("messages hold more than " + std::to_string(kMostIntegers) +
              " integers; limit rounds and views with within_bounds, and use enumerations for other fields");
    new_integers = std::move(integers);
    return;
  }
  const bool is_output = act == Act::kEmit;
  const reflect::Value kept(is_output ? *code_.output : *code_.timer, value);
  const Item item = (is_output ? words_.outputs : words_.timers).number_of(key_of(kept.ref()), kept);
  std::vector<std::string>& texts = is_output ? words_.vocabulary.outputs : words_.vocabulary.timers;
  if (item == texts.size()) texts.push_back(reflect::text_of(kept.ref()));
  using Kind = Effect::Kind;
  path.effects.push_back({is_output               ? Kind::kEmit
                          : act == Act::kSetTimer ? Kind::kSetTimer
                                                  : Kind::kCancelTimer,
                          item});
}

std::uint64_t Step::choose(std::uint64_t bound) {
  if (bound < 1 || bound > kMostDraws)
    give_up("choose() is followed only up to a constant of at most " + std::to_string(kMostDraws));
  return path.draws.emplace_back(fork(bound));
}

void Step::note_comparison(std::uint64_t first, std::uint64_t second, unsigned bytes, void* site) {
  if (observer_ != nullptr) observer_->see({first, second, bytes, site});
}

}  // namespace parley::derive::cpp
