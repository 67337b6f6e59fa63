#include "protocols/core/codec.hpp"

#include "protocols/core/erased.hpp"
#include "protocols/core/reflect/numbers.hpp"
#include "protocols/core/reflect/read.hpp"

namespace parley::reflect {
namespace {

std::size_t min_bytes(const Type& type);

std::size_t min_bytes_of_parts(const Type& type) {
  std::size_t sum = 0;
  for (const Type* part : type.parts) sum += min_bytes(*part);
  return sum;
}

// The shortest encoding of the type, so that a length the input cannot hold is refused before allocating for it.
std::size_t min_bytes(const Type& type) {
  switch (type.kind) {
    case Kind::kProcessSet:
      return 9;
    case Kind::kArray:
      return type.capacity * min_bytes_of_parts(type);
    case Kind::kPair:
    case Kind::kStruct:
    case Kind::kSigned:
    case Kind::kErased:
      return min_bytes_of_parts(type);
    default:
      return type.is_added ? 0 : 1;
  }
}

class Decoder {
 public:
  // Trusted input may hold keys in any order and numbers that name no enumerator.
  Decoder(std::span<const std::byte> in, const CodecLimits& limits, const ValueOps* erased, bool trusted)
      : in_(in), limits_(limits), erased_(erased), trusted_(trusted) {}

  CodecReject run(Ref value) {
    decode(value);
    if (left() > 0) fail(CodecReject::kTrailingBytes);
    return reject_;
  }

 private:
  std::size_t left() const { return in_.size() - at_; }
  bool failed() const { return reject_ != CodecReject::kNone; }
  void fail(CodecReject reason) {
    if (!failed()) reject_ = reason;
  }

  std::uint8_t byte() {
    if (left() > 0) return static_cast<std::uint8_t>(in_[at_++]);
    fail(CodecReject::kTruncated);
    return 0;
  }

  std::uint64_t number() {
    std::uint64_t value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const std::uint8_t group = byte();
      if ((shift == 63 && group > 1) || (shift > 0 && group == 0)) break;
      value |= static_cast<std::uint64_t>(group & 0x7f) << shift;
      if ((group & 0x80) == 0) return value;
    }
    fail(CodecReject::kNotCanonical);
    return 0;
  }

  std::uint64_t below(std::uint64_t value, std::uint64_t bound) {
    if (value < bound) return value;
    fail(CodecReject::kBadEnumerator);
    return 0;
  }

  std::size_t added_count() {
    if (left() < kAddedMarker.size() || std::memcmp(&in_[at_], kAddedMarker.data(), kAddedMarker.size()) != 0) return 0;
    at_ += kAddedMarker.size();
    return 1;
  }

  void decode(Ref value) {
    if (failed()) return;
    value.type->kind <= Kind::kProcess ? scalar(value) : compound(value);
  }

  // Returns whether a number of more than 64 bits comes next.
  bool long_number(Ref value) {
    constexpr std::size_t kGroupsPerWord = 10;
    std::size_t size = 1;
    while (size <= left() && in_[at_ + size - 1] >= std::byte{0x80}) ++size;
    if (size > left() || size < kGroupsPerWord) return false;
    if (static_cast<int>(in_[at_ + size - 1]) <= (size == kGroupsPerWord ? 1 : 0)) return false;
    const auto word = word_of_long_number({reinterpret_cast<const char*>(&in_[at_]), size}, value.type->is_signed);
    word ? store(value, *word) : fail(CodecReject::kTooLarge);
    at_ += size;
    return true;
  }

  void scalar(Ref value) {
    const Type& type = *value.type;
    if (type.kind == Kind::kBool) return store(value, below(byte(), 2));
    if (type.kind == Kind::kInteger && type.size == 1) return store(value, byte());
    if (type.size == sizeof(std::uint64_t) && is_unbounded(type) && long_number(value)) return;
    std::uint64_t raw = number();
    if (type.kind == Kind::kEnum) {
      if (!trusted_ && !is_in_timer_ && !type.is_number() && type.enumerator_name(raw).empty())
        fail(CodecReject::kBadEnumerator);
    } else if (type.is_signed) {
      raw = (raw >> 1) ^ (0 - (raw & 1));
    }
    store(value, raw);
    if (load(to_const(value)) != raw) fail(CodecReject::kNotCanonical);
  }

