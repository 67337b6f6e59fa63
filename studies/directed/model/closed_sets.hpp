// The conditions by sets of nodes that hear few others, for graphs whose fault sets are too many to go through in
// pairs.
//
// A set that is closed under predecessors outside of A contains reach_u(A) of each u in it, and reach_u(A) is such a
// set. So a condition breaks if and only if there are fault sets F, Fu, Fv and sets U and V, not empty and closed but
// for F + Fu and F + Fv, with too little in common. Nothing has to be said of paths.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/consensus/directed/conditions.hpp"
#include "protocols/core/study.hpp"

namespace parley::directed {

// What tells the conditions apart: how many nodes F, and Fu and Fv, may have, and how much has to be in common.
struct Shape {
  std::uint32_t shared = 0;
  std::uint32_t apart = 0;  // each
  std::uint32_t least_common = 1;
};
Shape shape_of(Condition condition, std::uint32_t f);

// Fu and Fv are whom else U and V hear.
struct ClosedPair {
  Nodes u_side = 0;
  Nodes v_side = 0;
  Nodes shared_faults = 0;
};

inline constexpr std::uint32_t kMostClosedNodes = 18;

// Time and memory grow with 2^n, and time with the pairs of sets that hear few.
class ClosedSets {
 public:
  // REQUIRES: n <= kMostClosedNodes. Gives up once `most_pairs` were compared, in all searches together.
  ClosedSets(Shape shape, std::uint32_t n, std::uint64_t most_pairs);

  struct Answer {
    bool is_known = false;                     // false: stopped, or too many pairs
    std::optional<ClosedPair> broken_by = {};  // by a small set alone, if there is one
  };
  Answer find(const Digraph& graph, const StudyConditions& conditions);

 private:
  struct Heard {
    Nodes set = 0;
    Nodes others = 0;  // that it hears
  };
  void collect(const Digraph& graph);
  std::optional<ClosedPair> alone(const Heard& u) const;
  std::optional<ClosedPair> compare(const Heard& u, const Heard& v) const;

  Shape shape_;
  std::uint32_t n_;
  std::uint64_t pairs_left_;
  std::vector<Nodes> heard_;                 // by set of nodes
  std::vector<std::vector<Heard>> by_size_;  // those that hear no more others than can be faulty
};

}  // namespace parley::directed
