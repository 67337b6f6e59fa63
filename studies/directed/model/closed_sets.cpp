#include "studies/directed/model/closed_sets.hpp"

#include <algorithm>

namespace parley::directed {
namespace {

Nodes lowest_of(Nodes set, std::uint32_t count) {
  Nodes found = 0;
  for (; count > 0 && set != 0; --count, set &= set - 1) found |= only(lowest(set));
  return found;
}

std::uint32_t beyond(std::uint32_t count, std::uint32_t most) {
  return count > most ? count - most : 0;
}

}  // namespace

Shape shape_of(Condition condition, std::uint32_t f) {
  switch (condition) {
    case Condition::kOneReach:
      return {f, 0, 1};
    case Condition::kAuthSync:
      return {f, 0, f + 1};
    case Condition::kTwoReach:
      return {0, f, 1};
    case Condition::kAuthAsync:
      return {0, f, f + 1};
    case Condition::kThreeReach:
      return {f, f, 1};
  }
  return {};
}

ClosedSets::ClosedSets(Shape shape, std::uint32_t n, std::uint64_t most_pairs)
    : shape_(shape), n_(n), pairs_left_(most_pairs), heard_(std::size_t{1} << n), by_size_(n + 1) {}

void ClosedSets::collect(const Digraph& graph) {
  std::vector<Nodes> into;
  for (Node v = 0; v < n_; ++v) into.push_back(graph.into(only(v)));
  for (auto& sets : by_size_) sets.clear();
  for (Nodes set = 1; set < heard_.size(); ++set) {
    heard_[set] = heard_[set & (set - 1)] | into[lowest(set)];
    const Nodes others = heard_[set] & ~set;
    if (size_of(others) <= shape_.shared + shape_.apart) by_size_[size_of(set)].push_back({set, others});
  }
}

// Few nodes break a condition without regard to others: as both sides, if more would have to be in common, or against
// all others, to whom they are faulty.
std::optional<ClosedPair> ClosedSets::alone(const Heard& u) const {
  if (size_of(u.set) < shape_.least_common) return compare(u, u);
  if (shape_.shared == 0 || size_of(u.set) > shape_.apart) return std::nullopt;
  const Nodes faults = lowest_of(u.others, shape_.shared);
  const Nodes rest = all_nodes(n_) & ~u.set & ~faults;
  return rest == 0 ? std::nullopt : std::optional(ClosedPair{u.set, rest, faults});
}

// F has to hold whom Fu and Fv cannot; best are those that both sides hear.
std::optional<ClosedPair> ClosedSets::compare(const Heard& u, const Heard& v) const {
  const Nodes common = u.set & v.set;  // seldom empty, and then nothing has to be counted for most conditions
  if (common != 0 && (shape_.least_common == 1 || size_of(common) >= shape_.least_common)) return std::nullopt;
  const std::uint32_t of_u = beyond(size_of(u.others), shape_.apart);
  const std::uint32_t of_v = beyond(size_of(v.others), shape_.apart);
  const Nodes both = u.others & v.others;
  const std::uint32_t taken = std::min(size_of(both), std::max(of_u, of_v));
  const std::uint32_t more_of_u = beyond(of_u, taken);
  const std::uint32_t more_of_v = beyond(of_v, taken);
  if (taken + more_of_u + more_of_v > shape_.shared) return std::nullopt;
  const Nodes only_u = u.others & ~v.others & ~v.set;
  const Nodes only_v = v.others & ~u.others & ~u.set;
  if (more_of_u > size_of(only_u) || more_of_v > size_of(only_v)) return std::nullopt;
  return ClosedPair{u.set, v.set, lowest_of(both, taken) | lowest_of(only_u, more_of_u) | lowest_of(only_v, more_of_v)};
}

ClosedSets::Answer ClosedSets::find(const Digraph& graph, const StudyConditions& conditions) {
  collect(graph);
  for (const auto& sets : by_size_)
    for (const Heard& set : sets)
      if (const auto found = alone(set)) return {true, found};
  const std::uint32_t most_together = n_ + shape_.least_common - 1;
  for (std::uint32_t small = 1; 2 * small <= most_together && small <= n_; ++small)
    for (std::uint32_t large = std::min(n_, most_together - small); large >= small; --large)
      for (std::size_t i = 0; i < by_size_[small].size(); ++i) {
        const std::vector<Heard>& others = by_size_[large];
        const std::size_t begin = small == large ? i : 0;
        if (conditions.is_stopped() || pairs_left_ < others.size()) return {};
        pairs_left_ -= others.size() - begin;
        for (std::size_t j = begin; j < others.size(); ++j)
          if (const auto found = compare(by_size_[small][i], others[j])) return {true, found};
      }
  return {true, std::nullopt};
}

}  // namespace parley::directed
