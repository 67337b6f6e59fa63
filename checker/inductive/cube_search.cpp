#include "checker/inductive/cube_search.hpp"

#include <algorithm>
#include <bit>
#include <deque>
#include <unordered_map>
#include <utility>

namespace parley::first_order {
namespace {

using LiteralSet = std::vector<std::uint64_t>;
using ElementSet = std::uint64_t;

constexpr std::size_t kMaxDiagramElements = 64;
constexpr std::size_t kMaxDiagramLiterals = 20'000;
constexpr std::size_t kMaxSearchWork = 200'000'000;
constexpr std::size_t kRowsCompared = 24;
constexpr std::size_t kMaxSplitOccurrences = 6;
constexpr std::size_t kMaxCubeVariables = 10;

void insert(LiteralSet& set, std::size_t literal) {
  set[literal / 64] |= std::uint64_t{1} << (literal % 64);
}

std::size_t count_bits(std::uint64_t word) {
  return static_cast<std::size_t>(std::popcount(word));
}

// The target's diagram has a variable for each element, and all literals that are true of them. A map from these
// variables into a sampled state gives a row: the literals that are false there. A separating cube is a part of the
// diagram that hits every row. Rows are computed only when they refute a cube.
class CubeSearch {
 public:
  CubeSearch(Sample& target, std::list<Evidence>& evidence, const Separation& options, const Resources& resources)
      : evidence_(evidence),
        options_(options),
        resources_(resources),
        rows_(options.max_cost / kAtomCost + 2),
        allowed_(rows_.size()) {
    describe(target);
  }

  std::optional<Cube> run() {
    for (std::size_t cost = kAtomCost; cost <= options_.max_cost; ++cost) {
      allowed_[0] = affordable(0, cost);
      if (!search(0, cost)) continue;
      Cube cube = chosen_cube();
      for (std::size_t variable = 0; variable < cube.variables.size(); ++variable)
        while (split(cube, variable)) continue;
      return cube;
    }
    return std::nullopt;
  }

  std::size_t work() const { return work_; }

 private:
  void describe(Sample& target) {
    const Universe& universe = target.universe();
    std::vector<std::size_t> first;
    for (SortId sort = 0; sort < universe.size(); ++sort) {
      first.push_back(identity_.size());
      for (std::size_t element = 0; element < universe[sort]; ++element) identity_.push_back(element);
      diagram_.variables.resize(identity_.size(), sort);
    }
    if (identity_.size() > kMaxDiagramElements) diagram_.variables.resize(kMaxDiagramElements);
    for (std::size_t id = 0; id < options_.predicates.size() && identity_.size() <= kMaxDiagramElements; ++id) {
      const Predicate& predicate = options_.predicates[id];
      const std::size_t entries = table_size(universe, predicate.domain);
      if (!predicate.belongs_to(options_.dialect) || elements_.size() + entries > kMaxDiagramLiterals) continue;
      for (std::size_t entry = 0; entry < entries; ++entry) {
        Literal literal{id};
        ElementSet elements = 0;
        for (const Value value : tuple_at(universe, predicate.domain, entry)) {
          literal.arguments.push_back(first[predicate.domain[literal.arguments.size()]] +
                                      static_cast<std::size_t>(value));
          elements |= ElementSet{1} << literal.arguments.back();
        }
        literal.positive = static_cast<bool>(target.where(literal, identity_));
        const bool mirrored = predicate.formula->op == Op::kEqual && !std::ranges::is_sorted(literal.arguments);
        if (predicate.negated_only && (literal.positive || mirrored)) continue;
        diagram_.literals.push_back(std::move(literal));
        elements_.push_back(elements);
      }
    }
  }

  std::size_t price(std::size_t literal, ElementSet paid) const {
    return options_.predicates[diagram_.literals[literal].predicate].cost + count_bits(elements_[literal] & ~paid);
  }

  const LiteralSet& affordable(ElementSet paid, std::size_t budget) {
    std::vector<LiteralSet>& by_budget = affordable_[paid];
    if (by_budget.empty()) {
      by_budget.assign(options_.max_cost + 1, LiteralSet(elements_.size() / 64 + 1));
      for (std::size_t literal = 0; literal < elements_.size(); ++literal)
        if (const std::size_t cost = price(literal, paid); cost < by_budget.size()) insert(by_budget[cost], literal);
      for (std::size_t cost = 1; cost < by_budget.size(); ++cost)
        for (std::size_t w = 0; w < by_budget[0].size(); ++w) by_budget[cost][w] |= by_budget[cost - 1][w];
      work_ += 4 * elements_.size();
    }
    return by_budget[budget];
  }

