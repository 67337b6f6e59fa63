#include "verbs/driver/source_places.hpp"

#include <array>
#include <charconv>
#include <fmt/format.h>
#include <fstream>

#include "modules/build_cache.hpp"
#include "support/text_file.hpp"
#include "verbs/driver/cause.hpp"

namespace parley::driver {
namespace {

// A list, because a host and its port look just like a file and its line.
bool is_source_name(std::string_view name) {
  constexpr std::array kExtensions{".c",  ".cc",  ".cjs", ".clj", ".cpp", ".cs", ".cxx",  ".erl",   ".ex",
                                   ".go", ".h",   ".hh",  ".hpp", ".hs",  ".js", ".java", ".kt",    ".mjs",
                                   ".ml", ".php", ".py",  ".rb",  ".rs",  ".ts", ".zig",  ".scala", ".swift"};
  return std::ranges::any_of(kExtensions, [&](const char* extension) { return name.ends_with(extension); });
}

}  // namespace

std::vector<SourcePlace> source_places_in(std::string_view text) {
  std::vector<SourcePlace> places;
  for (const std::string_view joint : {":", ":line ", "\", line ", "\", Line: "}) {
    const bool is_quoted = joint.starts_with('"');
    for (std::size_t at = text.find(joint); at != std::string_view::npos; at = text.find(joint, at + 1)) {
      const std::string_view before = text.substr(0, at);
      std::size_t line = 0;
      std::from_chars(text.data() + at + joint.size(), text.data() + text.size(), line);
      if (line > 0 && (is_quoted || is_source_name(before)))
        places.push_back({before.substr(before.find_last_of(is_quoted ? "\"" : " \t\"'([=") + 1), line});
    }
  }
  return places;
}

std::string quote_place(std::string_view scope, std::span<const std::string> lines, std::size_t index) {
  const std::string_view text = support::trim(lines[index]);
  const auto is_equal = [&](const std::string& line) { return support::trim(line) == text; };
  const auto equal = std::ranges::count_if(lines, is_equal);
  const auto ordinal = std::ranges::count_if(lines.first(index + 1), is_equal);
  return fmt::format("{} `{}`{}", scope, text, equal > 1 ? fmt::format(" {} of {}", ordinal, equal) : "");
}

std::string name_place(const SourcePlace& place) {
  const std::string name = place.file.filename();
  std::vector<std::string> lines;
  if (std::error_code absent; name.ends_with(".py") && is_regular_file(place.file, absent)) {
    std::ifstream in(place.file);
    for (std::string line; std::getline(in, line);) lines.push_back(line);
  }
  return place.line <= lines.size() ? quote_place(name, lines, place.line - 1) : fmt::format("{}:{}", name, place.line);
}

std::string need_of_places(const std::vector<std::string>& names) {
  constexpr std::size_t kShown = 100;
  if (names.empty()) return fmt::format("{}an unknown place", kPlaceNeed);
  return fmt::format("{}{} ({:.8})", kPlaceNeed, names.front().substr(0, kShown), modules::digest_of(names));
}

}  // namespace parley::driver
