#include "checker/inductive/candidate.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxEvaluations = 30'000'000;

}  // namespace

Candidate::Candidate(Clauses& clauses, const z3::model& model)
    : clauses_(clauses), elements_(clauses.sorts().size()), values_(clauses.gates().size()) {
  for (const bool truth : {false, true}) {
    elements_[kBoolSort].push_back({model.ctx().bool_val(truth), 0});
    index_[elements_[kBoolSort].back().term.id()] = truth ? 1 : 0;
  }
  const std::vector<Entry> entries = read_entries(model);
  name_elements(entries, 0);
  for (std::size_t depth = 1; name_elements(entries, depth);) ++depth;
  // Sorts are not empty. The constant is compiled so that later candidates read its value.
  for (SortId sort = kFirstDeclaredSort; sort < elements_.size(); ++sort) {
    if (!elements_[sort].empty()) continue;
    elements_[sort].push_back(
        {model.ctx().constant(("some!" + std::to_string(sort)).c_str(), clauses.sorts()[sort]), 0});
    clauses.compile(elements_[sort][0].term);
  }
  for (const std::vector<Element>& elements : elements_) universe_.push_back(elements.size());
  fill_tables(entries);
}

std::vector<Candidate::Entry> Candidate::read_entries(const z3::model& model) const {
  std::vector<Entry> entries;
  const z3::context& context = model.ctx();
  for (std::size_t id = 0; id < clauses_.functions().size(); ++id) {
    const Function& function = clauses_.functions()[id];
    if (!model.has_interp(function.declaration)) continue;
    if (function.domain.empty()) {
      entries.push_back({id, {}, model.get_const_interp(function.declaration).id()});
      continue;
    }
    const z3::func_interp listed = model.get_func_interp(function.declaration);
    for (unsigned i = 0, count = listed.num_entries(); i < count; ++i) {
      const z3::func_entry row = listed.entry(i);
      Entry entry{id, {}, Z3_get_ast_id(context, Z3_func_entry_get_value(context, row))};
      if (function.range == kBoolSort && index_.at(entry.value) == 0) continue;
      entry.arguments.resize(function.domain.size());
      for (unsigned k = 0; k < entry.arguments.size(); ++k)
        entry.arguments[k] = Z3_get_ast_id(context, Z3_func_entry_get_arg(context, row, k));
      entries.push_back(std::move(entry));
    }
  }
  return entries;
}

bool Candidate::name_elements(const std::vector<Entry>& entries, std::size_t depth) {
  const std::size_t before = index_.size();
  for (const Entry& entry : entries) {
    if (index_.contains(entry.value)) continue;
    const Function& function = clauses_.functions()[entry.function];
    std::vector<z3::expr> arguments;
    for (std::size_t i = 0; i < entry.arguments.size(); ++i) {
      const auto named = index_.find(entry.arguments[i]);
      if (named == index_.end() || elements_[function.domain[i]][named->second].depth >= depth) break;
      arguments.push_back(elements_[function.domain[i]][named->second].term);
    }
    if (arguments.size() < entry.arguments.size()) continue;
    index_[entry.value] = elements_[function.range].size();
    const z3::expr term = function.declaration(static_cast<unsigned>(arguments.size()), arguments.data());
    elements_[function.range].push_back({term, depth});
  }
  return index_.size() > before;
}

void Candidate::fill_tables(const std::vector<Entry>& entries) {
  tables_.resize(clauses_.functions().size());
  for (const Entry& entry : entries) {
    const std::vector<SortId>& domain = clauses_.functions()[entry.function].domain;
    std::vector<unsigned>& table = tables_[entry.function];
    if (table.empty()) table.resize(table_size(universe_, domain));
    too_large_ = table.size() > kMaxTableSize;
    if (too_large_) return;
    std::size_t position = 0;
    std::size_t named = 0;
    for (; named < domain.size() && index_.contains(entry.arguments[named]); ++named)
      position = position * universe_[domain[named]] + index_[entry.arguments[named]];
    if (named == domain.size()) table[position] = static_cast<unsigned>(index_.at(entry.value));
  }
}

std::size_t Candidate::evaluate(std::size_t index) {
  too_large_ |= ++evaluations_ > kMaxEvaluations;
  if (too_large_) return 0;
  const Gate& gate = clauses_.gates()[index];
  switch (gate.op) {
    case Op::kVariable:
      return values_[index];
    case Op::kNot:
      return 1 - evaluate(gate.operands[0]);
    case Op::kEqual:
      return evaluate(gate.operands[0]) == evaluate(gate.operands[1]) ? 1 : 0;
    case Op::kIf:
      return evaluate(gate.operands[2 - evaluate(gate.operands[0])]);
    case Op::kAnd:
    case Op::kOr: {
      const std::size_t decisive = gate.op == Op::kOr ? 1 : 0;
      for (const std::size_t operand : gate.operands)
        if (evaluate(operand) == decisive) return decisive;
      return 1 - decisive;
    }
    case Op::kApply:
      return lookup(gate);
    default:
      return gate.id;
  }
}

std::size_t Candidate::lookup(const Gate& gate) {
  if (tables_[gate.id].empty()) return 0;
  const Function& function = clauses_.functions()[gate.id];
  std::size_t position = 0;
  for (std::size_t i = 0; i < function.domain.size(); ++i) {
    const std::size_t operand = gate.operands[i];
    position *= universe_[function.domain[i]];
    position += clauses_.gates()[operand].op == Op::kVariable ? values_[operand] : evaluate(operand);
  }
  return tables_[gate.id][position];
}

void Candidate::search(const Clause& clause, std::size_t bound, std::size_t depth, std::size_t max_instances) {
  for (const std::size_t disjunct : clause.ready[bound])
    if (evaluate(disjunct) == 1) return;
  const std::vector<Gate>& gates = clauses_.gates();
  const Gate& body = gates[clause.body];
  if (bound == clause.order.size()) {
    z3::expr_vector& terms = found_.emplace_back(body.term.ctx());
    for (const std::size_t variable : body.variables)
      terms.push_back(elements_[gates[variable].id][values_[variable]].term);
    return;
  }
  const std::size_t variable = body.variables[clause.order[bound]];
  const std::vector<Element>& elements = elements_[gates[variable].id];
  for (std::size_t i = 0; i < elements.size() && found_.size() < max_instances && !too_large_; ++i) {
    if (elements[i].depth + body.nesting[clause.order[bound]] > depth) {
      skipped_ = true;
      return;
    }
    values_[variable] = i;
    search(clause, bound + 1, depth, max_instances);
  }
}

std::vector<z3::expr_vector> Candidate::false_instances(const Clause& clause, std::size_t depth,
                                                        std::size_t max_instances) {
  search(clause, 0, depth, max_instances);
  return std::exchange(found_, {});
}

Table Candidate::table(z3::expr term, const std::vector<SortId>& domain, SortId /*range*/) {
  z3::expr_vector variables(term.ctx());
  const std::size_t first = clauses_.gates().size();
  for (const SortId sort : domain) variables.push_back(clauses_.fresh_variable(clauses_.sorts()[sort]));
  const std::size_t gate = clauses_.compile(term.substitute(variables));
  values_.resize(clauses_.gates().size());
  tables_.resize(clauses_.functions().size());
  Table entries(table_size(universe_, domain));
  for (std::size_t index = 0; index < entries.size(); ++index) {
    std::size_t variable = first;
    for (const Value element : tuple_at(universe_, domain, index))
      values_[variable++] = static_cast<std::size_t>(element);
    entries[index] = static_cast<Value>(evaluate(gate));
  }
  return entries;
}

}  // namespace parley::first_order
