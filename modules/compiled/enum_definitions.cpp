#include "modules/compiled/enum_definitions.hpp"

#include <fmt/format.h>
#include <optional>

#include "support/cpp_tokens.hpp"

namespace parley::modules {
namespace {

// Reads from "enum" to "{". No name if that is no definition with a fixed underlying type.
std::optional<std::string_view> read_enum_head(support::CppTokens& tokens) {
  std::string_view name;
  bool is_scoped = false;
  bool has_base = false;
  for (std::string_view token; (token = tokens.next()) != "{"; tokens.skip_group(token)) {
    const bool is_plain =
        support::is_cpp_identifier(token) || token == "::" || token == ":" || token == "(" || token == "[";
    if (token.empty() || token == ";" || token == ")" || !(is_plain || is_scoped || has_base)) return std::nullopt;
    is_scoped |= token == "class" || token == "struct";
    has_base |= token == ":";
    if (!has_base && support::is_cpp_identifier(token)) name = token;
  }
  return is_scoped || has_base ? std::optional(name) : std::nullopt;
}

// A comma may also separate template arguments, which only a compiler can tell. The header tests each candidate, but
// a keyword would be a syntax error there.
std::vector<std::string> read_enum_body(support::CppTokens& tokens) {
  constexpr std::string_view kKeywords =
      " bool char char8_t char16_t char32_t wchar_t short int long signed unsigned float double void true false "
      "nullptr "
      "__int128 ";
  std::vector<std::string> candidates;
  std::string_view before = ",";
  for (std::string_view token = tokens.next(); !token.empty() && token != "}"; token = tokens.next()) {
    if (before == "," && support::is_cpp_identifier(token) &&
        kKeywords.find(fmt::format(" {} ", token)) == std::string_view::npos) {
      const std::string_view after = support::CppTokens(tokens).next();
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
  support::CppTokens tokens(preprocessed);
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

}  // namespace parley::modules
