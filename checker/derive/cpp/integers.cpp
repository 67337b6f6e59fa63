#include "checker/derive/cpp/integers.hpp"

#include <algorithm>
#include <bit>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <limits>

#include "checker/derive/cpp/further_integers.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::derive::cpp {
namespace {

constexpr const char* kClaimAdvice =
    "an integer from a message meets n, t, a count or an id; count the senders of messages instead";
constexpr const char* kComputedAdvice =
    "an integer from a message is computed with; first test that it is one of a few, or use an enumeration";

// A gap of fewer integers below a bound of the code may index a table or a mask, which no comparison shows.
constexpr std::uint64_t kLongestTable = 1024;
// So many integers in a row have every index of a small table that a remainder or a mask selects from.
constexpr std::uint64_t kResidues = 32;
// For all integers of such a gap together. These take about a second.
constexpr std::size_t kMostPathsForTable = 150'000;
// Where the code is known to have a table, more time is well spent.
constexpr std::size_t kMostPathsWithLookups = 10 * kMostPathsForTable;

std::uint64_t bits_of(std::int64_t integer) {
  return static_cast<std::uint64_t>(integer);
}

std::vector<std::int64_t> samples_of(const Gap& gap, const Integers& others, const std::set<Gap>& ranges) {
  constexpr std::int64_t kLargest = std::numeric_limits<std::int64_t>::max();
  std::vector found{gap.at(0), gap.at(gap.span() > Gap::kStride ? Gap::kStride : 1), gap.at(gap.span())};
  // The upper half of an unsigned field of 64 bits has the bits of negative integers. Sums overflow only there.
  const std::int64_t least = others.empty() ? 0 : std::min<std::int64_t>(*others.begin(), 0);
  if (gap.high == kLargest && ranges.begin()->low == 0 && least > -kLargest) found.back() = least - 1;
  found.resize(std::min<std::uint64_t>(found.size(), gap.span() + 1));
  // With the gap's end, this one has every bit that a flag below a bound of the code could be.
  const auto ones = static_cast<std::int64_t>(std::bit_floor(bits_of(gap.high)) - 1);
  if (gap.low >= 0 && gap.span() > Gap::kStride && (ones & ~gap.high) != 0 && gap.contains(ones)) found.push_back(ones);
  return found;
}

std::vector<std::int64_t> members_of(const Gap& gap) {
  std::vector<std::int64_t> found;
  for (std::uint64_t offset = 0; offset <= gap.span(); ++offset) found.push_back(gap.at(offset));
  return found;
}

// Where the ranges of the fields begin and end. An unsigned field of 64 bits ends early, with the signed ones.
void add_ranges(const reflect::Type& type, std::set<Gap>& ranges) {
  if (type.is_number()) {
    const auto most =
        static_cast<std::int64_t>(std::min(reflect::max_of(type), bits_of(std::numeric_limits<std::int64_t>::max())));
    ranges.insert({0, most});
    if (type.is_signed) ranges.insert({-most - 1, -1});
  }
  for (const reflect::Type* part : type.parts) add_ranges(*part, ranges);
}

std::vector<Gap> gaps_between(const Integers& listed, const std::set<Gap>& ranges) {
  Integers starts = listed;
  std::int64_t last = 0;
  for (const Gap& range : ranges) last = std::max(last, range.high);
  for (const Gap& range : ranges) {
    starts.insert(range.low);
    if (range.high < last) starts.insert(range.high + 1);
  }
  for (const std::int64_t one : listed)
    if (one < last) starts.insert(one + 1);
  std::vector<Gap> gaps;
  for (auto one = starts.lower_bound(ranges.begin()->low); one != starts.end() && *one <= last; ++one) {
    const auto next = std::next(one);
    if (!listed.contains(*one)) gaps.push_back({*one, next == starts.end() ? last : std::min(*next - 1, last)});
  }
  return gaps;
}

struct Lessons {
  Integers listed;
  Integers met = {};                           // those of them with which an unlisted integer is compared
  std::set<Gap> compared = {};                 // whose integers are compared with each other
  std::map<Gap, std::set<void*>> tested = {};  // the sites at which they are compared with anything
};

// One of each gap beside an integer that was met, unless a listed one that was not met stands for it.
Integers with_neighbours(const Lessons& lessons, const std::set<Gap>& ranges) {
  Integers all = lessons.listed;
  const auto fits = [&](std::int64_t one) {
    return std::ranges::any_of(ranges, [&](const Gap& range) { return range.contains(one); });
  };
  for (auto one = lessons.met.begin(); one != lessons.met.end(); ++one) {
    const auto next = std::next(one);
    const auto above = all.upper_bound(*one);
    const bool is_alone = above == all.end() || (next != lessons.met.end() && *above == *next);
    if (is_alone && *one != std::numeric_limits<std::int64_t>::max() && (*one < 0 || fits(*one + 1)))
      all.insert(*one + 1);
    if (*one == *all.begin() && *one != std::numeric_limits<std::int64_t>::min() && (*one < 0 || fits(*one - 1)))
      all.insert(*one - 1);
  }
  return all;
}

// It ends as soon as it has listed an integer.
class GapSearch final : public Scout, public Observer {
 public:
  // Messages hold the `others` too.
  GapSearch(const Code& code, Gap gap, std::vector<std::int64_t> samples, const Integers& others, Lessons& lessons)
      : code_(code), gap_(gap), others_(others), lessons_(lessons), samples_(std::move(samples)) {
    for (const std::int64_t sample : samples_) {
      std::vector integers(others.begin(), others.end());
      integers.push_back(sample);
      machines_.emplace_back(code, Coverage{std::move(integers)}, this);
    }
  }

