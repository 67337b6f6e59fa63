// The syntax tree of a .pyv file, before names and sorts are resolved.
#pragma once

#include <optional>
#include <vector>

#include "models/first_order/lexer.hpp"
#include "models/first_order/model.hpp"

namespace parley::first_order {

struct Binder {
  Token name;
  std::optional<Token> sort = {};
};

struct Expression {
  Token head;  // the operator, keyword, name or number
  std::vector<Expression> operands = {};
  std::vector<Binder> binders = {};
  std::size_t primes = 0;
};

struct Declaration {
  Token keyword;  // sort, relation, axiom, transition, sat, ...
  Token name;     // empty text: anonymous
  Mutability mutability = Mutability::kMutable;
  std::size_t states = 1;     // how many the body may read
  std::vector<Token> domain;  // also what `finite` and `wellfounded` name
  std::optional<Token> range;
  std::vector<Binder> parameters;
  std::vector<Token> modifies;
  // A trace has one operand per component: `init`, `assert` with a formula, `any`, or a list of alternative calls.
  Expression body;
  std::vector<Declaration> members;  // of `liveness`
};

// Throws InputError with line and column.
std::vector<Declaration> parse(const std::vector<Token>& tokens);

}  // namespace parley::first_order
