// Names of types, fields and enumerators, read from the compiler, so that printing needs no registration that could
// forget one.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>
#include <utility>

#include "protocols/core/reflect/fields.hpp"

namespace parley::names {

namespace detail {

template <class T>
struct Instance {
  const T value;
};
template <class T>
extern const Instance<T> instance;  // never defined: only its address is spelled

template <class T>
consteval std::string_view pretty_type() {
  return __PRETTY_FUNCTION__;
}
template <auto Value>
consteval std::string_view pretty_value() {
  return __PRETTY_FUNCTION__;
}

// The text after "= " and before the closing "]" or ";" of a pretty function name.
constexpr std::string_view argument_of(std::string_view pretty) {
  const std::size_t begin = pretty.find("= ") + 2;
  std::size_t end = pretty.find("; std::string_view", begin);
  if (end == std::string_view::npos) end = pretty.size() - 1;
  return pretty.substr(begin, end - begin);
}

constexpr std::string_view after_last_colon(std::string_view text) {
  int depth = 0;
  for (std::size_t index = text.size(); index > 0; --index) {
    const char c = text[index - 1];
    if (c == '>') ++depth;
    if (c == '<') --depth;
    if ((c == ':' || c == '.') && depth == 0) return text.substr(index);  // Clang spells &instance.value.field
  }
  return text;
}

constexpr std::string_view strip_closing(std::string_view text) {
  while (!text.empty() && (text.back() == ')' || text.back() == '}')) text.remove_suffix(1);
  return text;
}

}  // namespace detail

// "Echo" for parley::bracha::Echo; template arguments are cut.
template <class T>
constexpr std::string_view type_name() {
  constexpr std::string_view whole = detail::argument_of(detail::pretty_type<T>());
  return detail::after_last_colon(whole.substr(0, whole.find('<')));
}

namespace detail {

// Without the underscore that marks a private member.
constexpr std::string_view bare_name(std::string_view name) {
  return name.substr(0, name.size() - (name.ends_with('_') ? 1 : 0));
}

// A class and its bases may use one name several times. Its repetitions become name_2, name_3 and so on.
template <class T, std::size_t Index>
inline constexpr auto kListedName = []<std::size_t... Earlier>(std::index_sequence<Earlier...>) {
  constexpr std::string_view name = bare_name(walk_detail::ListedField<T, Index>::name);
  const int number = (1 + ... + int{bare_name(walk_detail::ListedField<T, Earlier>::name) == name});
  std::array<char, name.size() + sizeof "_200"> text{};
  std::size_t end = name.copy(text.data(), name.size());
  if (number == 1) return text;
  text[end++] = '_';
  for (int unit = 100; unit > 0; unit /= 10)
    if (number >= unit) text[end++] = static_cast<char>('0' + number / unit % 10);
  return text;
}
(std::make_index_sequence<Index>{});

}  // namespace detail

template <walk_detail::IsListed T, std::size_t Index>
constexpr std::string_view field_name() {
  return detail::kListedName<T, Index>.data();
}

#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wundefined-var-template"
#pragma clang diagnostic ignored "-Wundefined-internal"
#endif
template <class T, std::size_t Index>
constexpr std::string_view field_name() {
  return detail::after_last_colon(detail::strip_closing(
      detail::argument_of(detail::pretty_value<&boost::pfr::get<Index>(detail::instance<T>.value)>())));
}
#ifdef __clang__
#pragma clang diagnostic pop
#endif

// C++23 cannot list an enumeration, but it can tell whether a value has a name. So many values are tried: all of a
// byte. A wider enumeration is known whole only from its author's enumerators_of(E), or from its Definition.
inline constexpr std::size_t kEnumeratorLimit = 256;

// --source specialises this for the definitions that it finds (modules/compiled/enum_definitions.hpp).
template <class E>
struct Definition {};

namespace detail {

// Where the last word of "... = Colour::kRed]" or "... = (Colour)-7]" begins. Cheap, since it runs for every value.
template <auto Value>
consteval const char* last_word() {
  const char* word = __PRETTY_FUNCTION__ + sizeof(__PRETTY_FUNCTION__) - 2;
  while (word[-1] != ':' && word[-1] != ')' && word[-1] != ' ') --word;
  return word;
}

template <class E>
concept HasList = requires(E value) {
  enumerators_of(value);
};
template <class E>
concept HasDefinition = requires {
  Definition<E>::values().size();
};

// Sorted by value. Values are sign-extended, as the codec has them.
template <std::size_t kCapacity>
struct EnumeratorTable {
  std::array<std::uint64_t, kCapacity> values{};
  std::array<std::string_view, kCapacity> names{};
  std::size_t size = 0;

