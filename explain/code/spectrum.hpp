// Counts, for each site and each condition of a counterexample, the failing and passing runs that have both in one
// step.
#pragma once

#include <bitset>
#include <unordered_map>
#include <vector>

#include "explain/code/neighbours.hpp"

namespace parley::explain {

struct RunCounts {
  std::uint32_t failing = 0;
  std::uint32_t passing = 0;
};

class Spectrum {
 public:
  explicit Spectrum(std::size_t sites) : rows_(sites) {}

  // The counterexample comes first.
  void add(const ObservedRun& run);

  struct Cell {
    std::size_t condition = 0;  // index into conditions()
    std::size_t step = 0;       // the last one of the counterexample that has both
    RunCounts runs = {};
  };
  const std::vector<Cell>& cells_of(std::size_t site) const { return rows_[site]; }
  // The first is 0, which stands for no condition.
  const std::vector<ConditionId>& conditions() const { return conditions_; }
  const ObservedRun& counterexample() const { return counterexample_; }
  RunCounts total() const { return total_; }

  // The Ochiai coefficient, which is 1 for what happens in all failing runs and in no passing one.
  double suspicion(RunCounts runs) const;

 private:
  static constexpr std::size_t kMaxConditions = 1024;
  using ConditionSet = std::bitset<kMaxConditions>;

  void make_cells();
  ConditionSet held_in(const ObservedStep& step) const;

  ObservedRun counterexample_;
  std::vector<ConditionId> conditions_{0};
  std::unordered_map<ConditionId, std::size_t> indexes_;
  std::vector<std::vector<Cell>> rows_;
  RunCounts total_;
};

}  // namespace parley::explain
