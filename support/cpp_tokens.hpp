// The tokens of C++, in a source file or in the preprocessor's output. Any text is accepted, and tokens point into it.
#pragma once

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <string_view>

namespace parley::support {

// GCC writes letters beyond ASCII as \U000000e9.
inline bool continues_identifier(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || c == '$' || c == '\\' || byte >= 0x80;
}

inline bool is_cpp_number(std::string_view token) {
  return !token.empty() && token[0] >= '0' && token[0] <= '9';
}

inline bool is_cpp_identifier(std::string_view token) {
  return !token.empty() && !is_cpp_number(token) && std::ranges::all_of(token, continues_identifier);
}

class CppTokens {
 public:
  explicit CppTokens(std::string_view text) : rest_(text) {}

  // A word, a literal, "::" or one character; empty at the end. Skips comments, directives and line markers.
  std::string_view next() {
    std::string_view token;
    while ((token = next_with_directives()) == "#") take(find_unescaped(0, '\n'));
    return token;
  }

  // As next(), but a directive is "#" and the tokens after it.
  std::string_view next_with_directives() {
    skip_blanks();
    if (rest_.starts_with('"') || rest_.starts_with('\'')) return take(find_unescaped(1, rest_[0]) + 1);
    std::size_t end = 0;
    while (end < rest_.size() && (continues_identifier(rest_[end]) || (rest_[end] == '\'' && is_cpp_number(rest_))))
      ++end;
    if (end == 0) return take(rest_.starts_with("::") ? 2 : 1);
    if (!rest_.substr(end - 1).starts_with("R\"")) return take(end);
    const std::string closing = fmt::format("){}\"", rest_.substr(end + 1, rest_.find('(') - end - 1));
    return take(std::min(rest_.find(closing), rest_.size()) + closing.size());
  }

  // Skips to the end of the bracket that `token` opens, if it opens one.
  void skip_group(std::string_view token) {
    for (int depth = 0; !token.empty(); token = next()) {
      if (token == "(" || token == "[" || token == "{") ++depth;
      if (token == ")" || token == "]" || token == "}") --depth;
      if (depth <= 0) return;
    }
  }

 private:
  std::string_view take(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  // The first line end or `closer` from `end` on that no backslash escapes.
  std::size_t find_unescaped(std::size_t end, char closer) const {
    while (end < rest_.size() && rest_[end] != '\n' && rest_[end] != closer) end += rest_[end] == '\\' ? 2U : 1U;
    return end;
  }

  void skip_blanks() {
    for (;;) {
      take(rest_.find_first_not_of(" \t\r\n\f\v"));
      if (rest_.starts_with("//")) {
        take(find_unescaped(2, '\n'));
      } else if (rest_.starts_with("/*")) {
        take(std::min(rest_.find("*/", 2), rest_.size()) + 2);
      } else {
        return;
      }
    }
  }

  std::string_view rest_;
};

}  // namespace parley::support
