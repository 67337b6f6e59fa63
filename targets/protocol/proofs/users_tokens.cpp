#include "targets/protocol/proofs/users_tokens.hpp"

#include <charconv>

#include "support/cpp_tokens.hpp"

namespace parley::targets {

std::vector<PlacedToken> users_tokens(std::string_view text) {
  std::vector<PlacedToken> found;
  PlacedToken place;
  bool is_system = false;
  bool has_begun = false;
  std::size_t line_begin = 0;
  support::CppTokens tokens(text);
  for (std::string_view token; !(token = tokens.next()).empty() && token != "parley_users_code_ends";) {
    const auto at = static_cast<std::size_t>(token.data() - text.data());
    for (std::size_t end = 0; (end = text.find('\n', line_begin)) < at; line_begin = end + 1) {
      const std::string_view line = text.substr(line_begin, end - line_begin);
      ++place.line;
      if (!line.starts_with("# ") || line.find('"') == line.rfind('"')) continue;
      std::from_chars(line.data() + 2, line.data() + line.size(), place.line);
      place.file = line.substr(line.find('"') + 1, line.rfind('"') - line.find('"') - 1);
      is_system = line.find('3', line.rfind('"')) != std::string_view::npos;
    }
    if (has_begun && !is_system) found.push_back({token, place.file, place.line});
    has_begun = has_begun || token == "parley_users_code_begins";
  }
  return found;
}

bool is_among(std::string_view word, std::string_view words) {
  if (word.empty()) return false;
  for (std::size_t at = words.find(word); at != std::string_view::npos; at = words.find(word, at + 1))
    if (at > 0 && words[at - 1] == ' ' && words.substr(at + word.size()).starts_with(' ')) return true;
  return false;
}

}  // namespace parley::targets
