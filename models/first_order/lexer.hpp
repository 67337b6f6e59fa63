// The tokens of the .pyv language.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace parley::first_order {

// Views into the text and the file name, which must outlive it.
struct Token {
  enum class Kind { kName, kReserved, kNumber, kAnnotation, kEnd };  // reserved: keywords and punctuation
  Kind kind = Kind::kEnd;
  std::string_view text;
  std::string_view file;
  std::size_t line = 1;
  std::size_t column = 1;
};

// The last token is kEnd. Throws InputError.
std::vector<Token> tokenize(std::string_view text, std::string_view file);

// Throws InputError at the token: "expected EXPECTED, found FOUND". FOUND defaults to the token's text.
[[noreturn]] void reject(const Token& at, std::string_view expected, std::string_view found = {});

}  // namespace parley::first_order
