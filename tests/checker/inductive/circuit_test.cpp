// The circuit search against truth tables.
#include "checker/inductive/circuit.hpp"

#include <bitset>
#include <gtest/gtest.h>

#include "protocols/core/random.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kInputs = 10;
using TruthTable = std::bitset<std::size_t{1} << kInputs>;  // the first input is the highest bit of a row

TEST(Circuit, FindsThePreferredSolutionOrAnUnsatisfiableCore) {
  Rng rng(1);
  int solved = 0;
  for (int trial = 0; trial < 300; ++trial) {
    Circuit circuit;
    std::vector<Wire> inputs(kInputs);
    for (Wire& input : inputs) input = circuit.input();
    std::vector<Wire> clauses;
    std::vector<TruthTable> tables(45);
    TruthTable solutions = ~TruthTable();
    for (TruthTable& table : tables) {
      std::vector<Wire> literals;
      for (std::size_t input = rng.below(kInputs); literals.size() < 3; input = (input + 1 + rng.below(4)) % kInputs) {
        const auto sign = static_cast<Wire>(rng.below(2));
        literals.push_back(inputs[input] ^ sign);
        for (std::size_t row = 0; row < table.size(); ++row)
          if (((row >> (kInputs - 1 - input)) & 1) != sign) table.set(row);
      }
      clauses.push_back(circuit.any(literals));
      solutions &= table;
    }
    CircuitSearch search(circuit, circuit.all(clauses));
    ASSERT_EQ(search.solve(inputs, 1'000'000), solutions.any());
    if (solutions.any()) {
      ++solved;
      std::size_t row = 0;
      for (const Wire input : inputs) row = 2 * row + std::size_t{search.value(input)};
      EXPECT_EQ(solutions >> row, TruthTable(1));
      continue;
    }
    TruthTable core = ~TruthTable();
    for (std::size_t i = 0; i < clauses.size(); ++i)
      if (search.needed(clauses[i])) core &= tables[i];
    EXPECT_TRUE(core.none());
  }
  EXPECT_GT(solved, 30);
  EXPECT_LT(solved, 270);
}

}  // namespace
}  // namespace parley::first_order
