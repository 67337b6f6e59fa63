// Concrete states and runs of a first-order model over a finite universe.
#pragma once

#include <limits>
#include <optional>
#include <vector>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// A table entry that is left open, or a result that the known entries do not determine.
inline constexpr Value kUndefined = std::numeric_limits<Value>::min();
inline constexpr std::size_t kMaxTableSize = std::size_t{1} << 20;

using Universe = std::vector<std::size_t>;  // elements by sort: 2 for bool, 0 for int
using Table = std::vector<Value>;           // the last argument varies fastest
using State = std::vector<Table>;           // by symbol, immutable ones included

struct Step {
  std::size_t transition = 0;
  std::vector<Value> arguments = {};
};

struct Run {
  Universe universe;
  std::vector<State> states = {};  // one more than steps
  std::vector<Step> steps = {};
  std::optional<std::size_t> loop = {};  // of a lasso: the last state equals this one, and the steps between repeat
};

Universe uniform_universe(const Model& model, std::size_t elements);
// The number of tuples over `domain`; saturates just above kMaxTableSize.
std::size_t table_size(const Universe& universe, const std::vector<SortId>& domain);
std::vector<Value> tuple_at(const Universe& universe, const std::vector<SortId>& domain, std::size_t index);
// Every table has its size and every value lies in its sort.
bool well_formed(const Model& model, const Run& run);

}  // namespace parley::first_order