  constexpr void add(std::uint64_t value, const char* word) {
    std::size_t at = size;
    while (at > 0 && values[at - 1] > value) --at;
    if (at > 0 && values[at - 1] == value) return;
    for (std::size_t to = size++; to > at; --to) {
      values[to] = values[to - 1];
      names[to] = names[to - 1];
    }
    values[at] = value;
    names[at] = word[0] == 'k' && word[1] >= 'A' && word[1] <= 'Z' ? word + 1 : word;
    names[at].remove_suffix(1);
  }
};

template <class E>
consteval auto listed_values() {
  if constexpr (HasList<E>) {
    return enumerators_of(E{});
  } else {
    return std::array<E, 0>{};
  }
}

template <class E>
consteval auto defined_values() {
  if constexpr (HasDefinition<E>) {
    return Definition<E>::values();
  } else {
    return std::array<E, 0>{};
  }
}

template <class E, std::size_t... Tried, std::size_t... Defined, std::size_t... Listed>
consteval auto find_enumerators(std::index_sequence<Tried...>, std::index_sequence<Defined...>,
                                std::index_sequence<Listed...>) {
  using Raw = std::underlying_type_t<E>;
  [[maybe_unused]] constexpr auto defined = defined_values<E>();
  [[maybe_unused]] constexpr auto listed = listed_values<E>();
  constexpr std::size_t count = sizeof...(Tried) + sizeof...(Defined) + sizeof...(Listed);
  const E values[count + 1]{E{static_cast<Raw>(Tried)}..., defined[Defined]..., listed[Listed]...};
  const char* const words[count + 1]{last_word<E{static_cast<Raw>(Tried)}>()..., last_word<defined[Defined]>()...,
                                     last_word<listed[Listed]>()...};
  EnumeratorTable<count> table;
  // A listed value, such as a combination of flags, needs no name.
  for (std::size_t at = 0; at != count; ++at)
    if (at + 1 > sizeof...(Tried) || static_cast<unsigned char>(*words[at]) > '9')
      table.add(static_cast<std::uint64_t>(values[at]), words[at]);
  return table;
}

template <class E>
consteval auto enumerators() {
  constexpr std::size_t range = std::is_same_v<std::underlying_type_t<E>, bool> ? 2 : kEnumeratorLimit;
  constexpr auto found = find_enumerators<E>(std::make_index_sequence<(HasDefinition<E> ? 0 : range)>{},
                                             std::make_index_sequence<defined_values<E>().size()>{},
                                             std::make_index_sequence<listed_values<E>().size()>{});
  EnumeratorTable<found.size> fitted;
  for (; fitted.size != found.size; ++fitted.size) {
    fitted.values[fitted.size] = found.values[fitted.size];
    fitted.names[fitted.size] = found.names[fitted.size];
  }
  return fitted;
}

}  // namespace detail

template <class E>
inline constexpr auto kEnumerators = detail::enumerators<E>();

template <class E>
inline constexpr bool kKnowsAllEnumerators = sizeof(E) == 1 || detail::HasList<E> || detail::HasDefinition<E>;

// The enumerator's name without a leading k, empty when `value` names no enumerator.
template <class E>
constexpr std::string_view enumerator_name(E value) {
  for (std::size_t at = 0; at != kEnumerators<E>.size; ++at)
    if (kEnumerators<E>.values[at] == static_cast<std::uint64_t>(value)) return kEnumerators<E>.names[at];
  return {};
}

}  // namespace parley::names
