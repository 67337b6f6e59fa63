// The fields of a class: those of a plain aggregate, or those that its Boost.Describe line and its bases' list.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/describe/members.hpp>

#include "protocols/core/reflect/aggregate.hpp"

namespace parley::walk_detail {

// A plain aggregate ignores its list, which might leave out a field.
template <class T>
concept IsListed = (!std::is_aggregate_v<T> || HasBase<T>)&&boost::describe::has_describe_members<T>::value;

template <class T>
using ListedFields =
    boost::describe::describe_members<T, boost::describe::mod_any_access | boost::describe::mod_inherited |
                                             boost::describe::mod_hidden>;

template <class T, std::size_t Index>
using ListedField = boost::mp11::mp_at_c<ListedFields<T>, Index>;

template <class T>
constexpr std::size_t count_fields() {
  if constexpr (std::is_empty_v<T>) {
    return 0;
  } else if constexpr (IsListed<T>) {
    return boost::mp11::mp_size<ListedFields<T>>::value;
  } else {
    return boost::pfr::tuple_size_v<T>;
  }
}

template <class T, class Field, class Base>
constexpr auto& member_of(T& value, Field Base::*pointer) {
  // Only this kind of cast reaches a private base.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wold-style-cast"
  return ((std::conditional_t<std::is_const_v<T>, const Base, Base>&)value).*pointer;
#pragma GCC diagnostic pop
}

template <std::size_t Index, class T>
[[gnu::always_inline]] constexpr auto& field_at(T& value) {
  if constexpr (IsListed<std::remove_const_t<T>>) {
    return member_of(value, ListedField<std::remove_const_t<T>, Index>::pointer);
  } else {
    return boost::pfr::get<Index>(value);
  }
}

template <class T, std::size_t Index>
using FieldType = std::remove_reference_t<decltype(field_at<Index>(std::declval<T&>()))>;

}  // namespace parley::walk_detail
