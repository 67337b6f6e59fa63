#include "checker/inductive/liveness/ranking.hpp"

#include <fmt/format.h>

namespace parley::first_order {
namespace {

class RankComparison {
 public:
  RankComparison(Tableau& tableau, std::vector<Goal>& goals) : tableau_(tableau), goals_(goals) {}

  RankChange of(const Rank& rank) {
    using enum Rank::Kind;
    if (rank.kind == kLex || rank.kind == kSum) return of_tuple(rank);
    if (rank.kind == kEach) return of_each(rank);
    const Term now = tableau_.lower(rank.term);
    const Term next = tableau_.in_next_state(now);
    if (rank.kind == kFormula) return {all({now, negate(next)}), implies(next, now), now};
    if (rank.kind == kInteger) {
      const Term positive = make_term(Op::kLess, {make_term({.op = Op::kInteger}), now});
      return {all({positive, make_term(Op::kLess, {next, now})}), negate(make_term(Op::kLess, {now, next})), positive};
    }
    if (rank.kind == kPosition) {
      const Term falls = strict_order(rank).below(next, now);
      return {falls, any({falls, make_term(Op::kEqual, {next, now})}), make_boolean(true)};
    }
    if (rank.kind == kWhen) {
      const RankChange inner = of(rank.parts[0]);
      return {all({now, implies(next, inner.falls)}), implies(next, all({now, inner.does_not_rise})), now};
    }
    // A timer counts the steps until its formula holds, or is infinite. It is compared only with its own next value, so
    // it needs no arithmetic.
    const Term is_finite = tableau_.lower(
        make_term({.op = Op::kEventually, .value = static_cast<Value>(rank.line), .operands = {rank.term}}));
    return {all({is_finite, negate(now)}), implies(now, next), negate(now)};
  }

 private:
  static Term all(std::vector<Term> parts) { return make_term(Op::kAnd, std::move(parts)); }
  static Term any(std::vector<Term> parts) { return make_term(Op::kOr, std::move(parts)); }
  static Term for_all_free(const Term& formula) { return quantify(Op::kForall, free_variables(formula), formula); }

  Term another(VariableId variable) {
    return make_variable(tableau_.add_variable(tableau_.model.variables[variable].sort));
  }

  RankChange of_tuple(const Rank& rank) {
    RankChange rest{make_boolean(false), make_boolean(true), make_boolean(false)};
    for (std::size_t i = rank.parts.size(); i-- > 0;) {
      const RankChange first = of(rank.parts[i]);
      rest.is_positive = any({first.is_positive, rest.is_positive});
      rest.does_not_rise = all({first.does_not_rise, rest.does_not_rise});
      if (rank.kind == Rank::Kind::kLex) {
        rest.does_not_rise = any({first.falls, rest.does_not_rise});
        rest.falls = all({first.does_not_rise, rest.falls});
      }
      rest.falls = any({first.falls, rest.falls});
    }
    if (rank.kind == Rank::Kind::kSum) rest.falls = all({rest.does_not_rise, rest.falls});
    return rest;
  }

  // With an order, a fall at one element excuses any rise at lower ones. Of the finitely many elements that change, the
  // highest then falls.
  RankChange of_each(const Rank& rank) {
    const RankChange one = of(rank.parts[0]);
    require_finite(rank, one.is_positive);
    Term is_fine = one.does_not_rise;
    if (rank.order.formula) {
      const Term higher = another(rank.variables[0]);
      const Term excuses = all({strict_order(rank).below(make_variable(rank.variables[0]), higher),
                                substitute(one.falls, rank.variables, {higher})});
      is_fine = any({is_fine, quantify(Op::kExists, {higher->id}, excuses)});
    }
    const Term does_not_rise = quantify(Op::kForall, rank.variables, is_fine);
    return {all({does_not_rise, quantify(Op::kExists, rank.variables, one.falls)}), does_not_rise,
            quantify(Op::kExists, rank.variables, one.is_positive)};
  }

  Order strict_order(const Rank& rank) {
    Order order{rank.order.lower, rank.order.upper, tableau_.lower(rank.order.formula)};
    const Term a = another(order.lower);
    const Term b = another(order.lower);
    const Term c = another(order.lower);
    const Term transitive = implies(all({order.below(a, b), order.below(b, c)}), order.below(a, c));
    goals_.push_back({fmt::format("order-{}", rank.line),
                      fmt::format("the order of line {} may be reflexive or not transitive", rank.line),
                      Goal::Where::kInitially, for_all_free(all({negate(order.below(a, a)), transitive}))});
    return order;
  }

  // A set stays finite if it starts with at most one tuple and gains at most one in a step, for each choice of the
  // variables of finite sorts.
  void require_finite(const Rank& rank, const Term& is_positive) {
    std::vector<VariableId> unbounded;
    std::vector<Term> others;
    std::vector<Term> equal;
    for (const VariableId variable : rank.variables) {
      if (tableau_.model.finite.contains(tableau_.model.variables[variable].sort)) continue;
      unbounded.push_back(variable);
      equal.push_back(make_term(Op::kEqual, {make_variable(variable), others.emplace_back(another(variable))}));
    }
    if (unbounded.empty()) return;
    const auto at_most_one = [&](const Term& set) {
      return for_all_free(implies(all({set, substitute(set, unbounded, others)}), all(equal)));
    };
    const Term bound = rank.term ? tableau_.lower(rank.term) : is_positive;
    const std::string name = fmt::format("finite-{}", rank.line);
    const std::string complaint = fmt::format("the 'each' of line {} may count infinitely many elements", rank.line);
    goals_.push_back({name, complaint, Goal::Where::kInitially, at_most_one(bound)});
    goals_.push_back(
        {name, complaint, Goal::Where::kInSteps, at_most_one(all({negate(bound), tableau_.in_next_state(bound)}))});
    if (rank.term)
      goals_.push_back({name, complaint, Goal::Where::kInLateStates, for_all_free(implies(is_positive, bound))});
  }

  Tableau& tableau_;
  std::vector<Goal>& goals_;
};

}  // namespace

RankChange compare_ranks(const Rank& rank, Tableau& tableau, std::vector<Goal>& goals) {
  return RankComparison(tableau, goals).of(rank);
}

}  // namespace parley::first_order
