// Finds the function definitions in C++ text. The compiler's notes lack those that it has inlined everywhere.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explain/code_report.hpp"

namespace parley::explain {

// In order. An overload is named with a parameter's type, as in "receive(Vote)". Accepts any text.
std::vector<SourceFunction> functions_in(const std::string& file, std::string_view text);

// Without the type of an overload.
std::string plain_name(const SourceFunction& function);
// Whether the line has more than brackets.
bool has_statement(const SourceFunction& function, std::uint32_t line);

// A name with its members, such as `replica.slots[at].proposal`.
struct Access {
  std::vector<std::string> names;
  std::uint32_t line = 0;
  bool writes = false;  // as far as its syntax shows
};

// Without comments.
struct FunctionWords {
  std::set<std::string> head;  // before the body
  std::set<std::string> all;
  std::set<std::string> rules = {};  // what it calls in the condition of an `if`, or anywhere if it returns bool
  std::size_t tests = 0;             // each `if`, `&&` and `||` of the body
  std::set<std::string> calls = {};
  std::vector<Access> accesses = {};
};
FunctionWords words_of(const SourceFunction& function);

bool has_any(const std::set<std::string>& words, const std::set<std::string>& wanted);
// Whether it sends, emits or persists.
bool has_effects(const FunctionWords& words);

}  // namespace parley::explain
