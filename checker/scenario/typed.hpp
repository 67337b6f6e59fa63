// Typed patterns, such as Held(2) and itf.set(), which keep apart what a model keeps apart (docs/scenarios.md).
#pragma once

#include "checker/scenario/term.hpp"

namespace parley::scenario {

// Any other name before parentheses is the tag of a variant.
inline constexpr std::string_view kTypedValue = "itf.value";
inline constexpr std::string_view kTypedSet = "itf.set";
inline constexpr std::string_view kTypedMap = "itf.map";
inline constexpr std::string_view kLike = "itf.like";  // around an ordinary pattern
inline constexpr std::string_view kSome = "Some";

Term typed_form(std::string_view name, Term inner);

// What the parser should have found instead of this term in parentheses; empty if it is well formed.
std::string expected_typed_form(const Term& term);

// As in {view: 2} and {}.
bool has_record_form(const Term& term);

bool matches_typed(const Term& pattern, const Term& value);

// The same term in the ordinary notation, to check against a type or to build. Its types remain as sorts.
Term lowered(Term term);

}  // namespace parley::scenario
