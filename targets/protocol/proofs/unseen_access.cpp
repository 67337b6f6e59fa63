#include "targets/protocol/proofs/unseen_access.hpp"

#include <map>
#include <set>
#include <sstream>

#include "support/cpp_tokens.hpp"
#include "targets/protocol/proofs/operand_order.hpp"

namespace parley::targets {
namespace {

constexpr std::string_view kWordsOfBytes =
    " reinterpret_cast bit_cast memcpy memmove memcmp memchr bcopy union sizeof alignof __alignof__ as_bytes "
    "as_writable_bytes launder asm __asm __asm__ ";
constexpr std::string_view kWordsOfTypes =
    " typeid any_cast catch requires concept enable_if enable_if_t void_t integral signed_integral unsigned_integral "
    "same_as convertible_to __FUNCSIG__ __PRETTY_FUNCTION__ source_location ";

// Imports whose results depend only on their arguments, or that only print.
// clang-format off
constexpr std::string_view kHarmlessImports[] = {
    "__cxa_", "_Unwind_", "__gxx_personality", "__stack_chk_", "__tls_get_addr", "__dso_handle", "__popcount",
    "_GLOBAL_OFFSET_TABLE_", "__libc_single_threaded", "operator new", "operator delete",
    "vtable for ", "typeinfo for ",
    "std::__throw_", "std::terminate(", "std::_Rb_tree_", "std::__detail::_", "std::_Hash_bytes(", "std::allocator<",
    "std::__cxx11::basic_string<", "std::exception::", "std::runtime_error::", "std::logic_error::",
    "std::out_of_range::", "std::invalid_argument::", "std::ios_base::Init::", "std::ios_base_library_init(",
    "std::ostream::operator<<", "std::basic_ostream<", "std::cerr", "std::cout", "parley::leave_contained_code(",
    "parley::reflect::Value::Value("};
// clang-format on
// None of them may compare its arguments, since a proof must see each comparison (symbolic_module.cpp.in).
constexpr std::string_view kHarmlessFunctions =
    " memcpy memmove memset strlen abort printf fprintf puts fputs fwrite putchar stderr stdout ceil floor ";
constexpr std::string_view kOwnVariables[] = {"parley::derive::cpp::runtime", "parley::RunLabel::current()::label",
                                              "std::__ioinit", "DW.ref."};

class CodeScan {
 public:
  explicit CodeScan(std::string_view preprocessed) : tokens_(users_tokens(preprocessed)) {
    for (std::size_t at = 0; at < tokens_.size(); ++at)
      if (word(at) == "struct" && word(at + 2) == "{") structs_.insert(word(at + 1));
  }

  std::optional<UnseenAccess> run() {
    for (std::size_t at = 0; at < tokens_.size(); ++at) {
      std::string advice = advice_on_word(at);
      if (advice.empty()) advice = advice_on_definition(at);
      if (!advice.empty()) return UnseenAccess{advice, {std::string(tokens_[at].file), tokens_[at].line}};
    }
    const std::optional<PlacedToken> write = write_in_unordered_operand(tokens_);
    if (!write) return std::nullopt;
    return UnseenAccess{fmt::format("`{}` may change what another operand reads, and C++ leaves their order open; give "
                                    "it a statement of its own",
                                    write->text),
                        {std::string(write->file), write->line}};
  }

 private:
  struct Overload {
    bool is_generic = false;
    std::size_t counts = 0;  // among its parameters
  };

  std::string_view word(std::size_t at) const { return at < tokens_.size() ? tokens_[at].text : ""; }

  // Of the bracket that opens at `at`.
  std::size_t end_of(std::size_t at, std::string_view closing) const {
    const std::string_view opening = word(at);
    for (int depth = 0; at < tokens_.size(); ++at)
      if ((depth += (word(at) == opening ? 1 : 0) - (word(at) == closing ? 1 : 0)) == 0) break;
    return at;
  }

  bool is_trait(std::size_t at) const {
    const std::string_view name = word(at);
    // Whether something is one of the user's structs, as after std::visit, is the same in both builds.
    if (name == "is_same_v" && word(at + 1) == "<") return !structs_.contains(word(end_of(at + 1, ">") - 1));
    return name.starts_with("__is_") || name.starts_with("__has_") ||
           ((name.starts_with("is_") || name.starts_with("has_unique_")) && word(at + 1) == "<");
  }

