// Settings from the environment.
#pragma once

#include <cstdlib>
#include <string>

namespace parley {

// An empty environment variable counts as unset.
inline std::string variable_or(const char* name, const std::string& fallback = "") {
  const char* value = secure_getenv(name);
  return value == nullptr || *value == '\0' ? fallback : value;
}

}  // namespace parley
