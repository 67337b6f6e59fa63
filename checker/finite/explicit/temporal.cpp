#include "checker/finite/explicit/temporal.hpp"

#include "models/finite/builder.hpp"

namespace parley::finite {

Formulas::Id Formulas::make(Type type, std::vector<Id> parts) {
  if (type == Type::kAnd || type == Type::kOr) {
    std::set<Id> flat;
    for (const Id part : parts)
      for (const Id one : formulas_[part].type == type ? formulas_[part].parts : std::vector{part}) flat.insert(one);
    if (flat.size() == 1) return *flat.begin();
    parts.assign(flat.begin(), flat.end());
  }
  if (type >= Type::kAlways && formulas_[parts[0]].type == type) return parts[0];
  const auto [known, is_new] = known_.try_emplace({type, parts}, formulas_.size());
  const auto is_temporal = [&](Id part) { return type >= Type::kAlways || formulas_[part].is_temporal; };
  if (is_new) formulas_.push_back({type, parts, type >= Type::kAnd && std::ranges::any_of(parts, is_temporal)});
  return known->second;
}

// With the values of the temporal quantifiers around it.
Expr Formulas::closed(Expr expr) {
  const Builder b(spec_, expr->place);
  Expr made = expr;
  for (const Symbol symbol : expr->free)
    if (bound_[symbol] != nullptr)
      made = b.make(Op::kExists, {b.constant(b.values().set({bound_[symbol]})), made}, {symbol});
  return made;
}

Formulas::Id Formulas::atom(Expr expr, bool goal) {
  std::vector<Value> values;
  values.reserve(expr->free.size());
  for (const Symbol symbol : expr->free) values.push_back(bound_[symbol]);
  const auto [known, is_new] = known_atoms_.try_emplace({expr, values}, atoms_.size());
  if (is_new) atoms_.push_back({closed(expr)});
  return make(goal ? Type::kAtom : Type::kNegatedAtom, {known->second});
}

Formulas::Id Formulas::quantifier(Expr expr, bool goal) {
  Interpreter interpreter(spec_, budget_);
  for (const auto& [symbol, value] : bound_) interpreter.bind(symbol, value);
  Value set = interpreter.value(expr->args[0]);
  if (set->kind != Kind::kSet)
    expr->place.refuse("cannot check a temporal formula under a quantifier whose set is not constant");
  std::vector<Id> parts;
  for (Value element : set->keys) {
    const Scoped bound(bound_[expr->binds[0]], element);
    parts.push_back(convert(expr->args[1], goal));
  }
  return make(goal ? Type::kOr : Type::kAnd, parts);
}

// WF is []<>~enabled \/ []<>taken, and SF is <>[]~enabled \/ []<>taken.
Formulas::Id Formulas::fairness(Expr expr, bool goal) {
  const std::size_t first = atoms_.size();
  const Id idle = atom(expr->args[0], !goal);
  const Id taken = atom(expr->args[1], goal);
  if (atoms_.size() == first + 2 && expr->args[0]->op == Op::kEnabled) {
    atoms_[first].action = closed(expr->args[1]->args[0]);
    atoms_[first].changes = closed(expr->args[1]->args[1]);
  }
  const auto limit = [&](bool recurs, Id part) {
    return make(recurs ? Type::kAlways : Type::kEventually, {make(recurs ? Type::kEventually : Type::kAlways, {part})});
  };
  return make(goal ? Type::kOr : Type::kAnd, {limit((expr->text == kWeak) == goal, idle), limit(goal, taken)});
}

Formulas::Id Formulas::convert(Expr expr, bool goal) {
  const Op op = expr->op;
  const std::vector<Expr>& args = expr->args;
  budget_.spend();
  if (op == Op::kNamed || op == Op::kNot) return convert(args[0], goal == (op == Op::kNamed));
  if (!expr->is_temporal) return atom(expr, goal);
  if (op == Op::kAlways) return make(goal ? Type::kAlways : Type::kEventually, {convert(args[0], goal)});
  if (op == Op::kExists) return quantifier(expr, goal);
  if (op == Op::kTemporal && !args.empty()) return fairness(expr, goal);
  if (op == Op::kIf || op == Op::kEqual)
    return make(Type::kOr,
                {make(Type::kAnd, {convert(args[0], true), convert(args[1], goal)}),
                 make(Type::kAnd, {convert(args[0], false), convert(args.back(), goal == (op == Op::kIf))})});
  if (op != Op::kAnd && op != Op::kOr)
    expr->place.refuse(op == Op::kTemporal ? R"(cannot check \EE, \AA or -+->)"
                                           : "cannot check a temporal formula as this operand");
  std::vector<Id> parts;
  parts.reserve(args.size());
  for (Expr arg : args) parts.push_back(convert(arg, goal));
  return make((op == Op::kAnd) == goal ? Type::kAnd : Type::kOr, parts);
}

Formulas::Id Formulas::add(Expr expr, bool goal) {
  const std::size_t nodes = spec_.nodes.size();
  const std::size_t before = atoms_.size();
  try {
    const Id made = convert(expr, goal);
    if (spec_.nodes.size() > nodes) spec_.analyze();
    return made;
  } catch (...) {
    atoms_.resize(before);
    std::erase_if(known_atoms_, [&](const auto& one) { return one.second >= before; });
    throw;
  }
}

bool Formulas::is_contradiction(Id id) const {
  const Formula& formula = formulas_[id];
  const auto is_false = [&](Id part) { return is_contradiction(part); };
  if (formula.type >= Type::kAlways) return false;
  if (formula.type == Type::kAnd) return std::ranges::any_of(formula.parts, is_false);
  if (formula.type == Type::kOr) return std::ranges::all_of(formula.parts, is_false);
  Expr atom = atoms_[formula.parts[0]].formula;
  return bare(atom)->op == Op::kConstant &&
         bare(atom)->value == spec_.values.boolean(formula.type == Type::kNegatedAtom);
}

bool Formulas::holds(Id id, const Label& label) const {
  const Formula& formula = formulas_[id];
  if (formula.type < Type::kAnd) return label[formula.parts[0]] == (formula.type == Type::kAtom);
  const auto is_true = [&](Id part) { return holds(part, label); };
  return formula.type == Type::kAnd ? std::ranges::all_of(formula.parts, is_true)
                                    : std::ranges::any_of(formula.parts, is_true);
}

std::vector<bool> Formulas::truths(Id id, const std::vector<Label>& labels, std::size_t loop) const {
  const Formula& formula = formulas_[id];
  const bool needs_all = formula.type == Type::kAnd || formula.type == Type::kAlways;
  std::vector<bool> result(labels.size(), needs_all);
  for (std::size_t at = 0; !formula.is_temporal && at < labels.size(); ++at) result[at] = holds(id, labels[at]);
  if (!formula.is_temporal) return result;
  for (const Id part : formula.parts) {
    const std::vector<bool> own = truths(part, labels, loop);
    std::size_t end = own.size();  // of the positions that decide it
    while (end > 0 && own[end - 1] == needs_all) --end;
    for (std::size_t at = 0; at < own.size(); ++at)
      if (formula.type < Type::kAlways ? own[at] != needs_all : std::min(at, loop) < end) result[at] = !needs_all;
  }
  return result;
}

bool Formulas::holds(Id id, const std::vector<Step>& run, std::size_t loop) const {
  Interpreter interpreter(spec_, budget_);
  std::vector<Label> labels(std::max(run.size() - 1, loop + 1));
  for (std::size_t at = 0; at < labels.size(); ++at) {
    interpreter.load(run[at].state, run[std::min(at + 1, run.size() - 1)].state, {});
    for (const Atom& one : atoms_) labels[at].push_back(interpreter.value(one.formula) == spec_.values.boolean(true));
  }
  return truths(id, labels, loop)[0];
}

Formulas::Id Formulas::rest(Id id, FunctionRef<bool(std::size_t atom)> is_true) {
  const Formula formula = formulas_[id];  // a copy, since make() moves them
  if (formula.type < Type::kAnd) return constant(is_true(formula.parts[0]) == (formula.type == Type::kAtom));
  if (formula.type == Type::kEventually) return constant(true);
  const bool needs_one = formula.type == Type::kOr;
  std::vector<Id> parts;
  parts.reserve(formula.parts.size() + 1);
  for (const Id part : formula.parts)
    if (parts.emplace_back(rest(part, is_true)) == constant(needs_one)) return parts.back();
  if (formula.type == Type::kAlways) parts.push_back(id);
  return make(needs_one ? Type::kOr : Type::kAnd, parts);
}

void Formulas::add_safety_atoms(Id id, std::set<std::size_t>& all) const {
  const Formula& formula = formulas_[id];
  if (formula.type < Type::kAnd)
    all.insert(formula.parts[0]);
  else if (formula.type != Type::kEventually)
    for (const Id part : formula.parts) add_safety_atoms(part, all);
}

}  // namespace parley::finite