  void see(const Operands& operands) override {
    if (turn_ == 0) return first_.push_back(operands);
    if (is_over()) return;
    if (position_ == first_.size() || first_[position_].bytes != operands.bytes) return differ(kComputedAdvice);
    const Operands& first = first_[position_++];
    if (first.left == operands.left && first.right == operands.right) return;
    if (operands.bytes == 0) return differ(kClaimAdvice);
    const std::uint64_t mask = ~std::uint64_t{0} >> (64 - 8 * operands.bytes);
    const std::uint64_t distance = bits_of(samples_[turn_]) - bits_of(samples_.front());
    const auto is_followed = [&](std::uint64_t one, std::uint64_t other) {
      return one == other || ((gap_.low < 0 ? -distance : distance) <= mask && ((other - one - distance) & mask) == 0);
    };
    if (!is_followed(first.left, operands.left) || !is_followed(first.right, operands.right))
      return differ(kComputedAdvice);
    lessons_.tested[gap_].insert(operands.site);
    if (first.left != operands.left && first.right != operands.right) lessons_.compared.insert(gap_);
    if (first.left == operands.left) meet(first.right, first.left, mask);
    if (first.right == operands.right) meet(first.left, first.right, mask);
  }

 private:
  bool is_over() const override { return misuse_ || lessons_.listed.size() > listed_before_; }
  void differ(const char* advice) { misuse_ = Refusal{advice, present_stack(), ""}; }

  void list_as_met(std::int64_t integer) {
    lessons_.listed.insert(integer);
    lessons_.met.insert(integer);
  }

  // The first one from the gap's start that has these low bits.
  std::optional<std::int64_t> integer_with(std::uint64_t bits, std::uint64_t mask) const {
    const std::uint64_t offset = (bits - bits_of(gap_.low)) & mask;
    const auto integer = static_cast<std::int64_t>(bits_of(gap_.low) + offset);
    // The upper half of an unsigned field of 64 bits is in no gap.
    const bool is_in_upper_half = gap_.high == std::numeric_limits<std::int64_t>::max() && integer < 0;
    return offset <= gap_.span() || is_in_upper_half ? std::optional(integer) : std::nullopt;
  }

  // `operand` is the first sample plus a constant.
  void meet(std::uint64_t operand, std::uint64_t other, std::uint64_t mask) {
    const std::uint64_t zero = bits_of(samples_.front()) - operand;
    for (const std::int64_t one : lessons_.listed)
      if (((bits_of(one) - zero - other) & mask) == 0) lessons_.met.insert(one);
    if (const auto integer = integer_with(zero + other, mask)) list_as_met(*integer);
    const auto wrap = integer_with(zero, mask);
    if (wrap && (gap_.contains(*wrap) || (*wrap <= samples_[turn_] && samples_[turn_] < 0))) wrap_ = wrap;
  }

