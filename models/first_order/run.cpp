#include "models/first_order/run.hpp"

#include <algorithm>

namespace parley::first_order {

Universe uniform_universe(const Model& model, std::size_t elements) {
  Universe universe{2, 0};
  while (universe.size() < model.sorts.size()) universe.push_back(elements);
  return universe;
}

std::size_t table_size(const Universe& universe, const std::vector<SortId>& domain) {
  std::size_t size = 1;
  for (const SortId sort : domain) size = std::min(size * universe[sort], kMaxTableSize + 1);
  return size;
}

std::vector<Value> tuple_at(const Universe& universe, const std::vector<SortId>& domain, std::size_t index) {
  std::vector<Value> tuple(domain.size());
  for (std::size_t i = domain.size(); i-- > 0; index /= universe[domain[i]])
    tuple[i] = static_cast<Value>(index % universe[domain[i]]);
  return tuple;
}

bool well_formed(const Model& model, const Run& run) {
  const Universe& universe = run.universe;
  if (universe.size() != model.sorts.size() || universe[kBoolSort] != 2 || universe[kIntSort] != 0) return false;
  for (SortId sort = kFirstDeclaredSort; sort < universe.size(); ++sort)
    if (universe[sort] == 0 || universe[sort] > kMaxTableSize) return false;
  const auto in_sort = [&](Value value, SortId sort) {
    return sort == kIntSort ? value != kUndefined : static_cast<std::size_t>(value) < universe[sort];
  };
  for (const State& state : run.states) {
    if (state.size() != model.symbols.size()) return false;
    for (SymbolId id = 0; id < state.size(); ++id) {
      const std::size_t size = table_size(universe, model.symbols[id].domain);
      if (size > kMaxTableSize || state[id].size() != size) return false;
      for (const Value value : state[id])
        if (!in_sort(value, model.symbols[id].range)) return false;
    }
  }
  for (const Step& step : run.steps) {
    if (step.transition >= model.transitions.size()) return false;
    const std::vector<VariableId>& parameters = model.transitions[step.transition].parameters;
    if (step.arguments.size() != parameters.size()) return false;
    for (std::size_t i = 0; i < parameters.size(); ++i)
      if (!in_sort(step.arguments[i], model.variables[parameters[i]].sort)) return false;
  }
  return run.states.size() == run.steps.size() + 1;
}

}  // namespace parley::first_order
