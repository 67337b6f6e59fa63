// C++ leaves open in which order the operands of `+`, `==` or `<` are evaluated. GCC mostly takes the left one first if
// the operator is built in, and the right one if it is a function, as those of the symbolic types are. So where one
// operand writes what another reads, a proof would be about another program than the one that runs.
#pragma once

#include <optional>
#include <span>

#include "targets/protocol/proofs/users_tokens.hpp"

namespace parley::targets {

// The first token that may write in such an expression.
std::optional<PlacedToken> write_in_unordered_operand(std::span<const PlacedToken> tokens);

}  // namespace parley::targets
