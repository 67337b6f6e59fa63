#include "faults/comparisons.hpp"

#include <cmath>
#include <fmt/format.h>

#include "faults/story.hpp"
#include "faults/value_parts.hpp"
#include "protocols/core/reflect/numbers.hpp"
#include "protocols/core/scratch.hpp"

namespace parley::faults {
namespace {

using reflect::ConstRef;
using reflect::Kind;
using reflect::Ref;
using Sort = Comparison::Sort;
__extension__ using Whole = __int128;

struct ComparisonWatch {
  bool is_on = false;
  std::vector<Comparison> seen;
};

// None unless sums of a few such numbers fit.
std::optional<Whole> whole_in(std::string_view text) {
  constexpr std::size_t kMostDigits = 37;
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  if (digits.size() > kMostDigits || digits.find_first_not_of("0123456789") != std::string_view::npos)
    return std::nullopt;
  Whole number = 0;
  for (const char digit : digits) number = 10 * number + (digit - '0');
  return text.starts_with('-') ? -number : number;
}

double real_in(std::string_view text) {
  return reflect::float_of_word(reflect::parse_number(text, reflect::float_type()).value_or(0));
}

bool is_small(Whole number) {
  return (number < 0 ? -number : number) < Whole{kLeastHash};
}

// It has few digits before its trailing zeros, as amounts have and keys have not.
bool is_guessable(Whole number) {
  while (number != 0 && number % 10 == 0) number /= 10;
  return is_small(number);
}

bool is_of_sort(const reflect::Type& type, Sort sort) {
  if (sort == Sort::kText) return type.kind == Kind::kString || type.kind == Kind::kBytes || is_opaque(type);
  if (&type == &reflect::float_type()) return sort == Sort::kReal;
  return type.size > 1 && (type.kind == Kind::kInteger || type.kind == Kind::kProcess);
}

std::string operand_of(ConstRef atom) {
  if (atom.type->kind <= Kind::kProcess) return number_text(load(atom), *atom.type);
  if (!atom.type->is_leaf()) return {static_cast<const char*>(atom.data), atom.type->size};
  std::string text;
  with_blob(atom, [&](const auto& blob) { text.assign(blob.begin(), blob.end()); });
  return text;
}

bool write_operand(Ref atom, const std::string& text) {
  if (text == operand_of(to_const(atom))) return false;
  if (atom.type->kind <= Kind::kProcess) {
    const std::optional<std::uint64_t> word = parse_number(text, *atom.type);
    if (word) reflect::store(atom, *word);
    return word.has_value();
  }
  if (atom.type->is_leaf()) {
    with_blob(atom, [&](auto& blob) { blob.assign(text.begin(), text.end()); });
    return true;
  }
  if (text.size() == atom.type->size) std::ranges::copy(text, static_cast<char*>(atom.data));
  return text.size() == atom.type->size;
}

// Changes one of the atoms that are wanted, or all.
bool change_some(ValueEditor& editor, Ref message, Rng& rng, bool changes_all, FunctionRef<bool(ConstRef)> is_wanted,
                 FunctionRef<bool(Ref)> change) {
  std::uint64_t count = 0;
  change_atoms(editor, message, false, [&](Ref atom) {
    count += is_wanted(to_const(atom)) ? 1U : 0U;
    return false;
  });
  if (count == 0) return false;
  std::uint64_t left = rng.below(count);
  return change_atoms(editor, message, false, [&](Ref atom) {
    return is_wanted(to_const(atom)) && (left-- == 0 || changes_all) && change(atom);
  });
}

// Takes the operand `from` for something that depends on the message.
class Approach {
 public:
  Approach(const ValueEditor& editor, const Comparison& comparison, std::size_t from, Rng& rng)
      : editor_(editor),
        comparison_(comparison),
        from_(comparison.operands[from]),
        to_(comparison.operands[1 - from]),
        is_to_constant_(comparison.is_constant[1 - from]) {
    const bool may_be_order = comparison.may_be_order || !comparison.is_equality;
    if (from_ == to_ || (may_be_order && rng.below(2) == 0)) beside_ = rng.below(2) == 0 ? 1 : -1;
  }

  bool is_operand(ConstRef atom) const {
    if (!is_of_sort(*atom.type, comparison_.sort)) return false;
    return comparison_.sort == Sort::kReal ? real_in(operand_of(atom)) == real_in(from_) : operand_of(atom) == from_;
  }