  std::string advice_on_word(std::size_t at) const {
    const std::string_view name = word(at);
    const bool is_void_pointer = name == "void" && word(at + (word(at + 1) == "const" ? 2 : 1)) == "*";
    if (is_void_pointer || name.starts_with("__builtin_") || (is_among(name, kWordsOfBytes) && word(at + 1) != "."))
      return fmt::format("`{}{}` could get at the bytes of a count or an id; use the values themselves", name,
                         is_void_pointer ? "*" : "");
    if (name == "long" && word(at + 1) == "double") return "comparisons of `long double` are not seen; use double";
    const bool is_of_lambda = word(at - 1) == ")" || is_among(word(at + 1), " { - noexcept ");
    if (name == "const_cast" || (name == "mutable" && !is_of_lambda))
      return fmt::format("`{}` could let other code put n into the Config; compute it in the handler", name);
    if (is_among(name, kWordsOfTypes) || is_trait(at) || (name == "template" && word(at + 2) == ">"))
      return fmt::format("`{}` could tell a symbolic count or id from a plain one; test values, and no types", name);
    return "";
  }

  // A symbolic Count could choose another overload than the plain one, or than the built-in number that it stands for.
  std::string advice_on_definition(std::size_t at) {
    const std::string_view name = word(at);
    if (name == "template" || name == ";" || name == "{") is_in_template_ = name == "template";
    if (word(at + 1) != "(" || !support::is_cpp_identifier(name) || is_among(name, " if constexpr for while switch "))
      return "";
    const std::size_t end = end_of(at + 1, ")");
    std::size_t after = end + 1;
    while (is_among(word(after), " const noexcept & ")) ++after;
    const bool is_constructor = word(after) == ":" && structs_.contains(name);
    if (word(after) != "{" && !is_constructor && (word(after) != "-" || word(after + 1) != ">")) return "";
    Overload overload{is_in_template_};
    for (std::size_t inner = at; inner < end; ++inner) {
      overload.is_generic = overload.is_generic || word(inner) == "auto";
      if (word(inner) == "SymbolicCount") ++overload.counts;
    }
    const auto [first, is_new] = overloads_.emplace(name, overload);
    if (is_new || (!overload.is_generic && !first->second.is_generic && overload.counts == first->second.counts))
      return "";
    return fmt::format("a symbolic count could choose another overload of `{}`; give each its own name", name);
  }

  std::vector<PlacedToken> tokens_;
  std::set<std::string_view> structs_;
  std::map<std::string_view, Overload> overloads_;
  bool is_in_template_ = false;
};

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// "now" of "std::chrono::steady_clock::now()", and "seen" of "f(int)::seen".
std::string last_name_in(std::string_view symbol) {
  std::string_view last;
  support::CppTokens tokens(symbol);
  for (std::string_view token; !(token = tokens.next()).empty(); tokens.skip_group(token))
    if (support::is_cpp_identifier(token) && token != "const") last = token;
  return std::string(last);
}

UnseenAccess unseen_import(const std::string& word, std::string_view symbols) {
  // What these import has names that the user never wrote.
  for (const char* printer : {"println", "print", "format"})
    if (symbols.contains(fmt::format(" std::{}<", printer)))
      return {fmt::format("`std::{}` is not followed; use `context.log` or `printf`", printer), {}, printer};
  return {
      fmt::format("`{}` lies outside the protocol's files, and is not followed; leave it out, or use choose()", word),
      {},
      word};
}

}  // namespace

std::optional<UnseenAccess> unseen_access_in_code(std::string_view preprocessed) {
  return CodeScan(preprocessed).run();
}

std::optional<UnseenAccess> unseen_access_in_symbols(std::string_view symbols) {
  constexpr int kColumnsAfterName = 6;  // the last is the section
  std::istringstream lines{std::string(symbols)};
  for (std::string line; std::getline(lines, line);) {
    if (std::ranges::count(line, '|') < kColumnsAfterName) continue;
    std::string_view name = line;
    for (int column = 0; column < kColumnsAfterName; ++column) name = name.substr(0, name.rfind('|'));
    name = without_blanks(name);
    const std::string_view section = without_blanks(std::string_view(line).substr(line.rfind('|') + 1));
    const auto begins_name = [&](std::string_view start) { return name.starts_with(start); };
    const std::string word = last_name_in(name);
    if (section == "*UND*" && std::ranges::none_of(kHarmlessImports, begins_name) &&
        !is_among(name, kHarmlessFunctions))
      return unseen_import(word, symbols);
    const bool is_writable = section.starts_with(".bss") || section.starts_with(".tbss") ||
                             section.starts_with(".tdata") || section == "*COM*" ||
                             (section.starts_with(".data") && !section.starts_with(".data.rel.ro"));
    if (is_writable && std::ranges::none_of(kOwnVariables, begins_name))
      return UnseenAccess{
          fmt::format("`{}` is a global or static variable; make it constexpr, or a field of Config or State", word),
          {},
          word};
  }
  return std::nullopt;
}

}  // namespace parley::targets
