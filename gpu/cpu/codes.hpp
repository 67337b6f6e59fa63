// Matrix times blocks over GF(2^8) and GF(2^16), by lookups of half bytes, so not constant-time.
#pragma once

#include <array>
#include <vector>

#include "gpu/arith/binary_field.hpp"
#include "gpu/cpu/kernels.hpp"

namespace parley::gpu::cpu {

// The products of a factor with the values 0 to Size - 1, each shifted by so many bits. One of a value is the sum of
// those of its bits: short blocks cost little but their tables.
template <class Field, std::size_t Size>
std::array<typename Field::Symbol, Size> products_of(std::uint16_t factor, unsigned shift) {
  using Symbol = typename Field::Symbol;
  std::array<Symbol, Size> products{};
  for (std::size_t value = 1; value < Size; ++value) {
    const std::size_t rest = value & (value - 1);  // without its lowest bit
    products[value] = rest == 0 ? multiply<Field>(static_cast<Symbol>(value << shift), static_cast<Symbol>(factor))
                                : static_cast<Symbol>(products[rest] ^ products[value ^ rest]);
  }
  return products;
}

// For a factor c: c times every value of each half byte of a symbol, the bytes of the products apart. A symbol of B
// bytes has 2 B half bytes and B product bytes: table (half, byte) is at 16 (half * B + byte).
template <class Field>
std::vector<std::uint8_t> half_byte_tables(std::span<const std::uint16_t> factors) {
  constexpr std::size_t bytes = sizeof(typename Field::Symbol);
  std::vector<std::uint8_t> tables;
  tables.reserve(factors.size() * 32 * bytes * bytes);
  for (const std::uint16_t factor : factors) {
    for (unsigned half = 0; half < 2 * bytes; ++half) {
      const auto products = products_of<Field, 16>(factor, 4 * half);
      for (std::size_t byte = 0; byte < bytes; ++byte)
        for (const auto product : products) tables.push_back(static_cast<std::uint8_t>(product >> (8 * byte)));
    }
  }
  return tables;
}

// The bytes [first, last) of all output blocks.
void code_portable(const CodeBatch& batch, std::size_t first, std::size_t last);
// Over GF(2^16) with AVX2, whole groups of 64 bytes; returns where it stopped. `tables` are those of the coefficients.
std::size_t code_avx2(const CodeBatch& batch, std::span<const std::uint8_t> tables, std::size_t first,
                      std::size_t last);

}  // namespace parley::gpu::cpu
