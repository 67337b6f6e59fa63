// Reads TLA+ without SANY. This header parses a module into a syntax tree, by the TLA+ project's tree-sitter grammar,
// and syntax_error.hpp explains mistakes. resolver.hpp resolves names and instances, with the built-in modules of
// library.hpp, and writes the tree that SANY would export, so that one reader serves both parsers.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace parley::finite {

// Without punctuation and proofs.
struct Syntax {
  std::string_view type;  // as the grammar calls it
  std::string text;       // of a leaf; an operator has the one of its names that SANY uses
  std::uint32_t line = 0;
  std::vector<Syntax> parts = {};

  const Syntax& operator[](std::size_t at) const { return parts.at(at); }
};

// The text from the first module's header on, with spaces for comments. Lines and columns stay as they are.
std::string without_comments(std::string_view text);

// The modules of a file; at least one. Throws InputError.
std::vector<Syntax> parse_tla_syntax(std::string_view text, const std::string& file);

}  // namespace parley::finite