  void divide_gap_or_give_up() {
    if (wrap_) return list_as_met(*wrap_);
    if (gap_.span() >= kMostIntegers || lessons_.listed.size() + gap_.span() >= kMostIntegers)
      throw code_.places->obstacle_at(code_.places->of_stack(misuse_->stack).value_or(code_.places->of_word("Message")),
                                      misuse_->advice);
    for (std::uint64_t offset = 0; offset <= gap_.span(); ++offset)
      list_as_met(gap_.low + static_cast<std::int64_t>(offset));
  }

  // Those that the machine has learned from the code's own messages.
  Integers sent_in(std::size_t turn) const {
    Integers sent = machines_[turn].integers();
    std::erase_if(sent, [&](std::int64_t one) { return one == samples_[turn] || others_.contains(one); });
    return sent;
  }

  std::vector<Path> paths_from(const State& state, const std::vector<Input>& inputs) override {
    first_.clear();
    wrap_.reset();
    turn_ = 0;
    std::vector<Path> found = paths_of(machines_.front(), state, inputs);
    for (turn_ = 1; turn_ < machines_.size() && !is_over(); ++turn_) {
      position_ = 0;
      const std::vector<Path> again = paths_of(machines_[turn_], state, inputs);
      if (misuse_) divide_gap_or_give_up();
      // The code may keep or send the first sample as a constant of its own. If it computes, this repeats to the limit.
      const bool is_alike =
          position_ == first_.size() && sent_in(turn_) == sent_in(0) && std::ranges::equal(found, again, are_alike);
      if (is_alike || is_over()) continue;
      if (wrap_) {
        list_as_met(*wrap_);
      } else {
        lessons_.listed.insert(samples_.front());
      }
    }
    if (!is_over()) lessons_.listed.merge(sent_in(0));
    return found;
  }

  const Code& code_;
  Gap gap_;
  const Integers& others_;
  Lessons& lessons_;
  std::size_t listed_before_ = lessons_.listed.size();
  std::vector<std::int64_t> samples_;  // each has a machine

  std::size_t turn_ = 0;         // the machine that runs
  std::vector<Operands> first_;  // of the first one's comparisons
  std::size_t position_ = 0;     // among those
  std::optional<Refusal> misuse_;
  // Where the last operand wraps around, which may explain a difference: GCC tests `x / 8 == 5` as `x - 40 <= 7`.
  std::optional<std::int64_t> wrap_;
};

class Lister {
 public:
  Lister(const Code& code, std::set<Gap> ranges, Integers given)
      : code_(code), ranges_(std::move(ranges)), lessons_{std::move(given)} {}

  Coverage run() {
    for (;;) {
      while (search_next_gap()) {
      }
      const Integers all = with_neighbours(lessons_, ranges_);
      const std::vector<Gap> gaps = gaps_between(lessons_.listed, ranges_);
      Coverage coverage = with_further_integers(code_, all, open_ones(gaps, all));
      const std::size_t listed = lessons_.listed.size();
      for (const Gap& gap : gaps)
        if (lessons_.listed.size() == listed && !confirm(gap, all, coverage)) coverage.may_need_more = true;
      if (lessons_.listed.size() == listed) return coverage;
    }
  }

 private:
  struct Extent {
    bool is_whole = true;
    std::size_t paths = 0;
  };

  static Integers without(const Gap& gap, Integers integers) {
    std::erase_if(integers, [&](std::int64_t one) { return gap.contains(one); });
    return integers;
  }

  Extent search(const Gap& gap, std::vector<std::int64_t> samples, const Integers& others) {
    GapSearch search(code_, gap, std::move(samples), others, lessons_);
    search.run();
    return {search.is_whole(), search.paths_seen()};
  }

  Extent search_once(const Gap& gap, const Integers& others) {
    const auto [entry, is_new] = searched_.try_emplace({gap, others});
    if (is_new && gap.span() > 0) entry->second = search(gap, samples_of(gap, others, ranges_), others);
    return entry->second;
  }

