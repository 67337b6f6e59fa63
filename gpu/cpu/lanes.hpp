// N integers side by side in one vector register, with the operators that the arithmetic headers ask of a word. Only
// for sources that are compiled for one instruction set: see gpu/CMakeLists.txt.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <utility>

namespace parley::gpu::cpu {

template <class Integer, std::size_t N>
struct Lanes {
  using Vector [[gnu::vector_size(sizeof(Integer) * N)]] = Integer;
  static constexpr std::size_t kLanes = N;
  Vector v{};

  // Without regard to alignment.
  static Lanes load(const void* from) {
    Lanes lanes;
    std::memcpy(&lanes.v, from, sizeof(Vector));
    return lanes;
  }
  void store(void* to) const { std::memcpy(to, &v, sizeof(Vector)); }

  friend constexpr Lanes operator+(Lanes a, Lanes b) { return {a.v + b.v}; }
  friend constexpr Lanes operator-(Lanes a, Lanes b) { return {a.v - b.v}; }
  friend constexpr Lanes operator^(Lanes a, Lanes b) { return {a.v ^ b.v}; }
  friend constexpr Lanes operator&(Lanes a, Lanes b) { return {a.v & b.v}; }
  friend constexpr Lanes operator|(Lanes a, Lanes b) { return {a.v | b.v}; }
  friend constexpr Lanes operator+(Lanes a, Integer b) { return {a.v + b}; }
  friend constexpr Lanes operator-(Lanes a, Integer b) { return {a.v - b}; }
  friend constexpr Lanes operator&(Lanes a, Integer b) { return {a.v & b}; }
  friend constexpr Lanes operator>>(Lanes a, int by) { return {a.v >> by}; }
  friend constexpr Lanes operator<<(Lanes a, int by) { return {a.v << by}; }
  constexpr Lanes& operator+=(Lanes b) { return *this = *this + b; }
  constexpr Lanes& operator^=(Lanes b) { return *this = *this ^ b; }
  constexpr Lanes& operator^=(Integer b) { return *this = {v ^ b}; }
};

namespace lanes_detail {

template <class Integer, std::size_t N, std::size_t... Byte>
Lanes<Integer, N> swap_bytes(Lanes<Integer, N> word, std::index_sequence<Byte...>) {
  const auto bytes = Lanes<std::uint8_t, sizeof...(Byte)>::load(&word);
  const auto swapped = __builtin_shufflevector(bytes.v, bytes.v, (Byte ^ (sizeof(Integer) - 1))...);
  return Lanes<Integer, N>::load(&swapped);
}

// The odd runs of `Run` lanes of `a` change places with the even ones of `b`.
template <std::size_t Run, class Word, std::size_t... Lane>
void swap_runs(Word& a, Word& b, std::index_sequence<Lane...>) {
  constexpr std::size_t kOfB = sizeof...(Lane);
  const Word even{__builtin_shufflevector(a.v, b.v, ((Lane & Run) != 0 ? kOfB + Lane - Run : Lane)...)};
  b.v = __builtin_shufflevector(a.v, b.v, ((Lane & Run) != 0 ? kOfB + Lane : Lane + Run)...);
  a = even;
}

}  // namespace lanes_detail

// The other byte order in every lane.
template <class Word>
Word with_bytes_swapped(Word word) {
  return lanes_detail::swap_bytes(word, std::make_index_sequence<sizeof(Word)>{});
}

// Of as many rows as there are lanes: lane j of row i becomes lane i of row j.
template <std::size_t Run = 1, class Word>
void transpose(Word* rows) {
  for (std::size_t row = 0; row < Word::kLanes; ++row)
    if ((row & Run) == 0)
      lanes_detail::swap_runs<Run>(rows[row], rows[row + Run], std::make_index_sequence<Word::kLanes>{});
  if constexpr (2 * Run < Word::kLanes) transpose<2 * Run>(rows);
}

// Each of the values in all lanes.
template <std::size_t N, class Integer, std::size_t Size>
std::array<Lanes<Integer, N>, Size> spread(const std::array<Integer, Size>& values) {
  std::array<Lanes<Integer, N>, Size> words;
  for (std::size_t i = 0; i < Size; ++i) words[i] = Lanes<Integer, N>{} + values[i];
  return words;
}

// One lane of the first `Count` words.
template <std::size_t Count, class Integer, std::size_t N, std::size_t Size>
void store_lane(const std::array<Lanes<Integer, N>, Size>& words, std::size_t lane, std::uint8_t* to) {
  for (std::size_t i = 0; i < Count; ++i) {
    const Integer value = words[i].v[lane];
    std::memcpy(to + i * sizeof(Integer), &value, sizeof(Integer));
  }
}

}  // namespace parley::gpu::cpu
