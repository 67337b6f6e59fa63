// Modules that have a PlusCal algorithm in a comment. The algorithm is translated whenever the module is read, and the
// result stands in for the translation that the file stores. Its lines count as those of the algorithm. reader.cpp
// parses the algorithm, macros.cpp expands its macros, labels.cpp completes its labels, names.cpp makes its names
// unique, and translator.hpp writes the TLA+.
#pragma once

#include <map>

#include "models/finite/pluscal/tokens.hpp"
#include "models/finite/tla/syntax.hpp"
#include "support/error.hpp"

namespace parley::finite::pluscal {

struct Module {
  bool is_translated = false;  // otherwise its text counts as it is
  bool is_current = true;      // the file stores a translation with the same meaning, or needs none
  bool checks_termination = false;
  bool has_default_value = false;  // a variable starts as defaultInitValue
  std::string warning = {};
  std::string text = {};               // with the new translation
  std::vector<Position> origins = {};  // of its lines; only a generated line has a column
  std::vector<Token> names = {};       // in the algorithm's expressions
};

// Those of one specification. All throw InputError.
class Modules {
 public:
  using Writer = void (*)(const std::string& file, const std::string& text);

  // With `uses_stored`, algorithms are mere comments. A writer gets each module whose translation is not current.
  explicit Modules(bool uses_stored = false, Writer writer = nullptr) : uses_stored_(uses_stored), writer_(writer) {}

  const Module& read(std::string_view text, const std::string& file);
  // As parse_tla_syntax().
  std::vector<Syntax> parse(std::string_view text, const std::string& file);

  // By file.
  const std::map<std::string, Module>& all() const { return modules_; }
  // For SANY, which reads the files themselves.
  void require_current() const;

  // Adds what the algorithms tell about an error in a name: its column, and that a stored translation was not used.
  InputError explained(const InputError& error) const;

 private:
  bool uses_stored_;
  Writer writer_;
  std::map<std::string, Module> modules_;
};

}  // namespace parley::finite::pluscal
