// The ways in which C++ could get at n, t, a count or an id without an operation of the symbolic types
// (checker/derive/cpp/values.hpp): through their bytes, by asking which type they have, through a global that other
// code has set, or from outside the protocol. Each prevents a proof, whether or not a handler gets there.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checker/derive/handlers.hpp"

namespace parley::targets {

struct UnseenAccess {
  std::string advice;
  derive::SourceLine place = {};
  std::string word = {};  // without a place: the name to look for
};

// In the preprocessor's output for symbolic_module.cpp.in. Both take any text.
std::optional<UnseenAccess> unseen_access_in_code(std::string_view preprocessed);
// In what `nm --demangle --format=sysv` prints for its object.
std::optional<UnseenAccess> unseen_access_in_symbols(std::string_view symbols);

}  // namespace parley::targets