  Cube chosen_cube() const {
    std::vector<std::size_t> sorted = chosen_;
    std::ranges::sort(sorted, {}, [&](std::size_t i) { return std::pair(!diagram_.literals[i].positive, i); });
    Cube cube{diagram_.variables, {}};
    for (const std::size_t literal : sorted) cube.literals.push_back(diagram_.literals[literal]);
    return cube;
  }

  // The result refers to the sample that is then at the front.
  Lanes find(Matcher& matcher) {
    for (auto item = evidence_.begin(); item != evidence_.end(); ++item) {
      if (const Lanes lanes = matcher.match(item->sample, work_)) {
        evidence_.splice(evidence_.begin(), evidence_, item);
        return lanes;
      }
    }
    return {};
  }

  // Keeps the lanes that satisfy each literal in turn, and lists the literals that none does, up to `limit`.
  Lanes narrow(Lanes lanes, const std::vector<std::size_t>& literals, const std::vector<std::size_t>& values,
               std::vector<std::size_t>& missed, std::size_t limit) {
    Sample& sample = evidence_.front().sample;
    missed.clear();
    for (std::size_t i = 0; i < literals.size() && missed.size() < limit; ++i, ++work_) {
      if (const Lanes kept = lanes & sample.where(diagram_.literals[literals[i]], values))
        lanes = kept;
      else
        missed.push_back(literals[i]);
    }
    return lanes;
  }

  // Extends a match greedily to all variables. The shorter the row, the more cubes it rules out.
  LiteralSet row_of(Lanes lanes, std::vector<std::size_t> values, ElementSet mapped) {
    stages_.resize(values.size() + 1);
    for (std::vector<std::size_t>& stage : stages_) stage.clear();
    for (std::size_t literal = 0; literal < elements_.size(); ++literal)
      stages_[static_cast<std::size_t>(64 - std::countl_zero(elements_[literal] & ~mapped))].push_back(literal);
    LiteralSet row(allowed_[0].size());
    std::vector<std::size_t> missed;
    std::vector<std::size_t> fewest;
    lanes = narrow(lanes, stages_[0], values, missed, kMaxDiagramLiterals);
    for (const std::size_t literal : missed) insert(row, literal);
    for (std::size_t variable = 0; variable < values.size(); ++variable) {
      if (((mapped >> variable) & 1) != 0) continue;
      const std::size_t elements = evidence_.front().sample.universe()[diagram_.variables[variable]];
      std::pair<std::size_t, Lanes> best;
      for (std::size_t i = 0, limit = kMaxDiagramLiterals + 1; i < elements; ++i) {
        values[variable] = (identity_[variable] + i) % elements;
        const Lanes kept = narrow(lanes, stages_[variable + 1], values, missed, limit);
        if (missed.size() == limit) continue;
        limit = missed.size();
        fewest.swap(missed);
        best = {values[variable], kept};
      }
      std::tie(values[variable], lanes) = best;
      for (const std::size_t literal : fewest) insert(row, literal);
    }
    return row;
  }

  // The row that leaves the fewest branches, among the latest ones.
  const LiteralSet& shortest(const std::vector<const LiteralSet*>& rows, const LiteralSet& allowed) {
    const LiteralSet* best = rows.back();
    std::size_t least = kMaxDiagramLiterals;
    for (std::size_t i = 0; i < rows.size() && (i < kRowsCompared || chosen_.size() < 3) && least > 0; ++i) {
      const LiteralSet& row = *rows[rows.size() - 1 - i];
      std::size_t length = 0;
      for (std::size_t w = 0; w < row.size() && length < least; ++w) length += count_bits(row[w] & allowed[w]);
      work_ += row.size() / 4;
      if (length < least) best = &row;
      least = std::min(least, length);
    }
    return *best;
  }

