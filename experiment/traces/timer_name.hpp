// What an account calls a timer: its type, or its name where all have one type, as in Go and often in Python.
#pragma once

#include "experiment/traces/value_table.hpp"

namespace parley::traces {

// A timer that is a string, or a tuple that begins with one. A number after a separator, as in "view-7", is left out,
// because an account groups the steps that repeat.
inline std::string_view name_of_text_timer(std::string_view text) {
  constexpr std::string_view kSeparators = " -_:/.#=";
  const std::size_t open = text.find_first_not_of("({[");
  if (open == std::string_view::npos || text[open] != '"') return {};
  const std::string_view name = text.substr(open + 1, text.find('"', open + 1) - open - 1);
  for (std::size_t at = 1; at < name.size(); ++at)
    if (name[at] >= '0' && name[at] <= '9' && kSeparators.find(name[at - 1]) != std::string_view::npos)
      return name.substr(0, at - 1);
  return name.find_first_not_of("0123456789") == std::string_view::npos ? std::string_view() : name;
}

inline std::string_view name_of_timer(std::string_view text) {
  constexpr std::string_view kOfGo = "Timer{name: \"";
  constexpr std::string_view kOfPackageTime = "time.Timer";  // their numbers are reused
  if (const std::string_view name = name_of_text_timer(text); !name.empty()) return name;
  if (!text.starts_with(kOfGo)) return kind_of(text);
  text.remove_prefix(kOfGo.size());
  return text.starts_with(kOfPackageTime) ? kOfPackageTime : text.substr(0, text.rfind('"'));
}

}  // namespace parley::traces
