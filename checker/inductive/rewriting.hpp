// Operations on terms with which inference builds formulas.
#pragma once

#include <vector>

#include "models/first_order/term.hpp"

namespace parley::first_order {

bool mentions_symbol(const Term& term, SymbolId symbol);
// An equivalent formula whose quantifiers are universal, bind one variable each, and enclose as little as they can.
Term miniscope(const Term& formula);

}  // namespace parley::first_order
