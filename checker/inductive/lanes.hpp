// Evaluates a formula in 256 states at once. The states share a universe, and each occupies one bit position: a lane.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "models/first_order/run.hpp"

namespace parley::first_order {

// A set of lanes.
struct Lanes {
  static constexpr std::size_t kCount = 256;
  std::array<std::uint64_t, kCount / 64> w = {};

  explicit operator bool() const { return (w[0] | w[1] | w[2] | w[3]) != 0; }
  Lanes operator~() const { return {{~w[0], ~w[1], ~w[2], ~w[3]}}; }
  Lanes operator&(const Lanes& b) const { return {{w[0] & b.w[0], w[1] & b.w[1], w[2] & b.w[2], w[3] & b.w[3]}}; }
  Lanes operator|(const Lanes& b) const { return {{w[0] | b.w[0], w[1] | b.w[1], w[2] | b.w[2], w[3] | b.w[3]}}; }
  Lanes operator^(const Lanes& b) const { return {{w[0] ^ b.w[0], w[1] ^ b.w[1], w[2] ^ b.w[2], w[3] ^ b.w[3]}}; }
  void operator&=(const Lanes& b) { *this = *this & b; }
  void operator|=(const Lanes& b) { *this = *this | b; }
  // Copies `source` in the lanes `where`.
  void blend(const Lanes& source, const Lanes& where) { *this = (*this & ~where) | (source & where); }

  static Lanes only(std::size_t lane) {
    Lanes lanes;
    lanes.w[lane / 64] = std::uint64_t{1} << (lane % 64);
    return lanes;
  }
};

// For each entry of a relation, where it is true; for each entry of a function and each value, where it has that value.
using LaneTable = std::vector<Lanes>;
using LaneState = std::vector<LaneTable>;  // by symbol; empty for those with integer values

inline std::size_t columns_per_entry(const Universe& universe, const Symbol& symbol) {
  return symbol.range == kBoolSort ? 1 : universe[symbol.range];
}

// Lane i holds state i, modulo the number of states.
LaneState pack(const Model& model, const Universe& universe, const std::vector<State>& states);
bool uses_integers(const Model& model, const Term& term);

// REQUIRES: no term uses integers. Every result is a subset of `among`.
class LaneEvaluator {
 public:
  LaneEvaluator(const Model& model, const Universe& universe, const LaneState& before, const LaneState& after);

  void bind(VariableId variable, std::size_t value) { bindings_[variable] = {value, nullptr}; }
  // Gives the variable the value i in the lanes values[i]. The table must outlive the binding.
  void bind(VariableId variable, const LaneTable& values) { bindings_[variable] = {0, &values}; }
  Lanes holds(const Node& formula, const Lanes& among);
  Lanes equals(const Node& term, std::size_t value, const Lanes& among);
  // Results mean nothing after too many terms have been visited.
  bool exhausted() const { return work_ > kMaxWork; }
  std::size_t work() const { return work_; }

 private:
  static constexpr std::size_t kMaxWork = 20'000'000;
  struct Binding {
    std::size_t value = 0;
    const LaneTable* by_lane = nullptr;
  };

  bool uniform(const Node& term) const { return term.op == Op::kVariable && bindings_[term.id].by_lane == nullptr; }
  Lanes same(const Node& left, const Node& right, const Lanes& among);
  Lanes lookup(const Node& node, std::size_t column, std::size_t argument, std::size_t entry, const Lanes& among);
  Lanes always(const Node& quantifier, std::size_t bound, Lanes among);

  const Model& model_;
  const Universe& universe_;
  const LaneState& before_;
  const LaneState& after_;
  std::vector<Binding> bindings_;
  std::size_t work_ = 0;
};

}  // namespace parley::first_order
