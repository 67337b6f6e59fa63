// The canonical codec: one value, one encoding, on every machine. It is what is hashed cryptographically, signed,
// logged and sent. A reader rejects every other encoding of a value, and bounds depth, length and memory before it
// allocates, so bytes from outside can be given to it as they come.
//
// Format: a version byte, then the field walk. bool: one byte 0 or 1. One-byte integers: one byte. Other unsigned
// integers and ids: LEB128, shortest form. Other signed integers: zigzag, then LEB128. Enumerations: their value, which
// must be that of an enumerator. Blobs and sequences: length, then elements. Optional: a bool, then the value.
// Variant: the index, then the value. Maps and sets: length, then strictly increasing keys.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "protocols/core/reflect/value.hpp"
#include "protocols/core/signed.hpp"
#include "protocols/core/walk.hpp"

namespace parley {

using Bytes = std::vector<std::byte>;

inline constexpr std::uint8_t kCodecVersion = 1;

struct CodecLimits {
  std::size_t max_bytes = std::size_t{1} << 20;     // of a whole encoding
  std::size_t max_elements = std::size_t{1} << 20;  // of all sequences of one value together
  std::size_t max_memory = std::size_t{1} << 26;    // of the elements of all sequences of one value together
  std::size_t max_depth = 64;                       // of nested aggregates
};

// Why bytes were rejected; every reader counts by this reason.
enum class CodecReject : std::uint8_t {
  kNone,
  kTooLarge,         // more bytes than the limit
  kVersion,          // another codec version
  kTruncated,        // the bytes end inside a value
  kNotCanonical,     // an encoding that the encoder would not have produced
  kBadEnumerator,    // a number that names no enumerator, alternative or bool
  kTooManyElements,  // or more memory than the limit for them
  kTooDeep,
  kTrailingBytes,
};

template <class T>
struct Decoded {
  std::optional<T> value;
  CodecReject reject = CodecReject::kNone;
};

namespace codec_detail {

template <class T>
inline constexpr bool kOneByte = sizeof(T) == 1;

class Encoder : public VisitorDefaults<Encoder> {
 public:
  explicit Encoder(Bytes& out) : out_(out) {}

  Bytes& out() { return out_; }
  void byte(std::uint8_t value) { out_.push_back(static_cast<std::byte>(value)); }
  void number(std::uint64_t value) { value < 0x80 ? byte(static_cast<std::uint8_t>(value)) : long_number(value); }

  template <class T>
  void scalar(T& value) {
    using Plain = std::remove_const_t<T>;
    if constexpr (std::is_enum_v<Plain>) {
      number(static_cast<std::uint64_t>(value));
    } else if constexpr (kOneByte<Plain>) {
      byte(static_cast<std::uint8_t>(value));
    } else if constexpr (std::is_signed_v<Plain>) {
      const auto wide = static_cast<std::int64_t>(value);
      number((static_cast<std::uint64_t>(wide) << 1) ^ static_cast<std::uint64_t>(wide >> 63));
    } else {
      number(static_cast<std::uint64_t>(value));
    }
  }
  void process(const ProcessId& id) { number(id.value); }
  void process_set(const ProcessSet& set);
  // As scalar() of each.
  void byte_array(std::span<const std::uint8_t> values);
  template <class T>
  void blob(T& value) {
    bytes(value.data(), value.size());
  }
  template <class T>
  void length(T& container) {
    number(container.size());
  }
  template <class T>
  void presence(T& value) {
    byte(value.has_value() ? 1 : 0);
  }
  template <class T>
  void alternative(T& value) {
    number(value.index());
  }

 private:
  void long_number(std::uint64_t value);
  void bytes(const void* data, std::size_t size);

  Bytes& out_;
};

}  // namespace codec_detail

namespace reflect {

// `prefix`, then the encoding without the version byte.
Bytes bytes_of(ConstRef value, Bytes prefix = {});
// The inverse, for bytes that this program built. Maps and sets may list their keys in any order.
void assign_bytes(Ref value, std::span<const std::byte> bytes);
CodecReject decode_into(Ref value, std::span<const std::byte> in, const CodecLimits& limits = {},
                        const ValueOps* erased = nullptr);

}  // namespace reflect

// Appends the encoding of `value`, without the version byte: for parts of a larger encoding.
template <class T>
void encode_part(const T& value, Bytes& out) {
  codec_detail::Encoder encoder(out);
  walk(encoder, value);
}

template <class T>
void encode_to(const T& value, Bytes& out) {
  out.push_back(static_cast<std::byte>(kCodecVersion));
  encode_part(value, out);
}

template <class T>
Bytes encode(const T& value) {
  Bytes out;
  encode_to(value, out);
  return out;
}

// Never throws on any bytes. `value` is empty exactly when `reject` says why.
// `erased` is needed only if T holds erased values: see value_ops_of (facts.hpp).
template <class T>
Decoded<T> decode(std::span<const std::byte> in, const CodecLimits& limits = {},
                  const reflect::ValueOps* erased = nullptr) {
  Decoded<T> result;
  result.reject = reflect::decode_into(reflect::ref(result.value.emplace()), in, limits, erased);
  if (result.reject != CodecReject::kNone) result.value.reset();
  return result;
}

}  // namespace parley
