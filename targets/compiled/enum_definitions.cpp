#include "targets/compiled/enum_definitions.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <optional>

namespace parley::cli {
namespace {

// GCC writes letters beyond ASCII as \U000000e9.
bool continues_identifier(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || c == '$' || c == '\\' || byte >= 0x80;
}

bool is_cpp_number(std::string_view token) {
  return !token.empty() && token[0] >= '0' && token[0] <= '9';
}

bool is_cpp_identifier(std::string_view token) {
  return !token.empty() && !is_cpp_number(token) && std::ranges::all_of(token, continues_identifier);
}

class CppTokens {
 public:
  explicit CppTokens(std::string_view text) : rest_(text) {}

  // A word, a literal, "::" or one character; empty at the end.
  std::string_view next() {
    for (;; take(rest_.find('\n'))) {
      take(rest_.find_first_not_of(" \t\r\n\f\v"));
      if (!rest_.starts_with('#')) break;
    }
    if (rest_.starts_with('"') || rest_.starts_with('\'')) return take_quoted();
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

  std::string_view take_quoted() {
    std::size_t end = 1;
    while (end < rest_.size() && rest_[end] != rest_[0]) end += rest_[end] == '\\' ? 2U : 1U;
    return take(end + 1);
  }

  std::string_view rest_;
};

// Reads from "enum" to "{". No name if that is no definition with a fixed underlying type.
std::optional<std::string_view> read_enum_head(CppTokens& tokens) {
  std::string_view name;
  bool is_scoped = false;
  bool has_base = false;
  for (std::string_view token; (token = tokens.next()) != "{"; tokens.skip_group(token)) {
    const bool is_plain = is_cpp_identifier(token) || token == "::" || token == ":" || token == "(" || token == "[";
    if (token.empty() || token == ";" || token == ")" || !(is_plain || is_scoped || has_base)) return std::nullopt;
    is_scoped |= token == "class" || token == "struct";
    has_base |= token == ":";
    if (!has_base && is_cpp_identifier(token)) name = token;
  }
  return is_scoped || has_base ? std::optional(name) : std::nullopt;
}

// A comma may also separate template arguments, which only a compiler can tell. The header tests each candidate, but
// a keyword would be a syntax error there.
std::vector<std::string> read_enum_body(CppTokens& tokens) {
  constexpr std::string_view kKeywords =
      " bool char char8_t char16_t char32_t wchar_t short int long signed unsigned float double void true false "
      "nullptr "
      "__int128 ";
  std::vector<std::string> candidates;
  std::string_view before = ",";
  for (std::string_view token = tokens.next(); !token.empty() && token != "}"; token = tokens.next()) {
    if (before == "," && is_cpp_identifier(token) &&
        kKeywords.find(fmt::format(" {} ", token)) == std::string_view::npos) {
      const std::string_view after = CppTokens(tokens).next();
      if (after == "," || after == "=" || after == "}" || after == "[" || after.starts_with("__attribute"))
        candidates.emplace_back(token);
    }
    tokens.skip_group(token);
    before = token;
  }
  return candidates;
}

// Definitions may share a name and enumerators. A type gets its members among the candidates of all that match.
constexpr std::string_view kDefinitionsHeader = R"(// Generated: the enumerators in a protocol's source.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include "protocols/core/names.hpp"
namespace parley::names::detail {{
template <class E>
constexpr int copy_enumerators([[maybe_unused]] E* out) {{
  [[maybe_unused]] constexpr std::string_view name = after_last_colon(argument_of(pretty_type<E>()));
  [[maybe_unused]] const auto put = [&](int at, E value) {{ if (out != nullptr) out[at] = value; }};
  int count = 0;
  bool is_defined = false;
{}  return is_defined ? count : -1;
}}
}}
template <class E>
requires(parley::names::detail::copy_enumerators<E>(nullptr) >= 0)
struct parley::names::Definition<E> {{
  static constexpr auto values() {{
    std::array<E, static_cast<std::size_t>(detail::copy_enumerators<E>(nullptr))> all{{}};
    detail::copy_enumerators<E>(all.data());
    return all;
  }}
}};
#pragma GCC diagnostic pop
)";

}  // namespace

std::set<EnumDefinition> find_enum_definitions(std::string_view preprocessed) {
  std::set<EnumDefinition> found;
  CppTokens tokens(preprocessed);
  for (std::string_view token = tokens.next(); !token.empty(); token = tokens.next()) {
    if (token != "enum") continue;
    if (const auto name = read_enum_head(tokens)) found.insert({std::string(*name), read_enum_body(tokens)});
  }
  return found;
}

std::string enum_definitions_header(const std::set<EnumDefinition>& definitions) {
  std::string body;
  std::set<std::string> words;
  for (const auto& [name, candidates] : definitions) {
    if (name.empty() && candidates.empty()) continue;
    body += fmt::format("  if constexpr ({} && {}) {{\n    is_defined = true;\n",
                        name.empty() ? "true" : fmt::format("name == \"{}\"", name),
                        candidates.empty() ? "true" : fmt::format("requires {{ E::{}; }}", candidates.front()));
    for (const std::string& candidate : candidates)
      body += fmt::format("    if constexpr (requires {{ E::{0}; }}) put(count++, E::{0});\n", candidate);
    body += "  }\n";
    words.insert(candidates.begin(), candidates.end());
  }
  // The source may undefine a macro, such as EOF, to use its name.
  std::string hide;
  std::string restore;
  for (const std::string& word : words) {
    if (word == "defined") continue;
    hide += fmt::format("#pragma push_macro(\"{0}\")\n#undef {0}\n", word);
    restore += fmt::format("#pragma pop_macro(\"{}\")\n", word);
  }
  return fmt::format(kDefinitionsHeader, hide + body + restore);
}

}  // namespace parley::cli
