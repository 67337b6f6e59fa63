#include "targets/protocol/proofs/map_uses.hpp"

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <utility>

#include "support/cpp_tokens.hpp"

namespace parley::targets {
namespace {

constexpr std::size_t kEndless = SIZE_MAX;

}  // namespace

MapUses::MapUses(const CodeOutline& code) : code_(code) {
  const auto all = std::views::iota(0UZ, code.tokens().size());
  for (const std::size_t at : all) {
    if (types_.contains(word(at))) note_declared(at);
    if (is_among(word(at - 1), " class typename ") && is_among(word(at + 1), " , > = ")) open_types_.insert(word(at));
    if (word(at - 1) == "=" && word(at - 3) == "using" && word(at) == "decltype") open_types_.insert(word(at - 2));
    has_own_subscript_ |= word(at) == "operator" && word(at + 1) == "[";
  }
  if (maps_.empty()) return;
  if (std::ranges::max(maps_ | std::views::values) > 1) maps_["first"] = maps_["second"] = kEndless;
  for (const std::size_t at : all)
    if (open_types_.contains(word(at)) && (word(at) != ")" || word(code.partner(at) - 1) == "decltype")) note_open(at);
  spread(adders_, &MapUses::adds_key);
  spread(seers_, &MapUses::sees_keys);
}

// Notes what is declared with this type of map, or with containers of it.
void MapUses::note_declared(std::size_t type) {
  std::size_t first = type;
  std::size_t levels = types_.at(word(type));
  for (; first > 0 && !is_among(word(first - 1), " ; { } ( > & "); --first)
    levels += is_among(word(first - 1), " map unordered_map array vector deque pair ") ? 1U : 0U;
  if (word(first) == "using" && word(first + 2) == "=") types_[word(first + 1)] = levels;
  Levels& declared = word(first) == "typedef" ? types_ : maps_;
  int depth = 0;
  for (std::size_t at = type + 1; !word(at).empty() && !is_among(word(at), " ; ( ) { "); ++at) {
    depth += (word(at) == "<" ? 1 : 0) - (word(at) == ">" ? 1 : 0);
    if (depth > 0 || !support::is_cpp_identifier(word(at)) || !is_among(word(at + 1), " = ; , ) { [ : ")) continue;
    if (!is_among(word(at - 1), " > & * && ") && depth < 0) continue;  // a further argument of an outer template
    for (std::optional<std::size_t> name = at; name; name = next_declarator(*name))
      declared[word(*name)] = std::max(declared[word(*name)], levels + after_subscripts(*name, false).first);
    return;
  }
}

// As in `a{}, b = {}, &c`. A further parameter has a type of its own.
std::optional<std::size_t> MapUses::next_declarator(std::size_t name) const {
  std::size_t at = name + 1;
  while (!word(at).empty() && !is_among(word(at), " , ; ) } ")) at = std::max(at, code_.partner(at)) + 1;
  if (word(at) != ",") return std::nullopt;
  at += is_among(word(at + 1), " & * ") ? 2U : 1U;
  return support::is_cpp_identifier(word(at)) && is_among(word(at + 1), " = ; , { [ ") ? std::optional(at)
                                                                                       : std::nullopt;
}

// Notes what is declared with a type that may be any: names, or several in brackets.
void MapUses::note_open(std::size_t type) {
  std::size_t first = type + 1;
  while (is_among(word(first), " const & && * ")) ++first;
  if (!support::is_cpp_identifier(word(first)) && word(first) != "[") return;
  for (std::optional<std::size_t> name = first; name; name = next_declarator(*name)) {
    const std::size_t last = code_.partner(*name);
    std::size_t levels = is_among(word(last + 1), " = : { ") ? levels_of_value(last + 2) : kEndless;
    if (levels != kEndless && levels > 0 && word(last + 1) == ":") --levels;  // those of an element
    // A copy is mostly a number, such as the size of a map.
    const bool is_copy = !is_among(word(*name - 1), " & && * ");
    for (std::size_t at = *name; levels > 0 && at <= last; ++at)
      if (support::is_cpp_identifier(word(at)) && (!is_copy || levels != kEndless || is_ever_indexed(word(at))))
        maps_[word(at)] = std::max(maps_[word(at)], levels);
  }
}

bool MapUses::is_ever_indexed(std::string_view name) const {
  return std::ranges::any_of(std::views::iota(0UZ, code_.tokens().size()), [&](std::size_t at) {
    return word(at) == name && (word(at + 1) == "[" || (word(at - 1) == "*" && word(at + 2) == "["));
  });
}

// Of the expression that begins here. Only a map with its subscripts is known exactly.
std::size_t MapUses::levels_of_value(std::size_t first) const {
  std::size_t name = first;
  while (is_among(word(name + 1), " . -> ") && word(name + 3) != "(") name += 2;
  const auto [taken, end] = after_subscripts(name, true);
  if (const auto map = maps_.find(word(name)); map != maps_.end() && is_among(word(end), " ; , ) "))
    return map->second == kEndless ? kEndless : map->second - std::min(map->second, taken);
  for (std::size_t at = first; !word(at).empty() && word(at) != ";" && code_.partner(at) >= first; ++at) {
    const auto is_it = [&](const CodeOutline::Function& function) { return word(function.name) == word(at); };
    if (maps_.contains(word(at)) || std::ranges::any_of(code_.functions(), is_it)) return kEndless;
  }
  return 0;
}

// How many `[]` follow, with or without `.at()`, and the position behind them.
std::pair<std::size_t, std::size_t> MapUses::after_subscripts(std::size_t name, bool counts_at) const {
  for (std::size_t count = 0, last = name;; ++count) {
    const bool is_at = counts_at && word(last + 1) == "." && word(last + 2) == "at";
    const std::size_t bracket = is_at ? last + 3 : last + 1;
    if (word(bracket) != (is_at ? "(" : "[") || code_.partner(bracket) <= bracket) return {count, last + 1};
    last = code_.partner(bracket);
  }
}

bool MapUses::calls(const Names& functions, std::size_t at) const {
  return functions.contains(word(at)) && word(code_.arguments_of(at)) == "(";
}

// Adds all functions in whose bodies `test` holds for a token, until no more are found.
void MapUses::spread(Names& functions, bool (MapUses::*test)(std::size_t) const) {
  for (std::size_t known = SIZE_MAX; std::exchange(known, functions.size()) != functions.size();)
    for (const CodeOutline::Function& function : code_.functions())
      for (std::size_t at = function.body; at < code_.partner(function.body); ++at)
        if ((this->*test)(at)) functions.insert(word(function.name));
}

bool MapUses::adds_key(std::size_t at) const {
  if (maps_.empty()) return false;
  if (word(at) == "[") return word(at - 1) == ")" || has_own_subscript_;
  return (maps_.contains(word(at)) && (word(at + 1) == "[" || word(at + 2) == "operator")) || calls(adders_, at);
}

bool MapUses::sees_keys(std::size_t at) const {
  const auto map = maps_.find(word(at));
  if (map == maps_.end()) return calls(seers_, at);
  const auto [taken, end] = after_subscripts(at, false);
  const bool leads_to_field = is_among(word(end), " . -> ") && word(code_.arguments_of(end + 1)) != "(";
  return taken < map->second && !leads_to_field;  // which has a name of its own
}

}  // namespace parley::targets
