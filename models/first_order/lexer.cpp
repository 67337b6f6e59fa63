#include "models/first_order/lexer.hpp"

#include <algorithm>

#include "support/error.hpp"

namespace parley::first_order {
namespace {

constexpr std::string_view kKeywords =
    " any assert axiom bool constant definition derived distinct else exists false fbii forall function if immutable"
    " in init int invariant let modifies mutable new onestate relation safety sat sort then theorem trace transition"
    " true twostate unsat zerostate ";

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_name_character(char c) {
  return is_digit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Sets the kind and the text of the token that `rest` starts with.
void scan(std::string_view rest, Token& token) {
  const auto take = [&](Token::Kind kind, bool (*continues)(char)) {
    std::size_t length = 1;
    while (length < rest.size() && continues(rest[length])) ++length;
    token.kind = kind;
    token.text = rest.substr(0, length);
  };
  if (is_digit(rest[0])) return take(Token::Kind::kNumber, is_digit);
  if (rest[0] == '@') return take(Token::Kind::kAnnotation, [](char c) { return c == '-' || is_name_character(c); });
  if (is_name_character(rest[0])) {
    take(Token::Kind::kName, is_name_character);
    if (token.text.size() > 128) reject(token, "a name of at most 128 characters", "a longer one");
    if (kKeywords.find(std::string(" ").append(token.text).append(" ")) != std::string_view::npos)
      token.kind = Token::Kind::kReserved;
    return;
  }
  token.kind = Token::Kind::kReserved;
  for (const std::string_view symbol : {"<->", "->", "!=", "~=", "<=", ">="}) {
    token.text = symbol;
    if (rest.starts_with(symbol)) return;
  }
  token.text = rest.substr(0, 1);
  if (std::string_view("()[]{}.:,'!~|&=<>+-*").find(rest[0]) != std::string_view::npos) return;
  if (rest[0] > ' ' && rest[0] <= '~') reject(token, "a name, a number or an operator");
  reject(token, "printable ASCII outside comments", "byte " + std::to_string(static_cast<unsigned char>(rest[0])));
}

}  // namespace

void reject(const Token& at, std::string_view expected, std::string_view found) {
  std::string message = std::string("expected ").append(expected).append(", found ").append(found);
  if (found.empty())
    message += at.kind == Token::Kind::kEnd ? "the end of the file" : std::string("'").append(at.text).append("'");
  throw InputError(at.file, "line " + std::to_string(at.line) + ", column " + std::to_string(at.column), message);
}

std::vector<Token> tokenize(std::string_view text, std::string_view file) {
  Token here;
  here.file = file;
  if (text.size() > std::size_t{4} << 20) reject(here, "at most 4 MiB", "a larger model");
  std::vector<Token> tokens;
  while (!text.empty()) {
    if (text[0] == '\n' || text[0] == '\r') {
      text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
      ++here.line;
      here.column = 1;
      continue;
    }
    std::size_t length = 1;
    if (text[0] == '#') {
      length = std::min(text.size(), text.find_first_of("\r\n"));
    } else if (text[0] != ' ' && text[0] != '\t') {
      scan(text, tokens.emplace_back(here));
      length = tokens.back().text.size();
    }
    text.remove_prefix(length);
    here.column += length;
  }
  tokens.push_back(here);
  return tokens;
}

}  // namespace parley::first_order
