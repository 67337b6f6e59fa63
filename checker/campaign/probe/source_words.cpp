#include "checker/campaign/probe/source_words.hpp"

#include <fstream>
#include <set>

#include "support/cpp_tokens.hpp"

namespace parley::faults {
namespace {

// Raw literals and those with escapes are left out.
void add_string_literals(std::string_view line, std::set<std::string>& words) {
  support::CppTokens tokens(line);
  for (std::string_view token; !(token = tokens.next_with_directives()).empty();)
    if (token.size() >= 2 && token.starts_with('"') && token.ends_with('"') && !token.contains('\\'))
      words.emplace(token.substr(1, token.size() - 2));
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
