// Fused masked sums against keystream from libsodium, element by element.
#include <gtest/gtest.h>
#include <sodium.h>

#include "gpu/arith/modular.hpp"
#include "gpu/cpu/kernels.hpp"
#include "tests/gpu/contexts.hpp"
#include "tests/gpu/samples.hpp"

namespace parley::gpu {
namespace {

std::vector<std::uint64_t> keystream(const Mask& mask, std::size_t elements) {
  std::vector<std::uint64_t> out(elements);
  crypto_stream_chacha20(reinterpret_cast<unsigned char*>(out.data()), 8 * elements,
                         reinterpret_cast<const unsigned char*>(&mask.nonce), mask.key.data());
  return out;
}

// In two parts, of which the first ends between groups of eight blocks.
template <class G>
void check_masks(Group group, const cpu::Context& context, const std::vector<Mask>& masks,
                 std::vector<std::uint64_t> start) {
  std::vector<std::uint64_t> sum(start.size());
  const std::size_t middle = start.size() / 2 / 64 * 64;
  cpu::run(context, MaskBatch{group, masks, start, sum}, 0, middle);
  cpu::run(context, MaskBatch{group, masks, start, sum}, middle, start.size());
  for (const Mask& mask : masks) {
    const std::vector<std::uint64_t> words = keystream(mask, start.size());
    for (std::size_t i = 0; i < start.size(); ++i) {
      const std::uint64_t element = G::from_word(words[i]);
      start[i] = mask.subtract ? G::subtract(start[i], element) : G::add(start[i], element);
    }
  }
  ASSERT_EQ(sum, start) << G::name;
}

template <class G>
std::vector<std::uint64_t> draw_elements(Samples& samples, std::size_t count) {
  std::vector<std::uint64_t> elements(count);
  for (std::uint64_t& element : elements) element = G::from_word(samples.word());
  return elements;
}
Mask draw_mask(Samples& samples) {
  return {samples.bytes<32>(), samples.word(), samples.below(2) == 1};
}

template <class G>
void check_group(Group group, const cpu::Context& context, std::size_t elements) {
  Samples samples(1);
  std::vector<Mask> masks;
  for (int i = 0; i < 9; ++i) masks.push_back(draw_mask(samples));
  check_masks<G>(group, context, masks, draw_elements<G>(samples, elements));
}

TEST(Masks, AreKeystreamAddedInTheGroup) {
  for (const cpu::Context& context : contexts()) {
    for (const std::size_t elements : {1UL, 7UL, 47UL, 48UL, 49UL, 64UL, 65UL, 1000UL, 112'000UL}) {
      check_group<Modulo64>(Group::kModulo64, context, elements);
      check_group<Modulo61>(Group::kModulo61, context, elements);
      check_group<Modulo32>(Group::kModulo32, context, elements);
    }
  }
}

// Groups of 16 blocks, of 8, or both, which are AVX-512's and AVX2's where there are these, and up to two blocks more.
TEST(Masks, AMillionAgreeWithLibsodium) {
  Samples samples;
  const cpu::Context context(cpu::detect_features());
  const auto check = [&]<class G>(Group group, G) {
    const std::vector<Mask> masks{draw_mask(samples)};
    check_masks<G>(group, context, masks, draw_elements<G>(samples, 64 + 64 * samples.below(3) + samples.below(17)));
  };
  for (std::uint64_t i = 0; i < samples.count() && !HasFatalFailure(); ++i) {
    switch (i % 3) {
      case 0:
        check(Group::kModulo64, Modulo64{});
        break;
      case 1:
        check(Group::kModulo61, Modulo61{});
        break;
      default:
        check(Group::kModulo32, Modulo32{});
    }
  }
}

// What secure aggregation rests on: each mask once added and once taken away.
TEST(Masks, CancelInPairs) {
  Samples samples(1);
  std::vector<Mask> masks;
  for (std::uint64_t i = 0; i < 10; ++i) {
    masks.push_back({samples.bytes<32>(), i, false});
    masks.push_back({masks.back().key, i, true});
  }
  std::vector<std::uint64_t> start(777);
  for (std::uint64_t& element : start) element = Modulo61::from_word(samples.word());
  std::vector<std::uint64_t> sum(start.size());
  cpu::run(cpu::Context(cpu::detect_features()), MaskBatch{Group::kModulo61, masks, start, sum}, 0, start.size());
  EXPECT_EQ(sum, start);
}

}  // namespace
}  // namespace parley::gpu
