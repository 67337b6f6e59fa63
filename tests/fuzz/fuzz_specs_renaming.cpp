// Any texts as the TLA+ modules A, B and C: renaming moves nothing, spares comments and strings, and merges no names.
#include <algorithm>

#include "targets/mappings/tla_modules.hpp"
#include "targets/mappings/tla_renaming.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace parley::fuzz {

std::vector<Input> fuzz_seeds() {
  return {input_of("MODULE A EXTENDS B, Naturals\nI == INSTANCE C WITH Head <- Head\nHea_ == WF_Head([N]_Len) ===="
                   "\fMODULE B VARIABLES Head, Len, x (* Head *)\nN == [Head |-> \"Head\"].Head \\in 0..Len ===="
                   "\fMODULE C VARIABLE Head\nT == [Len : S] \\* Head\n===="),
          input_of("MODULE A EXTENDS A, B VARIABLES ParleyA, ParleyB, Print, PrintT\nX == I!Print :> ParleyB ===="
                   "\fMODULE B EXTENDS A ====")};
}

// Form feeds divide the modules.
mappings::SourceModules modules_in(std::string_view text) {
  mappings::SourceModules files;
  for (const char* name : {"A", "B", "C"}) {
    const std::string_view part = text.substr(0, text.find('\f'));
    files[name] = {name, std::string(part), {}};
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  mappings::SourceModules all;
  mappings::gather_source(
      "A", [&](const std::string& name) { return files[name]; }, all);
  return all;
}

void check_renaming(const mappings::SourceModules& all) {
  std::map<std::string, std::string_view> old_names;
  for (const auto& [file, text] : mappings::rename_loaded_variables("A", all)) {
    const std::string& original = all.at(file.string()).text;
    check(text != original && text.size() == original.size(), "a copy differs, but not in length");
    const std::vector<std::string_view> tokens = mappings::tla_tokens(original);
    check(mappings::tla_tokens(text).size() == tokens.size(), "no token is split or joined");
    std::string restored = text;
    for (const std::string_view token : tokens) {
      const auto at = static_cast<std::size_t>(token.data() - original.data());
      const std::string now = text.substr(at, token.size());
      if (now == token) continue;
      restored.replace(at, token.size(), token);
      check(std::ranges::any_of(all.at("A").variables, [&](const std::string& name) { return token.ends_with(name); }),
            "only variables are renamed");
      check(old_names.try_emplace(now, token).first->second == token, "different names stay different");
      for (const auto& [name, source] : all) check(source.text.find(now) == std::string::npos, "a new name was free");
    }
    check(restored == original, "comments, strings and blanks stay");
  }
}

}  // namespace parley::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley::fuzz;
  check_renaming(modules_in(text_of(data, size)));
  return 0;
}
