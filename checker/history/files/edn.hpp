// A reader for EDN, the data notation of Clojure in which Jepsen stores histories.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace parley::history {

struct Edn {
  enum class Kind : std::uint8_t { kAtom, kString, kSequence, kSet, kMap, kTagged };

  Kind kind = Kind::kAtom;
  std::string text = "nil";     // an atom or tag as written; a string unescaped
  std::vector<Edn> items = {};  // of a map: keys and values alternate

  bool is(std::string_view atom) const { return kind == Kind::kAtom && text == atom; }
  bool is_pair() const { return kind == Kind::kSequence && items.size() == 2; }
};

// Equal for equal values: lists print as vectors, and maps and sets are sorted.
std::string canonical_text(const Edn& value);

// All functions throw InputError with the line.
class EdnReader {
 public:
  EdnReader(std::string_view text, std::string_view file, std::size_t line = 1)
      : rest_(text), file_(file), line_(line) {}

  // These two first skip white space, comments and discarded values.
  bool at_end();
  bool take(char bracket);

  Edn read();
  std::size_t line() const { return line_; }
  [[noreturn]] void fail(const std::string& expectation) const;

 private:
  Edn read_value();
  Edn read_collection(Edn::Kind kind, char close);
  std::string read_string();
  char16_t read_code_unit();
  std::string read_token();

  std::string_view rest_;
  std::string_view file_;
  std::size_t line_;
  int depth_ = 0;
};

}  // namespace parley::history