  // As if the operand were this atom, times `sign`, plus something else.
  bool move(Ref atom, int sign) const {
    if (!is_public(to_const(atom))) return false;
    if (comparison_.sort == Sort::kText) return write_operand(atom, to_);
    const std::string now = operand_of(to_const(atom));
    if (comparison_.sort == Sort::kReal) {
      const double moved = real_in(now) - sign * real_in(from_) + sign * real_in(to_);
      if (atom.type != &reflect::float_type()) return write_operand(atom, fmt::format("{:.0f}", moved + beside_));
      return write_operand(atom, fmt::format("{}", beside_ == 0 ? moved : std::nextafter(moved, beside_ * HUGE_VAL)));
    }
    const auto [own, from, to] = std::array{whole_in(now), whole_in(from_), whole_in(to_)};
    if (!own || !from || !to) return false;
    const Whole slope = is_operand(to_const(atom)) ? 1 : comparison_.slope;
    return write_operand(atom, fmt::format("{}", *own + sign * ((*to - *from) / slope + beside_)));
  }

 private:
  // A test for equality may be that of a password or a MAC, which a dry run must not give away. A bound on a number
  // can be found by bisection.
  bool is_public(ConstRef atom) const {
    if (!comparison_.is_equality && comparison_.sort != Sort::kText) return true;
    const auto [from, to] = std::array{whole_in(from_), whole_in(to_)};
    const bool are_whole = comparison_.sort == Sort::kWhole && from && to;
    if (are_whole && is_small(*to - *from)) return true;
    if (!is_operand(atom) && !(are_whole && is_guessable(*from))) return false;  // the rest of it may be the secret
    if (is_to_constant_ || (are_whole && is_guessable(*to))) return true;
    return std::ranges::any_of(editor_.known_values(atom.type),
                               [&](ConstRef heard) { return operand_of(heard) == to_; });
  }

  const ValueEditor& editor_;
  const Comparison& comparison_;
  const std::string& from_;
  const std::string& to_;
  bool is_to_constant_;
  int beside_ = 0;
};

}  // namespace

void start_watching_comparisons() {
  thread_scratch<ComparisonWatch>() = {true, {}};
}

std::vector<Comparison> stop_watching_comparisons() {
  return std::exchange(thread_scratch<ComparisonWatch>(), {}).seen;
}

bool are_comparisons_watched() {
  constexpr std::size_t kMostSeen = 1024;
  const ComparisonWatch& watch = thread_scratch<ComparisonWatch>();
  return watch.is_on && watch.seen.size() < kMostSeen;
}

void report_comparison(const Comparison& comparison) {
  if (are_comparisons_watched()) thread_scratch<ComparisonWatch>().seen.push_back(comparison);
}

bool meet_comparison(ValueEditor& editor, Ref message, const Comparison& comparison, Rng& rng) {
  const std::size_t first = rng.below(2);
  const bool may_be_sum = comparison.sort != Sort::kText;
  const bool tries_copies = !may_be_sum || rng.below(4) != 0;
  for (const std::size_t from : {first, 1 - first}) {
    const Approach approach(editor, comparison, from, rng);
    const auto is_operand = [&](ConstRef atom) { return approach.is_operand(atom); };
    const auto move = [&](Ref atom) { return approach.move(atom, 1); };
    if (tries_copies && change_some(editor, message, rng, rng.below(3) == 0, is_operand, move)) return true;
  }
  const Approach approach(editor, comparison, first, rng);
  const auto is_number = [&](ConstRef atom) {
    return atom.type->kind == Kind::kInteger && is_of_sort(*atom.type, comparison.sort);
  };
  const auto move = [&](Ref atom) { return approach.move(atom, rng.below(2) == 0 ? 1 : -1); };
  return may_be_sum && change_some(editor, message, rng, false, is_number, move);
}

bool use_a_word(ValueEditor& editor, Ref message, std::span<const std::string> words, Rng& rng) {
  const auto has_words = [&](ConstRef atom) {
    return atom.type->kind == Kind::kString && !(atom.type->names.empty() && words.empty());
  };
  return change_some(editor, message, rng, false, has_words, [&](Ref atom) {
    const auto draw = [&](const auto& list) { return std::string(list[rng.below(list.size())]); };
    return write_operand(atom, atom.type->names.empty() ? draw(words) : draw(atom.type->names));
  });
}

}  // namespace parley::faults
