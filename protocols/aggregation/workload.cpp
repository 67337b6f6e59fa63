#include "protocols/aggregation/workload.hpp"

#include "protocols/core/random.hpp"

namespace parley::aggregation {

namespace {

constexpr std::uint64_t kPoint = 0x0b5297a4d1c38f7e;  // any below the modulus would do; vectors are not chosen by liars

__extension__ using Unreduced = unsigned __int128;

constexpr std::uint64_t residue_of(Unreduced value) {
  value = (value & crypto::kModulus) + (value >> 61);
  const auto folded = static_cast<std::uint64_t>((value & crypto::kModulus) + (value >> 61));
  return folded < crypto::kModulus ? folded : folded - crypto::kModulus;
}

// So many products of canonical elements, and one more, add up within 128 bits.
constexpr std::size_t kTermsAtOnce = 32;
constexpr auto kPowersOfPoint = [] {
  std::array<std::uint64_t, kTermsAtOnce + 1> powers{1};
  for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = residue_of(Unreduced{powers[i - 1]} * kPoint);
  return powers;
}();

crypto::Elements numbers_of(const Workload& workload, ProcessId user, std::uint64_t round) {
  Rng rng = Rng::stream(workload.edition ^ (round << 32), user.value);
  crypto::Elements numbers(workload.length);
  for (std::uint64_t& number : numbers) number = rng.below(1'000'000);
  return numbers;
}

}  // namespace

crypto::Elements input_of(const Workload& workload, ProcessId user, std::uint64_t round, const LastSum& last) {
  if (!workload.regression) return numbers_of(workload, user, round);
  const Model start = last.members == 0 ? Model(workload.length, 0) : mean_of(last.sum, last.members);
  return to_elements(train({workload.length, workload.edition}, user, round, start));
}

std::uint64_t fingerprint(const crypto::Elements& elements) {
  std::uint64_t value = 0;
  std::size_t left = elements.size();
  for (; left % kTermsAtOnce != 0; --left) value = crypto::multiply_add(value, kPoint, elements[left - 1]);
  // Horner's rule by blocks, whose products do not wait for each other.
  for (; left > 0; left -= kTermsAtOnce) {
    Unreduced sum = 0;
#pragma GCC unroll 32
    for (std::size_t i = 0; i < kTermsAtOnce; ++i)
      sum += Unreduced{elements[left - kTermsAtOnce + i]} * kPowersOfPoint[i];
    value = residue_of(sum + Unreduced{value} * kPowersOfPoint.back());
  }
  return value;
}

}  // namespace parley::aggregation
