// Readable text of any walkable value: Echo{value: 1}, [1, 2], {p0, p2}, {p1: 7}, none. For people; nothing parses it.
// Of long bytes, such as digests and payloads, there is their own digest, so that one sees which are the same.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "protocols/core/hash.hpp"
#include "protocols/core/reflect/describe.hpp"
#include "protocols/core/walk.hpp"

namespace parley {

namespace reflect {
std::string text_of(ConstRef value);
// Of the JSON object that `text` begins with; else 0. A string that holds one is printed and read without escapes.
std::size_t json_object_length(std::string_view text);
}  // namespace reflect

template <class T>
std::string to_text(const T& value) {
  return reflect::text_of(reflect::const_ref(value));
}

}  // namespace parley
