#include "targets/protocol/proofs/code_outline.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "support/cpp_tokens.hpp"

namespace parley::targets {
namespace {

constexpr std::string_view kLongOperators = " == != <= >= <=> && || ++ -- -> << += -= *= /= %= &= |= ^= <<= ";
constexpr std::string_view kAssignments = " = += -= *= /= %= &= |= ^= <<= ";
constexpr std::string_view kLibraryWriters =
    " insert insert_range insert_or_assign emplace emplace_back emplace_front try_emplace erase erase_if extract merge "
    "clear reset set flip assign resize append_range push push_back push_front pop pop_back pop_front exchange swap "
    "fill sort stable_sort reverse rotate remove remove_if unique ";
constexpr std::string_view kStatementWords =
    " if else for while do switch case return constexpr noexcept const mutable and or not ";
constexpr std::string_view kFixedWords =
    " true false nullptr auto bool char short int long signed unsigned float double void static_cast size_t uint8_t "
    "uint16_t uint32_t uint64_t int8_t int16_t int32_t int64_t Ticks SymbolicCount SymbolicId SymbolicSet context ";

bool is_name(std::string_view word) {
  return support::is_cpp_identifier(word) && !is_among(word, kStatementWords);
}

}  // namespace

CodeOutline::CodeOutline(std::span<const PlacedToken> tokens) {
  for (const PlacedToken& token : tokens) {
    const std::string_view last = word(tokens_.size() - 1);
    const bool adjoins = !last.empty() && std::to_address(last.end()) == token.text.data();
    const std::string_view joined = adjoins ? std::string_view(last.begin(), token.text.end()) : "";
    if (adjoins && is_among(joined, kLongOperators)) {
      tokens_.back().text = joined;
    } else {
      tokens_.push_back(token);
    }
  }
  match_brackets();
  std::size_t end_of_block = 0;  // the outermost one that is no namespace
  for (std::size_t at = 0; at < tokens_.size(); ++at) {
    if (is_among(word(at - 1), " struct class enum using typename ")) constants_.insert(word(at));
    if (is_among(word(at - 1), " struct class using typename ") && is_name(word(at))) note_handle(at);
    if (word(at) == "{" && at > end_of_block && !opens_namespace(at)) end_of_block = partner(at);
    if (word(at) == "(") note_function(at - 1, at, at > end_of_block && word(at - 2) != "::");
    if (word(at) == "[" && word(at - 1) == "=") note_function(at - 2, arguments_of(partner(at)), false);
    if (symbolic_types_.contains(word(at))) note_symbolic_names(at);
  }
  for (std::size_t known = SIZE_MAX; std::exchange(known, writers_.size()) != writers_.size();)
    for (const Function& function : functions_)
      if (!writers_.contains(word(function.name)) && may_write(function)) writers_.insert(word(function.name));
}

void CodeOutline::match_brackets() {
  std::vector<std::size_t> open;
  for (std::size_t at = 0; at < tokens_.size(); ++at) {
    partners_.push_back(at);
    if (is_among(word(at), " ( [ { ")) open.push_back(at);
    if (!is_among(word(at), " ) ] } ") || open.empty()) continue;
    std::swap(partners_[at], partners_[open.back()]);
    open.pop_back();
  }
}

bool CodeOutline::opens_namespace(std::size_t brace) const {
  std::size_t at = brace - 1;
  while (word(at) != "namespace" && (is_name(word(at)) || word(at) == "::")) --at;
  return word(at) == "namespace";
}

// All that follow in the declaration, to be sure.
void CodeOutline::note_symbolic_names(std::size_t type) {
  if (word(type - 1) == "=" && word(type - 3) == "using") symbolic_types_.insert(word(type - 2));
  for (std::size_t at = type; at < tokens_.size() && !is_among(word(at), " ; ( ) { "); ++at)
    if (is_name(word(at)) && (at == type || is_among(word(at + 1), " = ; , ( ) { : "))) symbolic_.insert(word(at));
}

void CodeOutline::note_function(std::size_t name, std::size_t parameters, bool is_free) {
  if (!is_name(word(name))) return;
  const bool is_lambda = word(name + 1) == "=";
  Function function{name, parameters, word(parameters) == "(" ? partner(parameters) + 1 : parameters};
  while (is_among(word(function.body), " const noexcept mutable & ")) ++function.body;
  if (word(function.body) == "->")
    while (function.body < tokens_.size() && !is_among(word(function.body), " { ; ) ")) ++function.body;
  if (word(function.body) != "{") return;
  function.sees_only_parameters = is_free;
  for (std::size_t at = function.name; !is_lambda && at < tokens_.size() && !is_among(word(at), " ; { } "); --at)
    function.sees_only_parameters |= is_among(word(at), " static friend ");
  if (function.sees_only_parameters) constants_.insert(word(function.name));
  functions_.push_back(function);
}

bool CodeOutline::has_open_parameter(const Function& function) const {
  bool is_const = false;
  for (std::size_t at = function.parameters; at < partner(function.parameters); ++at) {
    is_const = word(at) == "const" || (is_const && word(at) != ",");
    if ((!is_const && is_among(word(at), " & && * ")) || may_refer(at)) return true;
  }
  return false;
}

// Whether this token makes a type one through which a const value can write.
bool CodeOutline::may_refer(std::size_t at) const {
  return handles_.contains(word(at)) || word(at).ends_with("iterator") ||
         (is_among(word(at), " & * ") && is_among(word(at + 1), " > , "));
}

// `name` follows struct, class, using or typename. The members' functions and parameters do not count.
void CodeOutline::note_handle(std::size_t name) {
  if (word(name - 1) != "using" && is_among(word(name + 1), " , > = ")) handles_.insert(word(name));  // of a template
  for (std::size_t at = name + 1, end = SIZE_MAX; at < std::min(end, tokens_.size()); ++at) {
    if (end == SIZE_MAX && is_among(word(at), " ; ) ")) return;
    if (word(at) == "{" && end == SIZE_MAX) {
      end = partner(at);
    } else if (is_among(word(at), " { ( ")) {
      at = partner(at);
    } else if (word(at + 1) != "(" && word(at + 2) != "(" && (may_refer(at) || is_among(word(at), " & * mutable "))) {
      handles_.insert(word(name));
    }
  }
}

bool CodeOutline::may_write(const Function& function) const {
  if (function.sees_only_parameters && !has_open_parameter(function)) return false;
  for (std::size_t at = function.body; at < partner(function.body); ++at)
    if (writes(at)) return true;
  return false;
}

// As opposed to a use. The last token of its type comes before it.
bool CodeOutline::is_declared_at(std::size_t at) const {
  const std::size_t type = is_among(word(at - 1), " & * ") ? at - 2 : at - 1;
  const bool follows_template = word(type) == ">" && (type < at - 1 || is_among(word(at + 1), " = { "));
  return (is_name(word(type)) || follows_template) && is_among(word(at + 1), " = { ; , ) : [ ");
}

CodeOutline::Declaration CodeOutline::declaration_of(std::size_t use) const {
  std::size_t at = use;
  while (at < tokens_.size() && (word(at) != word(use) || !is_declared_at(at))) --at;
  if (at >= tokens_.size()) return {};
  const bool is_value = !is_among(word(at - 1), " & * ");
  Declaration found{.is_found = true};
  int depth = 0;  // in the arguments of a template
  for (std::size_t before = at - 1; before < at && !is_among(word(before), " ( ; { } "); --before) {
    depth += (word(before) == ">" ? 1 : 0) - (word(before) == "<" ? 1 : 0);
    if (word(before) == "," && depth == 0) break;
    found.is_const |= word(before) == "const";
    found.is_fixed |= is_among(word(before), " constexpr Config ") || (is_value && word(before) == "const");
  }
  for (const Function& function : functions_) {
    if (!is_value || at < function.parameters || partner(function.body) < use) continue;
    found.is_local_value = true;
    found.is_parameter |= at < function.body;
  }
  return found;
}

bool CodeOutline::is_bare(std::size_t at) const {
  return is_name(word(at)) && !is_among(word(at - 1), " . -> :: ") && !is_among(word(at + 1), " . -> :: [ ( ");
}

// Nothing is known of what a function object or a parameter does.
bool CodeOutline::calls_object(std::size_t at) const {
  if (word(at + 1) == "[" && is_name(word(at)) && !is_among(word(at), " operator return "))
    return word(partner(at + 1) + 1) == "(";
  if (word(at + 1) != "(" || !is_name(word(at)) || is_among(word(at - 1), " . -> :: ")) return false;
  const auto is_it = [&](const Function& function) { return word(function.name) == word(at); };
  return std::ranges::none_of(functions_, is_it) && declaration_of(at).is_found;
}

bool CodeOutline::writes(std::size_t at) const {
  const std::string_view name = word(at);
  if (calls_object(at)) return true;
  if ((writers_.contains(name) || is_among(name, kLibraryWriters)) && word(arguments_of(at)) == "(") return true;
  const bool counts = name == "++" || name == "--";
  if (!counts && !is_among(name, kAssignments)) return false;
  const std::size_t target = counts && is_name(word(at + 1)) ? at + 1 : at - 1;
  const bool is_designator = word(target - 1) == "." && is_among(word(target - 2), " { , ");
  const bool is_binding = word(target) == "]" && is_among(word(partner(target) - 1), " auto & ");
  if (name == "=" && (is_declared_at(target) || is_designator || is_binding || word(target) == "[")) return false;
  return !is_bare(target) || word(target - 1) == "*" || !declaration_of(target).is_local_value;
}

bool CodeOutline::reads(std::size_t at) const {
  const std::string_view name = word(at);
  if (!is_name(name) || is_among(word(at - 1), " . -> :: ") || word(at + 1) == "::") return false;
  if (is_among(name, kFixedWords) || constants_.contains(name)) return false;
  if (is_among(word(at + 1), " . -> ") && word(at + 2) == "config") return false;
  const Declaration declaration = declaration_of(at);
  if (word(at + 1) == "(" || word(at + 1) == "->") return true;  // a constant lambda or iterator sees more than itself
  return !declaration.is_fixed && !(declaration.is_parameter && is_bare(at));
}

bool CodeOutline::may_be_symbolic(std::size_t at) const {
  return symbolic_.contains(word(at)) && !is_among(word(at + 1), " . -> ");
}

bool CodeOutline::is_constant_or_local(std::size_t at) const {
  if (!is_name(word(at))) return false;
  const Declaration declaration = declaration_of(at);
  const bool is_const_range = declaration.is_const && (word(at + 1) == "[" || word(at + 2) == "at");
  return declaration.is_fixed || is_const_range || (declaration.is_local_value && !declaration.is_parameter);
}

// Parley's own types are declared in no file of the user's, and are known by the capital that begins their names.
bool CodeOutline::is_type(std::size_t at) const {
  const std::string_view name = word(at);
  const bool is_capitalised = name.size() > 1 && name[0] >= 'A' && name[0] <= 'Z' && name[1] >= 'a';
  return is_capitalised || constants_.contains(name) || is_among(name, kFixedWords) || word(at - 2) == "std";
}

std::size_t CodeOutline::arguments_of(std::size_t at) const {
  if (word(at + 1) != "<") return at + 1;
  std::size_t end = at + 2;
  for (int depth = 1; depth > 0; ++end) {
    if (!support::is_cpp_identifier(word(end)) && !support::is_cpp_number(word(end)) &&
        !is_among(word(end), " :: , < > "))
      return at + 1;
    depth += (word(end) == "<" ? 1 : 0) - (word(end) == ">" ? 1 : 0);
  }
  return word(end) == "(" ? end : at + 1;
}

}  // namespace parley::targets
