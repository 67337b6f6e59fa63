// Operations on terms with which inference builds formulas.
#pragma once

#include <vector>

#include "models/first_order/term.hpp"

namespace parley::first_order {

// In the order of their first occurrence.
std::vector<VariableId> free_variables(const Term& formula);
bool mentions_symbol(const Term& term, SymbolId symbol);
// Replaces the outermost subterms for which `replacement` is not null.
Term rewrite(const Term& term, const std::function<Term(const Term&)>& replacement);
Term substitute(const Term& formula, const std::vector<VariableId>& variables, const std::vector<Term>& terms);
// An equivalent formula whose quantifiers are universal, bind one variable each, and enclose as little as they can.
Term miniscope(const Term& formula);

}  // namespace parley::first_order
