// Clang cannot say which bytes are padding, but its __builtin_dump_struct visits every field, private or inherited.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <type_traits>

namespace parley::reflect::detail {

// Stands in for printf, and marks the first byte of each field of `whole`.
struct FieldMarker {
  const void* whole;
  std::span<std::byte> mask;

  // A field that printf cannot format comes as its address.
  template <class Field>
  void operator()(std::string_view format, const char*, const char*, const char*, const Field& field) const {
    const void* place = std::addressof(field);
    if constexpr (std::is_convertible_v<Field, const void*>)
      if (format.ends_with("*%p\n")) place = field;
    const auto offset = reinterpret_cast<std::uintptr_t>(place) - reinterpret_cast<std::uintptr_t>(whole);
    if (offset < mask.size()) mask[offset] = std::byte{0xff};
  }
  // A bit-field, which has no address and which no list can name.
  void operator()(std::string_view, const char*, const char*, const char*, std::size_t, auto) const {
    std::ranges::fill(mask, std::byte{0xff});
  }
  // A brace or a heading.
  void operator()(std::string_view, const char* = nullptr, const char* = nullptr, const char* = nullptr) const {}
};

}  // namespace parley::reflect::detail
