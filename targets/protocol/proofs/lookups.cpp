#include "targets/protocol/proofs/lookups.hpp"

#include "targets/compiled/cpp_tokens.hpp"
#include "targets/protocol/proofs/code_outline.hpp"

namespace parley::cli {
namespace {

// Whether the expression that ends at `last` may be a table with fixed entries, unlike a tally of the state.
bool may_be_table(const CodeOutline& code, std::size_t last) {
  while (code.word(last) == "]" || is_among(code.word(last - 1), " . -> "))
    last = code.word(last) == "]" && code.partner(last) < last ? code.partner(last) - 1 : last - 2;
  const std::string_view root = code.word(last);
  return root == ")" || root == "}" || root.starts_with('"') || code.is_constant_or_local(last);
}

// Whether this `>` has a `<` before it, with only a type between them.
bool closes_templates(const CodeOutline& code, std::size_t at) {
  for (int depth = 0;; --at) {
    const std::string_view word = code.word(at);
    depth += (word == ">" ? 1 : 0) - (word == "<" ? 1 : 0);
    if (depth == 0) return true;
    if (word == ")" && code.word(code.partner(at) - 1) == "decltype")
      at = code.partner(at);
    else if (!is_cpp_identifier(word) && !is_cpp_number(word) && !is_among(word, " :: , < > * & "))
      return false;
  }
}

// A literal, a named constant or the size of a table, unlike `config.n`.
bool is_constant(const CodeOutline& code, std::size_t at) {
  if (is_cpp_number(code.word(at))) return true;
  while (is_among(code.word(at + 1), " . -> :: ")) at += 2;
  return code.word(at) == "size" || code.is_constexpr(at);
}

bool ends_value(const CodeOutline& code, std::size_t at) {
  return is_cpp_identifier(code.word(at)) || is_among(code.word(at), " ) ] ");
}

bool is_lookup(const CodeOutline& code, std::size_t at) {
  const auto varies = [&](std::size_t first) {
    return !is_among(code.word(first), " [ ] ") &&
           (!is_cpp_number(code.word(first)) || !is_among(code.word(first + 1), " ] ) ; , & | "));
  };
  const std::string_view word = code.word(at);
  if (word == "[") return varies(at + 1) && may_be_table(code, at - 1);
  if (is_among(word, " at test ") && code.word(at - 1) == ".") return varies(at + 2) && may_be_table(code, at - 2);
  // These cut an index out of a wide integer, wherever its table is.
  if (word == ">" && code.word(at + 1) == ">") return !closes_templates(code, at + 1);
  if (word == "%" || word == "&") return is_constant(code, at + 1) && ends_value(code, at - 1);
  return word == "<<" && varies(at + 1);
}

}  // namespace

bool has_lookups(std::string_view preprocessed) {
  const CodeOutline code(users_tokens(preprocessed));
  for (std::size_t at = 0; at < code.tokens().size(); ++at)
    if (is_lookup(code, at)) return true;
  return false;
}

}  // namespace parley::cli
