#include "checker/campaign/probe/source_words.hpp"

#include <fstream>
#include <set>

namespace parley::faults {
namespace {

// Literals with escapes are left out.
void add_string_literals(std::string_view line, std::set<std::string>& words) {
  for (std::size_t at = 0; at < line.size() && line.substr(at, 2) != "//"; ++at) {
    const char quote = line[at];
    const bool separates_digits = at > 0 && std::isalnum(static_cast<unsigned char>(line[at - 1])) != 0;
    if (quote != '"' && (quote != '\'' || separates_digits)) continue;
    const std::size_t begin = ++at;
    while (at < line.size() && line[at] != quote) at += line[at] == '\\' ? 2U : 1U;
    if (at >= line.size()) return;
    const std::string_view text = line.substr(begin, at - begin);
    if (quote == '"' && text.find('\\') == std::string_view::npos) words.emplace(text);
  }
}

}  // namespace

std::vector<std::string> words_in_source(const std::filesystem::path& folder,
                                         const std::map<SourceLine, std::vector<std::uint32_t>>& lines) {
  std::set<std::string> files;
  for (const auto& [line, branches] : lines) files.insert(line.file);
  std::error_code is_gone;  // a module may be used without its source
  for (const auto& entry : std::filesystem::directory_iterator(folder, is_gone))
    if (entry.path().extension().native().starts_with(".h")) files.insert(entry.path().filename());
  std::set<std::string> words;
  for (const std::string& file : files) {
    std::ifstream source(folder / file);
    SourceLine place{file, 1};
    bool is_constant = false;
    for (std::string text; std::getline(source, text); ++place.line) {
      is_constant |= text.find("constexpr") != std::string::npos;
      if (is_constant || lines.contains(place)) add_string_literals(text, words);
      is_constant &= text.find(';') >= text.find("//");
    }
  }
  return {words.begin(), words.end()};
}

}  // namespace parley::faults