  // False if none is left.
  bool search_next_gap() {
    const Integers all = with_neighbours(lessons_, ranges_);
    if (all.size() > kMostIntegers)
      throw code_.places->obstacle_at(
          code_.places->of_word("Message"),
          fmt::format("the code tells more than {} integers in messages apart, among them {}; use enumerations, and "
                      "limit rounds and views with within_bounds",
                      kMostIntegers, fmt::join(lessons_.listed, ", ")));
    for (const Gap& gap : gaps_between(lessons_.listed, ranges_)) {
      const Integers others = without(gap, all);
      if ((gap.span() == 0 && all.contains(gap.low)) || searched_.contains({gap, others})) continue;
      if (gap.span() == 0) lessons_.listed.insert(gap.low);
      search_once(gap, others);
      return true;
    }
    return false;
  }

  bool may_be_index(const Gap& gap) const {
    return gap.low >= 0 && gap.span() < kLongestTable && gap.high < std::numeric_limits<std::int64_t>::max() &&
           lessons_.met.contains(gap.high + 1);
  }

  // Only such an integer can take the place of a small one in all messages.
  bool fits_every_field(const Gap& gap) const {
    return gap.low >= 0 &&
           std::ranges::none_of(ranges_, [&](const Gap& range) { return range.low == 0 && range.high < gap.low; });
  }

  OpenGaps open_ones(const std::vector<Gap>& gaps, const Integers& all) const {
    OpenGaps open;
    for (const Gap& gap : gaps) {
      const bool has_member = all.contains(gap.at(0));
      if (!has_member && (gap.high == -1 || fits_every_field(gap))) open.unlisted.push_back(gap);
      if (has_member && lessons_.compared.contains(gap)) {
        open.compared.push_back(gap);
      } else if (may_be_index(gap)) {
        open.indexes.push_back(gap);
      }
    }
    return open;
  }

  // Whether all that the coverage leaves of the gap was seen to be treated alike, unless this lists an integer.
  // The further integers may lead to code that the `first` ones did not reach.
  bool confirm(const Gap& gap, const Integers& first, Coverage& coverage) {
    const Integers covered(coverage.integers.begin(), coverage.integers.end());
    const std::uint64_t members = gap.members_in(covered);
    if (members > gap.span()) return true;
    const Gap rest = members == 0 ? gap : gap.after(members - 1);
    const Integers others = without(rest, members == 0 ? first : covered);
    const std::size_t listed = lessons_.listed.size();
    Extent extent = search_once(rest, others);
    // Behind a bound, only two different integers of the gap show what the code makes of their difference.
    if (members > 0 && lessons_.listed.size() == listed && !search_once(gap.after(members), covered).is_whole)
      extent.is_whole = false;
    const bool is_of_byte = gap.low >= 0 && gap.high <= UINT8_MAX && ranges_.contains({0, gap.high});  // needs no bound
    if (rest.span() < 3 || lessons_.listed.size() > listed) return extent.is_whole;
    const std::size_t budget = code_.has_lookups ? kMostPathsWithLookups : kMostPathsForTable;
    if ((may_be_index(gap) || is_of_byte) && extent.paths * rest.span() <= budget)
      return search(rest, members_of(rest), others).is_whole;
    coverage.has_untried_entries |= code_.has_lookups;
    if (code_.has_lookups && rest.span() >= kResidues && fits_every_field(rest) &&
        extent.paths * kResidues <= kMostPathsForTable)
      search(rest, members_of({rest.low, rest.at(kResidues - 1)}), others);
    if (!may_be_index(gap)) return extent.is_whole;
    // A constant that the code only tests for, such as the sender's value, is no bound: both sides get the same tests.
    const std::vector<Gap> gaps = gaps_between(lessons_.listed, ranges_);
    const auto above = std::ranges::upper_bound(gaps, gap);
    return extent.is_whole && above != gaps.end() && lessons_.tested[gap] == lessons_.tested[*above];
  }

  const Code& code_;
  std::set<Gap> ranges_;
  Lessons lessons_;
  std::map<std::pair<Gap, Integers>, Extent> searched_;  // by the other integers in messages
};

}  // namespace

Coverage integers_to_cover(const Code& code, std::set<std::int64_t> given) {
  std::set<Gap> ranges;
  add_ranges(*code.exported->message->type, ranges);
  // Without Byzantine processes, messages hold only what the code sends.
  if (ranges.empty() || !code.facts->tolerates_byzantine) return {{given.begin(), given.end()}};
  return Lister(code, std::move(ranges), std::move(given)).run();
}

}  // namespace parley::derive::cpp
