// What an account calls a timer: its type, or in Go, where all have one type, its name.
#pragma once

#include "experiment/traces/value_table.hpp"

namespace parley::explain {

inline std::string_view name_of_timer(std::string_view text) {
  constexpr std::string_view kOfGo = "Timer{name: \"";
  constexpr std::string_view kOfPackageTime = "time.Timer";  // their numbers are reused
  if (!text.starts_with(kOfGo)) return kind_of(text);
  text.remove_prefix(kOfGo.size());
  return text.starts_with(kOfPackageTime) ? kOfPackageTime : text.substr(0, text.rfind('"'));
}

}  // namespace parley::explain
