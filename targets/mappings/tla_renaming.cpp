#include "targets/mappings/tla_renaming.hpp"

#include <algorithm>

#include "targets/mappings/tla_modules.hpp"

namespace parley::mappings {
namespace {

// Of the standard modules that ParleyCheck and a skeleton load.
constexpr std::string_view kLoadedOperators =
    " Nat Int Seq Len Append Head Tail SubSeq SelectSeq IsFiniteSet Cardinality Print PrintT Assert JavaTime TLCGet"
    " TLCSet Permutations SortSeq RandomElement Any ToString TLCEval ToJson ToJsonArray ToJsonObject JsonSerialize"
    " JsonDeserialize ndJsonSerialize ndJsonDeserialize ";

bool is_taken_name(const std::string& name) {
  return name.starts_with("Parley") || kLoadedOperators.find(" " + name + " ") != std::string_view::npos;
}

// Of the same length. If none is free, the name stays and TLC reports it.
std::string unused_name(const std::string& name, const SourceModules& original, const SourceModules& renamed) {
  for (const char last : std::string_view("_0123456789")) {
    std::string other = name.substr(0, name.size() - 1) + last;
    const auto lacks_it = [&](const auto& one) { return one.second.text.find(other) == std::string::npos; };
    if (std::ranges::all_of(original, lacks_it) && std::ranges::all_of(renamed, lacks_it)) return other;
  }
  return name;
}

// As in r.Head, Other!Head, [Head |-> 1] and [Head : S].
bool is_member_name(std::span<const std::string_view> before, std::string_view after) {
  if (before.back() == "!" || (before.back() == "." && before[before.size() - 2] != ".")) return true;
  return (before.back() == "[" || before.back() == ",") && (after.starts_with("|->") || after.starts_with("\u21a6") ||
                                                            (after.starts_with(':') && !after.starts_with(":>")));
}

std::string with_variable_renamed(const SourceModule& source, const std::string& name, const std::string& other) {
  const std::vector<std::string_view> tokens = tla_tokens(source.text);
  const auto offset = [&](std::size_t at) { return static_cast<std::size_t>(tokens[at].data() - source.text.data()); };
  std::string text = source.text;
  for (std::size_t at = 2; at + 1 < tokens.size(); ++at) {
    if (!tokens[at].ends_with(name)) continue;
    const std::string_view prefix = tokens[at].substr(0, tokens[at].size() - name.size());
    if (!prefix.empty() && prefix != "_" && prefix != "WF_" && prefix != "SF_") continue;
    const std::string_view after = std::string_view(source.text).substr(offset(at + 1));
    // WITH may name a variable of another module.
    if (after.starts_with("<-") ||
        (source.variables.contains(name) && !is_member_name(std::span(tokens).first(at), after)))
      text.replace(offset(at) + prefix.size(), name.size(), other);
  }
  return text;
}

}  // namespace

std::map<std::filesystem::path, std::string> rename_loaded_variables(const std::string& root,
                                                                     const SourceModules& loaded) {
  SourceModules all = loaded;
  std::map<std::filesystem::path, std::string> changed;
  for (const std::string& name : loaded.at(root).variables) {
    if (!is_taken_name(name)) continue;
    const std::string other = unused_name(name, loaded, all);
    for (auto& [module_name, source] : all)
      if (std::string text = with_variable_renamed(source, name, other); text != source.text)
        changed[source.file] = source.text = std::move(text);
  }
  return changed;
}

}  // namespace parley::mappings
