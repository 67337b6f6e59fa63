// Cuts an encoded value into its parts, knowing only its layout.
#pragma once

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <utility>

#include "net/tcp/layout.hpp"
#include "protocols/core/added.hpp"

namespace parley::tcp {

// The bytes are untrusted. Every call throws Malformed if they end early, or nest or repeat beyond reason.
class LayoutReader {
 public:
  struct Malformed : std::runtime_error {
    Malformed() : std::runtime_error("its bytes do not fit the stored layout") {}
  };

  LayoutReader(const Layout& layout, ByteView bytes) : layout_(layout), rest_(bytes) {}

  bool is_at_end() const { return rest_.empty(); }

  // The lowest 64 bits of a number.
  std::uint64_t number() {
    std::uint64_t value = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto group = static_cast<std::uint8_t>(bytes(1).front());
      if (shift < 64) value |= static_cast<std::uint64_t>(group & 0x7f) << shift;
      if (group < 0x80) return value;
    }
  }

  // Reads what precedes the parts of a value. Returns how often they all follow.
  std::uint64_t repetitions(const LayoutType& type) {
    using enum reflect::Kind;
    if (type.kind == kArray) return type.length;
    if (type.kind == kPair || type.kind == kStruct || type.kind == kSigned) return 1;
    if (!type.is_added) return number();
    const ByteView marker = std::as_bytes(std::span(kAddedMarker));
    if (rest_.size() < marker.size() || !std::ranges::equal(rest_.first(marker.size()), marker)) return 0;
    bytes(marker.size());
    return 1;
  }

  std::size_t alternative(const LayoutType& variant) {
    const std::uint64_t index = number();
    if (index >= variant.parts.size()) throw Malformed();
    return index;
  }

  // The next value, which has that type.
  ByteView value(std::uint32_t type) {
    const ByteView before = rest_;
    skip(layout_[type], 0);
    return before.first(before.size() - rest_.size());
  }

 private:
  // The codec allows 64 nested structs, and a few containers may lie between two.
  static constexpr int kMostDepth = 512;
  // Values without bytes, such as empty structs, could otherwise repeat without end.
  static constexpr std::size_t kMostEmptyValues = std::size_t{1} << 20;

  ByteView bytes(std::uint64_t count) {
    if (count > rest_.size()) throw Malformed();
    empty_values_ = count > 0 ? 0 : empty_values_;
    return std::exchange(rest_, rest_.subspan(count)).first(count);
  }

  void skip(const LayoutType& type, int depth) {
    using enum reflect::Kind;
    if (depth > kMostDepth || ++empty_values_ > kMostEmptyValues) throw Malformed();
    if (type.is_byte) return void(bytes(1));
    if (type.kind <= kProcess) return void(number());
    if (type.kind == kProcessSet) return void(bytes(sizeof(std::uint64_t) * number()));
    if (type.kind <= kBytes) return void(bytes(number()));
    if (type.kind == kVariant) return skip(layout_[type.parts[alternative(type)].type], depth + 1);
    for (std::uint64_t count = repetitions(type); count > 0 && !type.parts.empty(); --count)
      for (const LayoutPart& part : type.parts) skip(layout_[part.type], depth + 1);
  }

  const Layout& layout_;
  ByteView rest_;
  std::size_t empty_values_ = 0;  // since the last byte
};

}  // namespace parley::tcp
