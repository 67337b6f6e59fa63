#include "compat/inductive/separator.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace parley::first_order {
namespace {

using Bits = std::vector<std::uint64_t>;

constexpr std::size_t kMaxTargets = 2000;
constexpr std::size_t kMaxHittingWork = 3'000'000;  // rows visited for one target
constexpr std::size_t kRowsToBranchOn = 6;
constexpr std::size_t kSampleStride = 1'000'003;  // a prime: neighbouring samples are alike

bool bit_at(const Bits& bits, std::size_t index) {
  return ((bits[index / 64] >> (index % 64)) & 1) != 0;
}

Bits row_of(Evaluator& evaluator, const std::vector<Term>& atoms, const State& state) {
  Bits row(atoms.size() / 64 + 1);
  for (std::size_t i = 0; i < atoms.size(); ++i)
    row[i / 64] |= std::uint64_t{evaluator.evaluate(atoms[i], state) == 1} << (i % 64);
  return row;
}

struct HittingSet {
  const Bits& target;
  const Bits& exclusive;  // at most one of these atoms
  std::vector<std::size_t> chosen = {};
  std::size_t work = 0;

  // Branches on the row that differs least from the target.
  bool search(const std::vector<const Bits*>& rows, Bits allowed, std::size_t more) {
    if (rows.empty()) return true;
    work += rows.size();
    if (more == 0 || work > kMaxHittingWork) return false;
    const Bits* nearest = rows[0];
    int least = std::numeric_limits<int>::max();
    for (const Bits* row : rows) {
      int distance = 0;
      for (std::size_t w = 0; w < allowed.size(); ++w) {
        const std::uint64_t differing = ((*row)[w] ^ target[w]) & allowed[w];
        if (more == 1) allowed[w] = differing;
        distance += std::popcount(differing);
      }
      if (distance == 0) return false;
      if (distance < least) nearest = row;
      least = std::min(least, distance);
    }
    for (std::size_t w = 0; w < allowed.size(); ++w) {
      while (const std::uint64_t open = ((*nearest)[w] ^ target[w]) & allowed[w]) {
        allowed[w] ^= open & -open;
        if (branch(rows, allowed, more, 64 * w + static_cast<std::size_t>(std::countr_zero(open)))) return true;
      }
    }
    return false;
  }

  bool branch(const std::vector<const Bits*>& rows, Bits allowed, std::size_t more, std::size_t atom) {
    std::vector<const Bits*> rest;
    rest.reserve(rows.size());
    for (const Bits* row : rows)
      if (bit_at(*row, atom) == bit_at(target, atom)) rest.push_back(row);
    for (std::size_t w = 0; bit_at(exclusive, atom) && w < allowed.size(); ++w) allowed[w] &= ~exclusive[w];
    if (!search(rest, std::move(allowed), more - 1)) return false;
    chosen.push_back(atom);
    return true;
  }
};

}  // namespace

Separator::Separator(const Language& language, std::size_t max_variables, std::size_t max_literals)
    : language_(language), max_literals_(max_literals) {
  for (std::size_t count = 0; count <= max_variables; ++count)
    for (const std::vector<VariableId>& variables : language.prefixes(count)) prefixes_.push_back({variables});
}

void Separator::add_sample(const Universe& universe, const State& state) {
  std::uint64_t hash = 0;
  const auto mix = [&](std::uint64_t word) { hash = (std::rotl(hash, 23) + word + 1) * 0x9e3779b97f4a7c15; };
  for (const std::size_t size : universe) mix(size);
  for (const Table& table : state)
    for (const Value value : table) mix(static_cast<std::uint64_t>(value));
  if (!hashes_.insert(hash).second) return;
  samples_.push_back({universe, language_.extend(universe, state)});
  for (const Table& table : samples_.back().state) bytes_ += sizeof(Table) + table.size() * sizeof(Value);
}

void Separator::prepare(Prefix& prefix, const Sample& target) const {
  if (prefix.atoms.empty()) {
    prefix.atoms = language_.atoms(prefix.variables);
    prefix.abbreviations.resize(prefix.atoms.size() / 64 + 1);
    for (std::size_t i = 0; i < prefix.atoms.size(); ++i)
      prefix.abbreviations[i / 64] |= std::uint64_t{language_.is_abbreviation(prefix.atoms[i])} << (i % 64);
  }
  std::vector<SortId> sorts = prefix.variables;
  for (std::size_t& entry : sorts) entry = language_.vocabulary().variables[entry].sort;
  Evaluator evaluator(language_.vocabulary(), target.universe);
  prefix.targets.clear();
  for (std::size_t i = 0; i < table_size(target.universe, sorts) && prefix.targets.size() < kMaxTargets; ++i) {
    const std::vector<Value> tuple = tuple_at(target.universe, sorts, i);
    bool ascending = true;  // other assignments rename these, or need fewer variables
    for (std::size_t k = 0; k < tuple.size(); ++k) {
      evaluator.bind(prefix.variables[k], tuple[k]);
      ascending &= k == 0 || sorts[k - 1] != sorts[k] || tuple[k - 1] < tuple[k];
    }
    if (ascending) prefix.targets.push_back(row_of(evaluator, prefix.atoms, target.state));
  }
}