  void compound(Ref value) {
    const Type& type = *value.type;
    if (is_byte_table(type)) return blob(as<PerProcess<std::uint8_t>>(value).values());
    switch (type.kind) {
      case Kind::kProcessSet:
        return process_set(as<ProcessSet>(value));
      case Kind::kString:
      case Kind::kBytes:
        return with_blob(value, [this](auto& bytes) { this->blob(bytes); });
      case Kind::kOrdered:
        return ordered(value);
      case Kind::kSequence:
      case Kind::kPerProcess:
        type.reset(value.data, length(type));
        break;
      case Kind::kOptional:
        type.reset(value.data, type.is_added ? added_count() : below(byte(), 2));
        break;
      case Kind::kVariant:
        type.reset(value.data, below(number(), type.parts.size()));
        break;
      case Kind::kErased:
        check(erased_ != nullptr, "decoding an erased value needs its protocol");
        as<Value>(value) = Value(erased_[type.slot]);
        is_in_timer_ = type.slot == value_slot::kTimer;
        break;
      case Kind::kStruct:
        if (++depth_ > limits_.max_depth) fail(CodecReject::kTooDeep);
        break;
      default:
        break;
    }
    for_each_part(value, [this](Ref part) { decode(part); });
    if (type.kind == Kind::kStruct) --depth_;
    if (type.kind == Kind::kErased) is_in_timer_ = false;
  }

  template <class Blob>
  void blob(Blob& value) {
    const std::uint64_t size = number();
    if (size > left()) return fail(CodecReject::kTruncated);
    const auto* data = reinterpret_cast<const typename Blob::value_type*>(in_.data() + at_);
    value.assign(data, data + size);
    at_ += size;
  }

  void process_set(ProcessSet& set) {
    set = ProcessSet{};
    const std::uint64_t words = number();
    if (words == 0) return fail(CodecReject::kNotCanonical);
    if (words > left() / 8) return fail(CodecReject::kTruncated);
    for (std::uint64_t index = 0; index < words; ++index) {
      std::uint64_t word = 0;
      for (int shift = 0; shift < 64; shift += 8) word |= static_cast<std::uint64_t>(byte()) << shift;
      if (index > 0 && index + 1 == words && word == 0) return fail(CodecReject::kNotCanonical);
      set.append_word(index, word);
    }
  }

  // Reads a container's length and charges it to the limits; 0 if it is refused.
  std::size_t length(const Type& container) {
    const std::uint64_t count = number();
    if (count == 0) return 0;
    const std::size_t shortest = min_bytes_of_parts(container);
    const std::size_t memory = container.parts[0]->size + (container.parts.size() > 1 ? container.parts[1]->size : 0);
    if (shortest > 0 && count > left() / shortest) fail(CodecReject::kTruncated);
    if (count > limits_.max_elements || count > limits_.max_memory / memory || count > container.capacity)
      fail(CodecReject::kTooManyElements);
    if (failed()) return 0;
    limits_.max_elements -= count;
    limits_.max_memory -= count * memory;
    return count;
  }

  void ordered(Ref value) {
    const Type& type = *value.type;
    const auto fill = [&](void* key, void* mapped) {
      decode({type.parts[0], key});
      if (mapped != nullptr) decode({type.parts[1], mapped});
    };
    type.reset(value.data, 0);
    for (std::size_t count = length(type); count > 0 && !failed(); --count)
      if (!type.insert(value.data, fill) && !trusted_) fail(CodecReject::kNotCanonical);
  }

  std::span<const std::byte> in_;
  CodecLimits limits_;  // what remains of them
  const ValueOps* erased_;
  bool trusted_;
  // A timer never leaves its process, and a trace can fire only one that is armed. So its enums may have any value.
  bool is_in_timer_ = false;
  std::size_t at_ = 0;
  std::size_t depth_ = 0;
  CodecReject reject_ = CodecReject::kNone;
};

// A signature must cover a long number itself, not the word that stands for it.
struct LongNumberEncoder : codec_detail::Encoder {
  using Encoder::Encoder;

  template <class T>
  void scalar(T& value) {
    if constexpr (std::is_integral_v<T> && sizeof value == sizeof(std::uint64_t)) {
      const std::string_view encoding = long_encoding_of(static_cast<std::uint64_t>(value), std::is_signed_v<T>);
      for (const char group : encoding) byte(static_cast<std::uint8_t>(group));
      if (!encoding.empty()) return;
    }
    Encoder::scalar(value);
  }
};

}  // namespace

Bytes bytes_of(ConstRef value, Bytes prefix) {
  LongNumberEncoder encoder(prefix);
  read(encoder, value);
  return prefix;
}

CodecReject decode_into(Ref value, std::span<const std::byte> in, const CodecLimits& limits, const ValueOps* erased) {
  if (in.size() > limits.max_bytes) return CodecReject::kTooLarge;
  if (in.empty()) return CodecReject::kTruncated;
  if (in[0] != std::byte{kCodecVersion}) return CodecReject::kVersion;
  return Decoder(in.subspan(1), limits, erased, false).run(value);
}

void assign_bytes(Ref value, std::span<const std::byte> bytes) {
  const CodecReject reject = Decoder(bytes, {SIZE_MAX, SIZE_MAX, SIZE_MAX, SIZE_MAX}, nullptr, true).run(value);
  check(reject == CodecReject::kNone, "bytes that were built for a type do not decode as it");
}

}  // namespace parley::reflect
