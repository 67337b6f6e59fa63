// The device's product of a matrix with blocks of symbols. Not constant-time.
#pragma once

#include "gpu/arith/binary_field.hpp"
#include "gpu/arith/unrolled.hpp"
#include "gpu/batch_types.hpp"

namespace parley::gpu::cuda {

namespace code_detail {

// Consecutive bytes of a block, as little-endian words.
struct alignas(16) Strip {
  static constexpr std::size_t kWords = 8;
  std::array<std::uint32_t, kWords> word{};
};

// Byte i of the result is the byte of (high, low) that half byte i of `which` names. REQUIRES: those four are below 8.
constexpr std::uint32_t pick_bytes(std::uint32_t low, std::uint32_t high, std::uint32_t which) {
  std::uint32_t picked = 0;
#ifdef __CUDA_ARCH__
  asm("prmt.b32 %0, %1, %2, %3;" : "=r"(picked) : "r"(low), "r"(high), "r"(which));
#else
  const std::uint64_t both = std::uint64_t{high} << 32 | low;
  for (unsigned i = 0; i < 4; ++i)
    picked |= static_cast<std::uint32_t>(both >> (8 * (which >> (4 * i) & 7)) & 0xff) << (8 * i);
#endif
  return picked;
}

template <class Field>
constexpr std::uint32_t times_x(std::uint32_t value) {
  return value << 1 ^ (value >> (Field::kBits - 1)) * Field::kPolynomial;
}

// Two registers hold the factor's products with all values of three bits, so one instruction looks up four bytes. The
// bytes of two words share a selector, and so they stay interleaved in `sum`.
constexpr void add_byte_products(Strip& sum, const Strip& bytes, std::uint32_t factor) {
  unrolled<3>([&](auto part) __attribute__((always_inline)) {
    constexpr std::size_t kShift = 3 * part;
    constexpr std::uint32_t kBits = kShift == 6 ? 0x03030303U : 0x07070707U;
    const std::uint32_t twice = times_x<Binary8>(factor);
    const std::uint32_t fourfold = times_x<Binary8>(twice);
    const std::uint32_t low = factor * 0x01000100U ^ twice * 0x01010000U;
    const std::uint32_t high = kShift == 6 ? 0 : low ^ fourfold * 0x01010101U;
    for (std::size_t i = 0; i < Strip::kWords; i += 2) {
      const std::uint32_t which = (bytes.word[i] >> kShift & kBits) | (bytes.word[i + 1] >> kShift & kBits) << 4;
      sum.word[i] ^= pick_bytes(low, high, which);
      sum.word[i + 1] ^= pick_bytes(low, high, which >> 16);
    }
    factor = times_x<Binary8>(fourfold);
  });
}

constexpr Strip deinterleaved(const Strip& sum) {
  Strip out;
  for (std::size_t i = 0; i < Strip::kWords; i += 2) {
    out.word[i] = pick_bytes(sum.word[i], sum.word[i + 1], 0x6420);
    out.word[i + 1] = pick_bytes(sum.word[i], sum.word[i + 1], 0x7531);
  }
  return out;
}

// An integer product copies the factor to each half of a word whose bit is set.
constexpr void add_wide_products(Strip& sum, const Strip& symbols, std::uint32_t factor) {
  for (unsigned bit = 0; bit < Binary16::kBits; ++bit, factor = times_x<Binary16>(factor))
    for (std::size_t i = 0; i < Strip::kWords; ++i) sum.word[i] ^= (symbols.word[i] >> bit & 0x00010001U) * factor;
}

}  // namespace code_detail

// An item is a strip of one row of the output: rows are outermost. Any length works, but a device moves single bytes
// unless the blocks are padded().
struct CodeKernel {
  using Strip = code_detail::Strip;

  CodeField field = CodeField::kBinary8;
  std::size_t columns = 0;
  std::size_t length = 0;
  const std::uint16_t* coefficients = nullptr;
  const std::uint8_t* input = nullptr;
  std::uint8_t* output = nullptr;

  static constexpr std::size_t items(std::size_t rows, std::size_t length) {
    return rows * ((length + sizeof(Strip) - 1) / sizeof(Strip));
  }
  static constexpr std::size_t padded(std::size_t length) { return items(1, length) * sizeof(Strip); }

  constexpr void operator()(std::size_t item) const {
    const std::size_t strips = items(1, length);
    const std::size_t row = item / strips;
    const std::size_t at = sizeof(Strip) * (item - row * strips);
    const bool is_wide = field == CodeField::kBinary16;
    Strip sum;
    for (std::size_t c = 0; c < columns; ++c) {
      const Strip strip = read(input + c * length, at);
      if (is_wide)
        add_wide_products(sum, strip, coefficients[row * columns + c]);
      else
        add_byte_products(sum, strip, coefficients[row * columns + c]);
    }
    if (!is_wide) sum = deinterleaved(sum);
    write(output + row * length, at, sum);
  }

 private:
#ifdef __CUDA_ARCH__
  constexpr bool is_aligned() const {
    const auto addresses = reinterpret_cast<std::uintptr_t>(input) | reinterpret_cast<std::uintptr_t>(output);
    return (addresses | length) % sizeof(Strip) == 0;
  }
#endif
  constexpr Strip read(const std::uint8_t* block, std::size_t at) const {
#ifdef __CUDA_ARCH__
    if (is_aligned()) return *reinterpret_cast<const Strip*>(block + at);
#endif
    Strip strip;
    for (std::size_t i = bytes_from(at); i-- > 0;) {  // by shifts, since registers have no index
      for (std::size_t w = Strip::kWords - 1; w > 0; --w) strip.word[w] = strip.word[w] << 8 | strip.word[w - 1] >> 24;
      strip.word[0] = strip.word[0] << 8 | block[at + i];
    }
    return strip;
  }
  constexpr void write(std::uint8_t* block, std::size_t at, Strip strip) const {
#ifdef __CUDA_ARCH__
    if (is_aligned()) {
      *reinterpret_cast<Strip*>(block + at) = strip;
      return;
    }
#endif
    for (std::size_t i = 0; i < bytes_from(at); ++i) {
      block[at + i] = static_cast<std::uint8_t>(strip.word[0]);
      for (std::size_t w = 0; w + 1 < Strip::kWords; ++w) strip.word[w] = strip.word[w] >> 8 | strip.word[w + 1] << 24;
      strip.word[Strip::kWords - 1] >>= 8;
    }
  }
  constexpr std::size_t bytes_from(std::size_t at) const {
    return length - at < sizeof(Strip) ? length - at : sizeof(Strip);
  }
};

}  // namespace parley::gpu::cuda
