// Java's class path of the TLA+ tools. Both throw InputError.
#pragma once

#include <filesystem>
#include <vector>

#include "support/error.hpp"

namespace parley::specs {

// Java's lists of paths have no way to escape their separator.
inline std::string list_entry(const std::filesystem::path& path) {
  std::string whole = std::filesystem::weakly_canonical(std::filesystem::absolute(path)).string();
  if (whole.find(':') != std::string::npos) throw InputError(whole, "", "expected a path without a colon, for Java");
  return whole;
}

inline std::vector<std::string> class_path_entries(std::string_view rest) {
  std::vector<std::string> entries;
  while (!rest.empty()) {
    const std::filesystem::path entry = rest.substr(0, rest.find(':'));
    rest.remove_prefix(std::min(entry.native().size() + 1, rest.size()));
    if (!exists(entry)) throw InputError(entry.string(), "", "cannot open this part of TLC's class path");
    entries.push_back(list_entry(entry));
  }
  return entries;
}

}  // namespace parley::specs
