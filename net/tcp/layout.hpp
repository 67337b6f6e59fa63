// What the bytes of stored values mean. The codec writes no names (protocols/core/codec.hpp), so a log keeps this
// description of the types that wrote it. A program with other types then converts the values, or refuses them.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "net/wire/bytes.hpp"
#include "protocols/core/reflect/value.hpp"

namespace parley::tcp {

// A field, an alternative, or the element of a container.
struct LayoutPart {
  std::uint32_t type = 0;    // its index in the layout
  std::string name;          // of a field; of the type of an alternative or a signed statement
  std::uint32_t number = 0;  // of a Protobuf field
  bool is_floating = false;  // likewise
};

struct LayoutEnumerator {
  std::string name;
  std::uint64_t value = 0;
};

struct LayoutType {
  reflect::Kind kind = reflect::Kind::kStruct;
  bool is_signed = false;
  bool is_byte = false;      // an integer that is stored as one byte
  bool is_added = false;     // an Added<T>
  bool is_protobuf = false;  // a message with fields, or a oneof
  std::uint64_t length = 0;  // of an array
  std::vector<LayoutPart> parts;
  std::vector<LayoutEnumerator> enumerators;
  std::optional<std::uint32_t> digested;  // of a DigestOf<T>: T
};

// The roots come first. Stored in the canonical codec.
using Layout = std::vector<LayoutType>;

// `erased` as for decode().
Layout layout_of(std::span<const reflect::Type* const> roots, const reflect::ValueOps* erased);

// Untrusted bytes. Nothing unless they hold at least that many roots, and each type has the parts of its kind.
std::optional<Layout> parse_layout(ByteView bytes, std::size_t roots);

}  // namespace parley::tcp
