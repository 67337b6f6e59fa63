// Finds the function definitions in C++ text. The compiler's notes lack those that it has inlined everywhere.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "experiment/explain/code_report.hpp"

namespace parley::explain {

// In order. An overload is named with a parameter's type, as in "receive(Vote)". Accepts any text.
std::vector<SourceFunction> functions_in(const std::string& file, std::string_view text);

// Without comments.
struct FunctionWords {
  std::set<std::string> head;  // before the body
  std::set<std::string> all;
  std::set<std::string> rules = {};  // what it calls in the condition of an `if`, or anywhere if it returns bool
  std::size_t tests = 0;             // each `if`, `&&` and `||` of the body
};
FunctionWords words_of(const SourceFunction& function);

}  // namespace parley::explain
