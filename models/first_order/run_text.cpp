#include "models/first_order/run_text.hpp"

#include <algorithm>

namespace parley::first_order {
namespace {

std::string table_row(const std::string& entry, const std::string& before, const std::string& after) {
  std::string row = "    " + entry;
  row.resize(std::max<std::size_t>(row.size() + 2, 52), ' ');
  row += before;
  if (!after.empty()) row.resize(std::max<std::size_t>(row.size() + 2, 64), ' ');
  return row + after + "\n";
}

std::string table_rows(const Model& model, const Run& run, std::size_t step) {
  std::string text;
  for (SymbolId id = 0; id < model.symbols.size(); ++id) {
    const Symbol& symbol = model.symbols[id];
    const Table& before = run.states[step][id];
    const Table& after = run.states[std::min(step + 1, run.steps.size())][id];
    for (std::size_t i = 0; i < before.size(); ++i) {
      const bool changed = before[i] != after[i];
      if (!changed && (step > 0 || (symbol.range == kBoolSort && before[i] == 0))) continue;
      text += table_row(entry_text(model, symbol, tuple_at(run.universe, symbol.domain, i)),
                        value_text(model, symbol.range, before[i]),
                        run.steps.empty() ? "" : value_text(model, symbol.range, after[i]) + (changed ? " *" : ""));
    }
  }
  return text;
}

}  // namespace

std::string value_text(const Model& model, SortId sort, Value value) {
  if (sort == kBoolSort) return value == 1 ? "true" : "false";
  return sort == kIntSort ? std::to_string(value) : model.sorts[sort] + std::to_string(value);
}

std::string entry_text(const Model& model, const Symbol& symbol, const std::vector<Value>& tuple) {
  std::string text = symbol.name;
  for (std::size_t i = 0; i < tuple.size(); ++i)
    text.append(i == 0 ? "(" : ", ").append(value_text(model, symbol.domain[i], tuple[i]));
  return tuple.empty() ? text : text + ")";
}

std::string step_text(const Model& model, const Step& step) {
  const Transition& transition = model.transitions[step.transition];
  std::string text = transition.name;
  for (std::size_t i = 0; i < step.arguments.size(); ++i) {
    const Variable& parameter = model.variables[transition.parameters[i]];
    text.append(i == 0 ? "(" : ", ").append(parameter.name).append("=");
    text += value_text(model, parameter.sort, step.arguments[i]);
  }
  return step.arguments.empty() ? text : text + ")";
}

std::string to_table(const Model& model, const Run& run) {
  std::string text = "  elements:";
  for (SortId sort = kFirstDeclaredSort; sort < model.sorts.size(); ++sort)
    text.append(" ").append(model.sorts[sort]).append("=").append(std::to_string(run.universe[sort]));
  text += "\n";
  if (run.steps.empty()) return text + table_rows(model, run, 0);
  text += table_row("", "before", "after");
  for (std::size_t i = 0; i < run.steps.size(); ++i) {
    if (run.loop == i) text += "  then for ever:\n";
    text +=
        "  step " + std::to_string(i + 1) + ": " + step_text(model, run.steps[i]) + "\n" + table_rows(model, run, i);
  }
  return text;
}

}  // namespace parley::first_order