// Leaves the variables bound to an assignment under which the clause is false.
bool Separator::falsify(Evaluator& evaluator, const Sample& sample, const Prefix& prefix, const Stages& clause,
                        std::size_t bound) {
  for (const Term& literal : clause[bound])
    if (evaluator.evaluate(literal, sample.state) != 0) return false;
  if (bound == prefix.variables.size()) return true;
  const VariableId variable = prefix.variables[bound];
  const std::size_t elements = sample.universe[language_.vocabulary().variables[variable].sort];
  for (std::size_t i = 0; i < elements; ++i) {
    evaluator.bind(variable, static_cast<Value>((i + (cursor_ >> bound)) % elements));
    if (falsify(evaluator, sample, prefix, clause, bound + 1)) return true;
  }
  return false;
}

// Of a few rows that falsify the clause, keeps the one nearest to the target: it rules out the most.
bool Separator::refute(Prefix& prefix, const Row& target, const std::vector<Term>& literals) {
  Stages clause(prefix.variables.size() + 1);
  for (const Term& literal : literals) {
    std::size_t needed = prefix.variables.size();
    while (needed > 0 && !mentions_variable(literal, prefix.variables[needed - 1])) --needed;
    clause[needed].push_back(literal);
  }
  Row nearest;
  int least = std::numeric_limits<int>::max();
  for (std::size_t i = 0, found = 0, end = samples_.size(); i < end && found < kRowsToBranchOn; ++i) {
    cursor_ = (cursor_ + kSampleStride) % samples_.size();
    const Sample& sample = samples_[cursor_];
    Evaluator evaluator(language_.vocabulary(), sample.universe);
    if (!falsify(evaluator, sample, prefix, clause, 0)) continue;
    if (found++ == 0) end = std::min(end, i + 10 * kRowsToBranchOn);
    Row row = row_of(evaluator, prefix.atoms, sample.state);
    int distance = 0;
    for (std::size_t w = 0; w < row.size(); ++w) distance += std::popcount(row[w] ^ target[w]);
    if (distance < least) nearest = std::move(row);
    least = std::min(least, distance);
  }
  if (nearest.empty()) return false;
  prefix.rows.push_back(std::move(nearest));
  return true;
}

Term Separator::exclude(Prefix& prefix, const Row& target, std::size_t literals, const Resources& resources) {
  Row allowed = target;  // a negated abbreviation would only be a longer universal clause
  for (std::size_t w = 0; w < allowed.size(); ++w) allowed[w] = ~(target[w] & prefix.abbreviations[w]);
  const Row exclusive = literals > 2 ? prefix.abbreviations : Row(target.size());
  for (HittingSet hitting{target, exclusive}; !resources.exhausted(); hitting.chosen.clear()) {
    std::vector<const Row*> rows(prefix.rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i] = &prefix.rows[i];
    if (!hitting.search(rows, allowed, literals)) break;
    std::vector<Term> disjuncts;
    for (const bool premise : {true, false})
      for (const std::size_t atom : hitting.chosen)
        if (bit_at(target, atom) == premise)
          disjuncts.push_back(premise ? negate(prefix.atoms[atom]) : prefix.atoms[atom]);
    const Term clause = make_term(Op::kOr, disjuncts);
    if (!refute(prefix, target, disjuncts)) return quantify(Op::kForall, prefix.variables, language_.expand(clause));
  }
  return nullptr;
}

Term Separator::separate(const Universe& universe, const State& state, const Resources& resources) {
  const Sample target{universe, language_.extend(universe, state)};
  for (std::size_t cost = 1; cost <= max_literals_ + prefixes_.back().variables.size(); ++cost) {
    for (auto prefix = prefixes_.rbegin(); prefix != prefixes_.rend() && !resources.exhausted(); ++prefix) {
      const std::size_t literals = cost - std::min(cost, prefix->variables.size());
      if (literals == 0 || literals > max_literals_) continue;
      if (literals == 1) prepare(*prefix, target);
      for (const Row& row : prefix->targets)
        if (Term clause = exclude(*prefix, row, literals, resources)) return clause;
    }
  }
  return nullptr;
}

}  // namespace parley::first_order
