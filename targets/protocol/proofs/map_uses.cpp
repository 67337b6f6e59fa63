#include "targets/protocol/proofs/map_uses.hpp"

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <utility>

#include "targets/compiled/cpp_tokens.hpp"

namespace parley::cli {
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
  if (std::ranges::max(maps_ | std::views::values) > 1) maps_["second"] = kEndless;
  for (const std::size_t at : all)
    if (is_among(word(at), " & && * ") && open_types_.contains(word(word(at - 1) == "const" ? at - 2 : at - 1)))
      note_reference(at);
  spread(adders_, &MapUses::adds_key);
  spread(seers_, &MapUses::sees_keys);
}

// Notes what is declared with this type of map, or with containers of it.
void MapUses::note_declared(std::size_t type) {
  std::size_t first = type;
  std::size_t levels = types_.at(word(type));
  for (; first > 0 && !is_among(word(first - 1), " ; { } ( > & "); --first)
    levels += is_among(word(first - 1), " map unordered_map array vector deque ") ? 1U : 0U;
  if (word(first) == "using" && word(first + 2) == "=") types_[word(first + 1)] = levels;
  Levels& declared = word(first) == "typedef" ? types_ : maps_;
  int depth = 0;
  for (std::size_t at = type + 1; !word(at).empty() && !is_among(word(at), " ; ( ) { "); ++at) {
    depth += (word(at) == "<" ? 1 : 0) - (word(at) == ">" ? 1 : 0);
    if (depth > 0 || !is_cpp_identifier(word(at)) || !is_among(word(at + 1), " = ; , ) { [ : ")) continue;
    if (!is_among(word(at - 1), " > & * && ") && depth < 0) continue;  // a further argument of an outer template
    declared[word(at)] = std::max(declared[word(at)], levels + after_subscripts(at, false).first);
    if (word(at + 1) != "," || !is_among(word(at + 3), " , ; ")) return;  // or else a further field follows
  }
}

// `sign` follows a type that may be any. So it declares a name, or several in brackets.
void MapUses::note_reference(std::size_t sign) {
  const std::size_t last = code_.partner(sign + 1);
  const bool is_bound = is_among(word(last + 1), " = : { ");
  if (word(sign - 1) == ")" && word(code_.partner(sign - 1) - 1) != "decltype") return;
  std::size_t levels = is_bound ? levels_of_value(last + 2) : kEndless;
  if (levels != kEndless && levels > 0 && word(last + 1) == ":") --levels;  // those of an element
  for (std::size_t at = sign + 1; levels > 0 && at <= last; ++at)
    if (is_cpp_identifier(word(at))) maps_[word(at)] = std::max(maps_[word(at)], levels);
}

// Of the expression that begins here. Only a map with its subscripts is known exactly.
std::size_t MapUses::levels_of_value(std::size_t first) const {
  std::size_t name = first;
  while (is_among(word(name + 1), " . -> ") && word(name + 3) != "(") name += 2;
  const auto [taken, end] = after_subscripts(name, true);
  if (const auto map = maps_.find(word(name)); map != maps_.end() && is_among(word(end), " ; ) "))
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

}  // namespace parley::cli