  bool search(ElementSet paid, std::size_t budget) {
    const std::size_t depth = chosen_.size();
    if (work_ > kMaxSearchWork) return false;
    if (rows_[depth].empty()) {
      if (resources_.exhausted()) work_ += kMaxSearchWork;
      const Cube cube = chosen_cube();
      Matcher matcher(cube);
      const Lanes lanes = find(matcher);
      if (!lanes) return options_.acceptable(cube);
      stored_.push_back(row_of(lanes, matcher.values(), paid));
      for (std::size_t level = 0; level <= depth; ++level) rows_[level].push_back(&stored_.back());
    }
    if (budget < kAtomCost) return false;
    LiteralSet& allowed = allowed_[depth];
    const LiteralSet& within = affordable(paid, budget);
    for (std::size_t w = 0; w < allowed.size(); ++w) allowed[w] &= within[w];
    // A literal that leaves no budget for another must hit all rows.
    const LiteralSet& cheap = affordable(paid, budget - kAtomCost);
    const LiteralSet& row = budget < 2 * kAtomCost ? *rows_[depth][0] : shortest(rows_[depth], allowed);
    for (std::size_t w = 0; w < allowed.size(); ++w) {
      std::uint64_t last = allowed[w] & row[w] & ~cheap[w];
      for (std::size_t i = rows_[depth].size(); i-- > 0 && last != 0;) last &= (*rows_[depth][i])[w];
      ++work_;
      for (std::uint64_t open = last | (allowed[w] & row[w] & cheap[w]); open != 0; open &= open - 1) {
        allowed[w] ^= open & -open;
        if (branch(64 * w + static_cast<std::size_t>(std::countr_zero(open)), paid, budget)) return true;
      }
    }
    return false;
  }

  bool branch(std::size_t literal, ElementSet paid, std::size_t budget) {
    const std::size_t depth = chosen_.size();
    rows_[depth + 1].clear();
    for (const LiteralSet* row : rows_[depth])
      if ((((*row)[literal / 64] >> (literal % 64)) & 1) == 0) rows_[depth + 1].push_back(row);
    work_ += 4 + rows_[depth].size() / 4;
    allowed_[depth + 1] = allowed_[depth];
    chosen_.push_back(literal);
    if (search(paid | elements_[literal], budget - price(literal, paid))) return true;
    chosen_.pop_back();
    return false;
  }

  // In a small target one element plays several parts. Gives some of its occurrences a variable of their own.
  bool split(Cube& cube, std::size_t variable) {
    Cube wider = cube;
    wider.variables.push_back(cube.variables[variable]);
    std::vector<std::size_t*> occurrences;
    std::vector<bool> used(cube.variables.size());
    for (Literal& literal : wider.literals) {
      for (std::size_t& argument : literal.arguments) {
        used[argument] = true;
        if (argument == variable) occurrences.push_back(&argument);
      }
    }
    if (occurrences.size() > kMaxSplitOccurrences ||
        std::cmp_greater_equal(std::ranges::count(used, true), kMaxCubeVariables))
      return false;
    for (std::size_t moved = 1; 2 * moved < std::size_t{1} << occurrences.size() && !resources_.exhausted(); ++moved) {
      for (std::size_t i = 0; i < occurrences.size(); ++i)
        *occurrences[i] = ((moved >> i) & 1) != 0 ? cube.variables.size() : variable;
      if (Matcher matcher(wider); find(matcher) || !options_.acceptable(wider)) continue;
      cube = wider;
      return true;
    }
    return false;
  }

  std::list<Evidence>& evidence_;
  const Separation& options_;
  const Resources& resources_;
  Cube diagram_;
  std::vector<std::size_t> identity_;  // by variable: its element of the target
  std::vector<ElementSet> elements_;   // by literal
  std::unordered_map<ElementSet, std::vector<LiteralSet>> affordable_;
  std::deque<LiteralSet> stored_;
  std::vector<std::size_t> chosen_;
  std::vector<std::vector<const LiteralSet*>> rows_;  // by number of chosen literals: the rows that these do not hit
  std::vector<LiteralSet> allowed_;                   // likewise: the literals that no earlier branch has covered
  std::vector<std::vector<std::size_t>> stages_;      // scratch of row_of
  std::size_t work_ = 0;
};

}  // namespace

std::optional<Cube> separate(Sample& target, std::list<Evidence>& evidence, const Separation& options,
                             const Resources& resources, std::size_t& work) {
  CubeSearch search(target, evidence, options, resources);
  std::optional<Cube> cube = search.run();
  work += search.work();
  return cube;
}

}  // namespace parley::first_order
