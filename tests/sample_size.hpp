// A large sample runs small, unless the environment has PARLEY_TEST_WHOLE=1 (docs/building.md).
#pragma once

#include <utility>

#include "support/environment.hpp"

namespace parley {

template <class T>
T small_or_whole(T small, T whole) {
  return variable_or("PARLEY_TEST_WHOLE") == "1" ? std::move(whole) : std::move(small);
}

}  // namespace parley
