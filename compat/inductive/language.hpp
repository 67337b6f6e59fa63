// The formulas that inference chooses from: universal clauses over the model's symbols and over existential
// formulas, which are abbreviated as further relations.
// For programs written against 0.2; infer() uses cubes.hpp.
#pragma once

#include <vector>

#include "models/first_order/run.hpp"

namespace parley::first_order {

enum class Existentials {
  kNone,
  kFromModel,  // quantified parts of guards and invariants, and projections of relations
  kEnumerated  // also one witness for up to three literals
};

class Language {
 public:
  // Adds the variables that it needs to the model.
  Language(Model& model, Existentials existentials);

  // The model's symbols, then the abbreviations.
  const Model& vocabulary() const { return vocabulary_; }
  bool is_abbreviation(const Term& atom) const { return atom->op == Op::kApply && atom->id >= model_.symbols.size(); }
  // Appends the tables of the abbreviations.
  State extend(const Universe& universe, State state) const;
  // Replaces abbreviations by what they stand for.
  Term expand(const Term& formula) const;

  // The ways to choose `count` variables, up to renaming. Variables of one sort are adjacent.
  std::vector<std::vector<VariableId>> prefixes(std::size_t count) const;
  std::vector<Term> atoms(const std::vector<VariableId>& variables) const;

 private:
  struct Abbreviation {
    std::vector<VariableId> parameters;
    Term formula;
  };

  void abbreviate(const Term& formula, bool may_close_cycle = false);
  void add_subformulas(const Term& formula);
  void add_projections(const Term& atom);
  void add_witnesses(const std::vector<Term>& atoms, VariableId witness);

  const Model& model_;
  Model vocabulary_;
  std::vector<std::vector<VariableId>> universal_;  // by sort
  std::vector<Abbreviation> abbreviations_;
  std::vector<std::string> seen_;
  bool stratified_ = false;
};

}  // namespace parley::first_order
