// Apalache's `x = Gen(n)`: any value of the variable's annotated type, with at most n elements in each collection.
#pragma once

#include "models/finite/builder.hpp"

namespace parley::finite {

inline constexpr std::string_view kGenerated = "Gen::";  // begins the names of its choices
inline constexpr std::string_view kGenerator = "Gen, except as `variable = Gen(size)` with a constant size";

// Quantifiers around an equation, or null if `target` is no variable or `size` no constant. A generated string is one
// of `literals`, or one of size + 1 others. Throws InputError if the variable has no usable @type.
Expr generated_equation(Spec& spec, const Builder& b, Expr target, Expr size, const std::set<std::string>& literals);

}  // namespace parley::finite
