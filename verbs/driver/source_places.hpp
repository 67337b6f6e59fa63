// Where code failed, as a need of a cause.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace parley::driver {

struct SourcePlace {
  std::filesystem::path file;
  std::size_t line = 0;
};

// Those that a text names, as in src/wal.rs:88, or in File "store.py", line 12.
std::vector<SourcePlace> source_places_in(std::string_view text);

// Names lines[index] by its text, so that an edit elsewhere leaves the name alone. Equal lines are counted.
std::string quote_place(std::string_view scope, std::span<const std::string> lines, std::size_t index);

// Quotes Python, whose source is what ran. Any other place keeps its number.
std::string name_place(const SourcePlace& place);

// The first name and a digest of all, so that two callers of one failing function differ.
std::string need_of_places(const std::vector<std::string>& names);

}  // namespace parley::driver
