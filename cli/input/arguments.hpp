// `parley VERB FILE`: finds the file among the words, and answers one that the verb does not take.
#pragma once

#include <CLI/CLI.hpp>

#include "targets/kinds.hpp"

namespace parley::cli {

struct NamedInput {
  const targets::InputKind* kind = nullptr;  // of the code that the words name, or else of their first file
  std::string advice = {};                   // for an error, if a file is not where its kind belongs
  bool is_refused = false;                   // then `advice` is the error
  bool wants_report = false;                 // `tour` has become the only verb of this kind
};

// Puts its option before an argument that is code. `words` begin with the verb.
NamedInput place_arguments(std::vector<std::string>& words, const CLI::App& app);

// Whether one may be a misspelling of the other: in any order, they differ in no more than so many letters.
bool has_like_letters(const std::string& one, const std::string& other, std::size_t most_differing);

// A command that takes the file.
std::string command_for(const targets::InputKind& kind, const std::filesystem::path& file);

}  // namespace parley::cli
