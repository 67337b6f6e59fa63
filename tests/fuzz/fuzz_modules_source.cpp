// The scanners of users' C++ and Python files, and the reader of the compiler's dependency rules.
#include <string>

#include "modules/build_cache.hpp"
#include "modules/compiled/enum_definitions.hpp"
#include "modules/compiled/source_folder.hpp"
#include "modules/source/python_folder.hpp"
#include "targets/protocol/proofs/lookups.hpp"
#include "targets/protocol/proofs/unseen_access.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of("#include \"a.hpp\" // b\n/* c */ struct Protocol { const char* d = \"\\\"\"; };"),
          input_of("# 1\nenum class A : int { b = f<1'0, c>(','), d }; R\"x(enum)x\""),
          input_of("class A(parley.Node,\n  ids=[1]):\n  class B[T: int](A): pass"),
          input_of("parley_users_code_begins\n# 3 \"a.hpp\" 2\nint f(auto) {} int f(int) { is_same_v<A, B>; }"),
          input_of("f(int)::seen|0|b|OBJECT|8| |.bss\nrand||U|||  |*UND*\n"),
          input_of("object: a\\ b.cpp \\\n c$$.hpp\n")};
}

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  for (const std::string& include : parley::modules::scan_source(text).includes)
    parley::check(text.find('"' + include) != std::string::npos, "an include is quoted in the text");
  for (const std::string& file : parley::modules::parse_dependencies(text))
    parley::check(!file.empty() && file.find('\n') == std::string::npos, "a prerequisite is part of one line");
  for (const auto& definition : parley::modules::find_enum_definitions(text))
    for (const std::string& word : definition.candidates)
      parley::check(text.find(word) != std::string::npos && word.find_first_of(" \n\"{};") == std::string::npos,
                    "an enumerator is one word of the text");
  for (const auto& [name, bases] : parley::modules::python_bases_in(text))
    for (const std::string& base : bases)
      parley::check(text.find(name) != std::string::npos && text.find(base) != std::string::npos,
                    "a class and its bases are words of the text");
  if (const auto found = parley::targets::unseen_access_in_code(text))
    parley::check(text.find(found->place.file) != std::string::npos, "a place is in a file that the text names");
  parley::check(!parley::targets::has_lookups(text) || text.find_first_of("[(<>%&.") != std::string::npos,
                "a lookup has an operator");
  if (const auto found = parley::targets::unseen_access_in_symbols(text))
    parley::check(text.find(found->word) != std::string::npos, "a symbol is part of the text");
  return 0;
}
