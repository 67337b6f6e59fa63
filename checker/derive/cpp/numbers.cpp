// Counts are linear in n, t and the counters. In a plain build they are unsigned and have 32 or 64 bits, so a path is
// followed only while each is a natural number that fits, where all those types agree.
#include <algorithm>
#include <numeric>

#include "checker/derive/cpp/step.hpp"

namespace parley::derive::cpp {
namespace {

// With these, no Count exceeds 32 bits while n is at most a million.
constexpr std::int64_t kLargestConstant = std::int64_t{1} << 30;
constexpr std::int64_t kLargestFactors = 1000;

constexpr const char* kIdAdvice =
    "an id is ordered or computed with; compare ids with == and !=, and keep them in a ProcessSet or a PerProcess";
constexpr const char* kTooLarge = "a Count meets a huge number, so it may overflow; use smaller constants";

bool is_id(Operand operand) {
  return operand.handle != kConstant && operand.handle < kFirstLinear;
}

bool is_negative(Operand operand) {
  return operand.is_signed && static_cast<std::int64_t>(operand.bits) < 0;
}

bool is_n(const Linear& linear) {
  return linear == Linear{{{kN, 1}}};
}

}  // namespace

void Step::refuse_conversion(Operand number) {
  if (is_id(number)) give_up(kIdAdvice);
  give_up(
      "n, t or a count becomes a built-in number; declare the variable, parameter or result as Count, and write a "
      "threshold with + - * / of integers");
}

Linear Step::linear_of(Operand operand) {
  if (is_id(operand)) give_up(kIdAdvice);
  if (operand.handle != kConstant) return words_.linear_of(operand.handle);
  if ((is_negative(operand) ? -operand.bits : operand.bits) > kLargestConstant) give_up(kTooLarge);
  return {{}, static_cast<std::int64_t>(operand.bits)};
}

void Step::require_n(Operand size) {
  if (!is_n(linear_of(size))) give_up("a tally is made for another number of processes than n; use config.n");
}

// No few integers stand for all that a message could claim about a count or an id.
void Step::watch(Operand left, Operand right) {
  if (left.handle == kConstant && right.handle == kConstant) return note_comparison(left.bits, right.bits, 8, nullptr);
  note_comparison(left.handle == kConstant ? left.bits : right.bits, 0, 0, nullptr);
}

Linear Step::quotient(const Linear& dividend, const Linear& divisor) {
  const std::int64_t by = divisor.constant;
  if (!divisor.terms.empty()) give_up("something is divided by n, t or a count; a threshold must be linear");
  if (by <= 0 || (dividend.terms.empty() && dividend.constant < 0))
    give_up("a division has a negative part, or is by 0; use positive constants");
  if (dividend.terms.empty()) return {{}, dividend.constant / by};
  if (words_.has_counters(dividend))
    give_up("a count is divided and rounded; multiply the other side instead, as in 2 * count > config.n");
  if ((*start_.is_feasible)({negation(at_least_zero(dividend.terms, dividend.constant + dividend.growth))}))
    give_up("what is divided is negative for some n and t; write the threshold without that");
  return {{{words_.quotient_of(dividend, by), 1}}};
}

Operand Step::compute(Operation operation, Operand left, Operand right) {
  if (left.handle != kConstant || right.handle != kConstant) watch(left, right);
  const Linear one = linear_of(left);
  const Linear other = linear_of(right);
  if (operation == Operation::kRemainder && is_n(other) && one.terms.empty()) {
    name_process(one.constant);  // as in view % n. A process with a name exists
    return {left.bits};
  }
  Linear result;
  if (operation == Operation::kMultiply) {
    if (!one.terms.empty() && !other.terms.empty())
      give_up("two of n, t and the counts are multiplied; a threshold must be linear");
    result = one.terms.empty() ? plus({}, other, one.constant) : plus({}, one, other.constant);
  } else if (operation == Operation::kDivide || operation == Operation::kRemainder) {
    result = quotient(one, other);
    if (operation == Operation::kRemainder) result = plus(one, result, -other.constant);
  } else {
    result = plus(one, other, operation == Operation::kAdd ? 1 : -1);
  }
  std::int64_t factors = 0;
  for (const auto& term : result.terms) factors += std::abs(term.second);
  if (factors > kLargestFactors || std::abs(result.constant) + std::abs(result.growth) > kLargestConstant)
    give_up(kTooLarge);
  if ((operation == Operation::kSubtract || is_negative(left) || is_negative(right)) && !is_nonnegative(result))
    give_up("a Count may fall below 0 here, and wrap around; add to the other side instead");
  return words_.operand_of(result);
}

void Step::name_process(std::int64_t process) {
  // A protocol without a resilience still has a few processes.
  const std::int64_t most_names = std::max<std::int64_t>(words_.vocabulary.resilience + 1, 3);
  if (process < 0 || (process >= most_names && std::ranges::count(words_.names, process) == 0))
    give_up(
        "the code singles out process " + std::to_string(process) +
        ", which the smallest instance lacks; make it a ProcessId of the Config, or limit views with within_bounds");
  words_.learn_name(static_cast<Who>(process));
}

// For an id without a name. All below a constant get one.
bool Step::is_id_below(Operand bound) {
  const Linear limit = linear_of(bound);
  if (!limit.terms.empty() && !is_n(limit)) give_up(kIdAdvice);
  for (std::int64_t process = 0; process < limit.constant; ++process) name_process(process);
  return is_n(limit);
}

bool Step::counts_last(Variable counter) const {
  const Item cell = words_.vocabulary.variables[counter].pattern.front().front().cell;
  return words_.has_last(words_.integers_of(counter)) ||
         (start_.matching_cells != nullptr && start_.matching_cells->contains(cell));
}

// One sender may be in the tallies of any number of integers, so their sum may be larger than that of the listed ones.
// Two tallies are taken for such a sum only if they are of twins, since the other may be that of a constant.
bool Step::lacks_further_tallies(const Linear& linear, bool is_true) const {
  std::map<std::int64_t, std::set<std::vector<std::int64_t>>> keys;  // by the factor
  for (const auto& [variable, factor] : linear.terms) {
    const Pattern& pattern = words_.vocabulary.variables[variable].pattern;
    if (pattern.empty() || (factor > 0) == is_true) continue;
    if (const auto key = words_.keys.find(pattern.front().front().cell); key != words_.keys.end())
      keys[factor].insert(key->second);
  }
  return std::ranges::any_of(keys, [&](const auto& sum) {
    const auto has = [&](std::int64_t one) {
      return std::ranges::any_of(sum.second, [&](const auto& key) { return std::ranges::count(key, one) > 0; });
    };
    if (sum.second.size() > 2) return std::ranges::any_of(words_.lasts, has);
    return sum.second.size() == 2 &&
           std::ranges::any_of(words_.twins, [&](const Twins& pair) { return has(pair.first) && has(pair.last); });
  });
}

// A count of votes for the last integer of Twins may be the sum of several counts, which all stay below the threshold.
bool Step::is_nonnegative_after_split(const Linear& linear) {
  const bool is_true = is_nonnegative(linear);
  if (is_of_monitor() || words_.lasts.empty()) return is_true;
  if (lacks_further_tallies(linear, is_true) && fork(2) == 1) return !is_true;
  const bool asks_for_any_vote = linear.terms.size() == 1 && (linear.constant == 0 || linear.constant == -1);
  if (words_.twins.empty() || asks_for_any_vote) return is_true;
  // By their factors. Votes that weigh as much as those for another integer are part of a total, which no split
  // changes.
  std::set<std::int64_t> for_last;
  std::set<std::int64_t> for_others;
  for (const auto& [variable, factor] : linear.terms) {
    if (words_.vocabulary.variables[variable].kind != VariableInfo::Kind::kCounter || (factor > 0) != is_true) continue;
    if (counts_last(variable)) {
      for_last.insert(factor);
    } else if (!words_.integers_of(variable).empty()) {
      for_others.insert(factor);
    }
  }
  if (std::ranges::includes(for_others, for_last)) return is_true;
  is_split = is_split || fork(2) == 1;
  return is_true != is_split;
}

bool Step::is_less(Operand left, Operand right) {
  watch(left, right);
  if (is_negative(left) || is_negative(right)) give_up("a Count is compared with a negative number; it is unsigned");
  if (left.handle == kConstant && right.handle == kConstant) return left.bits < right.bits;
  if (left.handle == right.handle) return false;
  if (is_id(left)) return is_id_below(right);
  if (is_id(right)) return !is_id_below(left.handle == kConstant ? compute(Operation::kAdd, left, {1}) : left);
  return !is_nonnegative_after_split(plus(linear_of(left), linear_of(right), -1));
}

bool Step::is_equal(Operand left, Operand right) {
  if (!is_id(left) && !is_id(right)) return !is_less(left, right) && !is_less(right, left);
  watch(left, right);
  if (!is_id(left)) std::swap(left, right);
  if (is_id(right)) return left.handle == right.handle;
  const Linear other = linear_of(right);
  if (other.terms.empty()) name_process(other.constant);
  if (!other.terms.empty() && !is_n(other)) give_up(kIdAdvice);
  return false;
}

Operand Step::id_of(Who who) const {
  if (who == kSelf) return start_.name == kAnonymous ? Operand{0, kOwnId} : id_of(start_.name);
  return who == kAnonymous ? Operand{0, kSendersId} : Operand{static_cast<std::uint64_t>(who)};
}

Who Step::who_of(Operand id) {
  if (is_id(id)) return id.handle == kOwnId ? kSelf : id.handle == kSendersId ? kAnonymous : kMember;
  if (id.handle != kConstant) give_up("a process is chosen by n, t or a count; name it with a ProcessId of the Config");
  watch(id, {0, kOwnId});
  const std::int64_t process = linear_of(id).constant;
  name_process(process);
  return process == start_.name ? kSelf : static_cast<Who>(process);
}

}  // namespace parley::derive::cpp
