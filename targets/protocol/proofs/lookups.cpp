#include "targets/protocol/proofs/lookups.hpp"

#include "support/cpp_tokens.hpp"
#include "targets/protocol/proofs/code_outline.hpp"

namespace parley::targets {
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
    else if (!support::is_cpp_identifier(word) && !support::is_cpp_number(word) && !is_among(word, " :: , < > * & "))
      return false;
  }
}

// Unlike a reference, as in `State& state`, or an address.
bool is_binary_and(const CodeOutline& code, std::size_t at) {
  const std::string_view left = code.word(at - 1);
  if (is_among(left, " ) ] ")) return true;
  return support::is_cpp_number(left) ||
         (support::is_cpp_identifier(left) && !code.is_type(at - 1) && !is_among(left, " const return "));
}

// As in `view % config.n`, which the symbolic types follow.
bool names_n(const CodeOutline& code, std::size_t at) {
  while (is_among(code.word(at + 1), " . -> ")) at += 2;
  return code.word(at) == "n";
}

bool is_lookup(const CodeOutline& code, std::size_t at) {
  const auto varies = [&](std::size_t first) {
    return !is_among(code.word(first), " [ ] ") &&
           (!support::is_cpp_number(code.word(first)) || !is_among(code.word(first + 1), " ] ) ; , & | "));
  };
  const std::string_view word = code.word(at);
  if (word == "[") return varies(at + 1) && may_be_table(code, at - 1);
  if (is_among(word, " at test ") && code.word(at - 1) == ".") return varies(at + 2) && may_be_table(code, at - 2);
  // These cut an index out of a wide integer, wherever its table is.
  if (word == ">" && code.word(at + 1) == ">") return !closes_templates(code, at + 1);
  if (word == "%" || word == "%=") return !names_n(code, at + 1);
  if (word == "&") return is_binary_and(code, at);
  if (word == "&=" || (word == ">=" && code.word(at - 1) == ">")) return true;
  return word == "<<" && varies(at + 1);
}

}  // namespace

bool has_lookups(std::string_view preprocessed) {
  const CodeOutline code(users_tokens(preprocessed));
  for (std::size_t at = 0; at < code.tokens().size(); ++at)
    if (is_lookup(code, at)) return true;
  return false;
}

}  // namespace parley::targets
