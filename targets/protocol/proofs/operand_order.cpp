#include "targets/protocol/proofs/operand_order.hpp"

#include <utility>

#include "targets/protocol/proofs/map_uses.hpp"

namespace parley::targets {
namespace {

constexpr std::string_view kUnorderedOperators = " + - * / % == != < > <= >= <=> ";
// After these, the order is fixed, or is the same in both builds.
constexpr std::string_view kEndsOfOperands =
    " ; , ? : && || and or << & | ^ = += -= *= /= %= &= |= ^= <<= return else do ";

struct Access {
  std::optional<std::size_t> write;
  bool reads = false;
  bool is_symbolic = false;
  // Of a map. Two operands may both add keys, in either order.
  std::optional<std::size_t> added_key = {};
  bool sees_keys = false;

  void add(const Access& other) {
    if (!write) write = other.write;
    reads = reads || other.reads;
    is_symbolic = is_symbolic || other.is_symbolic;
    if (!added_key) added_key = other.added_key;
    sees_keys = sees_keys || other.sees_keys;
  }
  std::optional<std::size_t> write_seen_by(const Access& other) const {
    if (write && other.reads) return write;
    return other.sees_keys ? added_key : std::nullopt;
  }
};

// What lies in one pair of brackets, as far as it has been read.
struct BracketLevel {
  bool is_call = false;
  Access whole;
  Access left;     // the operands before the last operator
  Access operand;  // the present one
  // Of a call's arguments. GCC reads a plain count before the other arguments, and copies a symbolic one after them.
  std::optional<std::size_t> write_in_argument;
  bool has_count_as_argument = false;

  void add(const Access& access) {
    whole.add(access);
    operand.add(access);
  }
  std::optional<std::size_t> conflict() const {
    if (write_in_argument && has_count_as_argument) return write_in_argument;
    if (!left.is_symbolic && !operand.is_symbolic) return std::nullopt;
    return left.write_seen_by(operand).or_else([&] { return operand.write_seen_by(left); });
  }
  void end_argument() {
    if (operand.write) write_in_argument = operand.write;
    has_count_as_argument |= !operand.write && operand.reads && operand.is_symbolic;
  }
  void end_operand() { left.add(std::exchange(operand, {})); }
  void end_expression() { left = operand = {}; }
};

// Whether this closing bracket ends a condition or a block, so that what follows begins anew.
bool ends_statement_part(const CodeOutline& code, std::size_t at) {
  if (code.word(at) == "}") return !is_among(code.word(at + 1), kUnorderedOperators);
  return is_among(code.word(code.partner(at) - 1), " if constexpr for while switch ");
}

// Whether the value of what is in this closing bracket is no part of the result, unlike in `(a)` or `std::max(a, b)`.
bool hides_its_value(const CodeOutline& code, std::size_t at) {
  return code.word(at) != ")" || is_among(code.word(code.partner(at) - 2), " . -> ");
}

// Unlike the `*` of `++*count`.
bool is_binary(const CodeOutline& code, std::size_t at) {
  return is_among(code.word(at), kUnorderedOperators) && !is_among(code.word(at - 1), " ++ -- ! ");
}

// Of a function that is being defined, whose name is no call and whose result type is no operand.
bool begins_definition(const CodeOutline& code, std::size_t at) {
  return code.word(at + 1) == "(" && is_among(code.word(code.partner(at + 1) + 1), " { const noexcept ");
}

}  // namespace

std::optional<PlacedToken> write_in_unordered_operand(std::span<const PlacedToken> tokens) {
  const CodeOutline code(tokens);
  const MapUses maps(code);
  std::vector<BracketLevel> levels(1);
  for (std::size_t at = 0; at < code.tokens().size(); ++at) {
    const std::string_view word = code.word(at);
    const auto here_if = [at](bool is_so) { return is_so ? std::optional(at) : std::nullopt; };
    if (levels.back().is_call && (word == "," || word == ")")) levels.back().end_argument();
    if (const auto write = levels.back().conflict()) return code.tokens()[*write];
    if (code.partner(at) > at) {
      if (word == "{" && is_among(code.word(at - 1), " ) const noexcept ")) levels.back().end_expression();
      levels.back().add({.write = {}, .added_key = here_if(maps.adds_key(at))});
      levels.emplace_back().is_call = word == "(" && !ends_statement_part(code, code.partner(at));
    } else if (code.partner(at) < at) {
      Access inner = levels.back().whole;
      inner.is_symbolic = inner.is_symbolic && !hides_its_value(code, at);
      levels.pop_back();
      if (ends_statement_part(code, at)) levels.back().end_expression();
      levels.back().add(inner);
      if (ends_statement_part(code, at)) levels.back().end_expression();
    } else if (is_binary(code, at)) {
      levels.back().end_operand();
    } else if (is_among(word, kEndsOfOperands) || begins_definition(code, at)) {
      if (code.writes(at)) levels.back().whole.add({at});
      levels.back().end_expression();
    } else {
      levels.back().add({here_if(code.writes(at)), code.reads(at), code.may_be_symbolic(at), here_if(maps.adds_key(at)),
                         maps.sees_keys(at)});
      at = code.arguments_of(at) - 1;
    }
  }
  return std::nullopt;
}

}  // namespace parley::targets
