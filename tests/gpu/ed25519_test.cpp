// What valid means: published cases under both rules, on every way of verifying that the CPU has; against libsodium and
// against a second implementation over big integers.
#include <gtest/gtest.h>
#include <sodium.h>

#include "gpu/backend.hpp"
#include "gpu/cpu/kernels.hpp"
#include "gpu/cpu/point_sums.hpp"
#include "gpu/ed25519/key_registry.hpp"
#include "tests/gpu/oracle.hpp"
#include "tests/gpu/samples.hpp"
#include "tests/gpu/signature_vectors.hpp"

namespace parley::gpu {
namespace {

using vectors::Case;
using vectors::Columns;
using vectors::read_cases;

Bytes64 digest_of(const Bytes32& key, const Bytes64& signature, std::span<const std::uint8_t> message) {
  std::vector<std::uint8_t> all(signature.begin(), signature.begin() + 32);
  all.insert(all.end(), key.begin(), key.end());
  all.insert(all.end(), message.begin(), message.end());
  return sha512(Message{all.data(), all.size()});
}
bool libsodium(const Case& each) {
  return crypto_sign_verify_detached(each.signature.data(), each.message.data(), each.message.size(),
                                     each.key.data()) == 0;
}
template <class F>
bool alone(const Case& each, Rule rule, const std::vector<AffineCached<F>>& base) {
  const Message message{each.message.data(), each.message.size()};
  return verify(rule, each.key, each.signature, message, base.data());
}

class Ed25519 : public testing::Test {
 protected:
  // Every way agrees on the expected verdicts: one thread's code in both representations, batches, the big integers.
  void check(const std::vector<Case>& cases) {
    Columns columns;
    for (const Case& each : cases) columns.add(each.key, each.signature, each.message);
    const auto zip215 = columns.verdicts(*cpu_, Rule::kZip215);
    const auto sodium = columns.verdicts(*cpu_, Rule::kLibsodium);
    for (std::size_t i = 0; i < cases.size(); ++i) {
      const Case& each = cases[i];
      EXPECT_EQ(zip215[i], each.zip215) << each.name;
      EXPECT_EQ(sodium[i], each.libsodium) << each.name;
      EXPECT_EQ(alone(each, Rule::kZip215, base51_), each.zip215) << each.name;
      EXPECT_EQ(alone(each, Rule::kLibsodium, base51_), each.libsodium) << each.name;
      EXPECT_EQ(alone(each, Rule::kZip215, base32_), each.zip215) << each.name;
      EXPECT_EQ(alone(each, Rule::kLibsodium, base32_), each.libsodium) << each.name;
      const Bytes64 digest = digest_of(each.key, each.signature, each.message);
      EXPECT_EQ(oracle::verify_zip215(each.key, each.signature, digest), each.zip215) << each.name;
    }
  }

  std::unique_ptr<Backend> cpu_ = make_cpu_backend(2);
  std::vector<AffineCached<Field51>> base51_ = base_table<Field51>();
  std::vector<AffineCached<Field32>> base32_ = base_table<Field32>();
};

// The rule kLibsodium is that of 1.0.18; a library with another rule must be noticed, not trusted.
TEST_F(Ed25519, TheInstalledLibsodiumIsCofactorless) {
  const std::vector<Case> cases = read_cases("ed25519_speccheck.txt");
  ASSERT_EQ(cases.size(), 12U);
  for (const Case& each : cases) EXPECT_EQ(libsodium(each), each.libsodium) << each.name;
}

TEST_F(Ed25519, TheTwelveEdgeCases) {
  check(read_cases("ed25519_speccheck.txt"));
}

TEST_F(Ed25519, Wycheproof) {
  const std::vector<Case> cases = read_cases("ed25519_wycheproof.txt");
  EXPECT_GT(cases.size(), 100U);
  check(cases);
}

// RFC 8032, section 7.1.
TEST_F(Ed25519, PublishedSignatures) {
  check(read_cases("ed25519_rfc8032.txt"));
}

TEST_F(Ed25519, TheGridOfSmallOrder) {
  const std::vector<Case> cases = vectors::small_order_grid();
  ASSERT_EQ(cases.size(), 14U * 14U);
  for (const Case& each : cases) {
    EXPECT_NE(check_key(each.key), KeyError::kNone);
    EXPECT_FALSE(libsodium(each));
  }
  check(cases);
}

// Signatures of all sorts, good, damaged, and with a torsion component in key or R.
class Generator {
 public:
  explicit Generator(Samples& samples) : samples_(samples) {
    const auto eight =
        decode_point<Field51>(array_from_hex<32>("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"));
    Point<Field51> p;
    for (Point<Field51>& each : torsion_) each = p, p = p + eight.point;
  }

  Case next() {
    Case each;
    each.message = samples_.bytes(samples_.below(150));
    const bool twisted = samples_.below(2) == 0;
    const Scalar a = scalar_from_wide(samples_.bytes<64>());
    const Scalar r = scalar_from_wide(samples_.bytes<64>());
    each.key = encode_point(multiplied(a) + torsion_[twisted ? samples_.below(8) : 0]);
    put(each.signature, 0, encode_point(multiplied(r) + torsion_[twisted ? samples_.below(8) : 0]));
    const Scalar k = scalar_from_wide(digest_of(each.key, each.signature, each.message));
    put(each.signature, 32, encode_scalar(r + k * a));
    if (samples_.below(4) == 0) damage(each);
    return each;
  }

 private:
  Point<Field51> multiplied(const Scalar& scalar) const {
    Point<Field51> sum;
    for (std::size_t window = 0; window < kBaseWindows; ++window)
      sum = add_digit(sum, base_.data() + window * kBaseRow, signed_digit(scalar, window, 8));
    return sum;
  }
  static void put(Bytes64& signature, std::size_t at, const Bytes32& half) {
    std::copy(half.begin(), half.end(), signature.begin() + static_cast<std::ptrdiff_t>(at));
  }
  void damage(Case& each) {
    const auto bit = static_cast<std::uint8_t>(1U << samples_.below(8));
    switch (samples_.below(3)) {
      case 0:
        each.key[samples_.below(32)] ^= bit;
        break;
      case 1:
        each.signature[samples_.below(64)] ^= bit;
        break;
      default:
        each.message.push_back(bit);
        break;
    }
  }

  Samples& samples_;
  std::array<Point<Field51>, 8> torsion_{};
  std::vector<AffineCached<Field51>> base_ = base_table<Field51>();
};

TEST_F(Ed25519, AgreesWithLibsodiumWhichZip215Includes) {
  Samples samples(4'000);
  Generator generator(samples);
  std::vector<Case> cases;
  Columns columns;
  for (std::uint64_t i = 0; i < samples.count(); ++i) {
    cases.push_back(generator.next());
    columns.add(cases.back().key, cases.back().signature, cases.back().message);
  }
  const auto zip215 = columns.verdicts(*cpu_, Rule::kZip215);
  const auto sodium = columns.verdicts(*cpu_, Rule::kLibsodium);
  std::size_t accepted = 0;
  std::size_t only_zip215 = 0;
  for (std::size_t i = 0; i < cases.size(); ++i) {
    const bool by_libsodium = libsodium(cases[i]);
    ASSERT_EQ(sodium[i], by_libsodium);
    if (by_libsodium) {
      ASSERT_EQ(zip215[i], 1);
    }
    ASSERT_EQ(alone(cases[i], Rule::kZip215, base51_), zip215[i] == 1);
    accepted += by_libsodium ? 1U : 0U;
    only_zip215 += zip215[i] == 1 && !by_libsodium ? 1U : 0U;
  }
  EXPECT_GT(accepted, samples.count() / 4);
  EXPECT_GT(only_zip215, samples.count() / 10);
}

TEST_F(Ed25519, AgreesWithBigIntegers) {
  Samples samples(150);
  Generator generator(samples);
  for (std::uint64_t i = 0; i < samples.count(); ++i) {
    const Case each = generator.next();
    const Bytes64 digest = digest_of(each.key, each.signature, each.message);
    ASSERT_EQ(alone(each, Rule::kZip215, base32_), oracle::verify_zip215(each.key, each.signature, digest));
  }
}

// A few bad ones in a large batch are found, wherever they are.
TEST_F(Ed25519, RegisteredKeysGiveTheSameVerdicts) {
  Samples samples(1'500);
  Generator generator(samples);
  KeyRegistry registry;
  Columns columns;
  std::vector<std::uint32_t> indices;
  for (std::uint64_t i = 0; i < samples.count(); ++i) {
    const Case each = generator.next();
    const KeyRegistry::Added added =
        registry.size() < 20 ? registry.add(each.key) : KeyRegistry::Added{0, KeyError::kNone};
    if (added.error != KeyError::kNone) continue;
    const auto index = registry.size() < 20 ? added.index : static_cast<std::uint32_t>(samples.below(20));
    columns.add(registry.key(index), each.signature, each.message);
    indices.push_back(index);
  }
  for (const Rule rule : {Rule::kZip215, Rule::kLibsodium}) {
    std::vector<std::uint8_t> verdicts(indices.size(), 7);
    const MessageBatch messages{columns.bytes, columns.ends};
    ASSERT_TRUE(
        compute(*cpu_, RegisteredVerifyBatch{rule, &registry, indices, columns.signatures, messages, verdicts}));
    EXPECT_EQ(verdicts, columns.verdicts(*cpu_, rule)) << to_string(rule);
    EXPECT_GT(std::count(verdicts.begin(), verdicts.end(), 1), 0);
  }
}

// Sizes on both sides of where combining begins and where a group ends.
TEST_F(Ed25519, UnknownKeysGiveThePublishedVerdictsInBatchesOfAnySize) {
  const std::vector<Case> cases = vectors::all_cases();
  Columns all;
  for (const Case& each : cases) all.add(each.key, each.signature, each.message);
  for (const cpu::Context& context : std::array{cpu::Context({}), cpu::Context(cpu::detect_features())})
    for (const Rule rule : {Rule::kZip215, Rule::kLibsodium})
      for (const std::size_t size : {1U, 2U, 3U, 7U, 8U, 32U, 33U, 127U, 128U, 257U}) {
        std::vector<std::uint8_t> verdicts(cases.size(), 7);
        const VerifyBatch batch{rule, all.keys, all.signatures, {all.bytes, all.ends}, verdicts};
        for (std::size_t at = 0; at < cases.size(); at += size)
          cpu::run(context, batch, at, std::min(at + size, cases.size()));
        for (std::size_t i = 0; i < cases.size(); ++i)
          ASSERT_EQ(verdicts[i], rule == Rule::kZip215 ? cases[i].zip215 : cases[i].libsodium) << cases[i].name;
      }
}

TEST_F(Ed25519, TwoErrorsDoNotCancelInACombination) {
  const Case valid = read_cases("ed25519_rfc8032.txt").at(0);
  for (std::size_t place = 0; place < 33; ++place) {
    Columns columns;
    std::vector<std::uint8_t> right(34, 1);
    for (std::size_t i = 0; i < right.size(); ++i) columns.add(valid.key, valid.signature, valid.message);
    ++columns.signatures[place][32];
    --columns.signatures[place + 1][32];
    right[place] = right[place + 1] = 0;
    ASSERT_EQ(columns.verdicts(*cpu_, Rule::kZip215), right);
  }
}

// Batches of each small size leave each number of lanes empty.
TEST_F(Ed25519, RegisteredKeysAgreeWithLibsodiumWithAndWithoutVectors) {
  Samples samples(500);
  Generator generator(samples);
  std::vector<Case> cases = read_cases("ed25519_wycheproof.txt");
  std::ranges::copy(read_cases("ed25519_speccheck.txt"), std::back_inserter(cases));
  for (std::uint64_t i = 0; i < samples.count(); ++i) cases.push_back(generator.next());
  std::erase_if(cases, [](const Case& each) { return check_key(each.key) != KeyError::kNone; });
  const std::array contexts{cpu::Context({}), cpu::Context(cpu::detect_features())};
  for (std::size_t first = 0, size = 1; first < cases.size(); first += size, size = size % 13 + 1) {
    KeyRegistry registry;
    Columns columns;
    std::vector<std::uint32_t> indices;
    std::vector<std::uint8_t> by_libsodium;
    for (const Case& each : std::span(cases).subspan(first, std::min(size, cases.size() - first))) {
      indices.push_back(registry.add(each.key).index);
      columns.add(each.key, each.signature, each.message);
      by_libsodium.push_back(libsodium(each) ? 1 : 0);
    }
    for (const cpu::Context& context : contexts)
      for (const Rule rule : {Rule::kZip215, Rule::kLibsodium}) {
        std::vector<std::uint8_t> verdicts(indices.size(), 7);
        const MessageBatch messages{columns.bytes, columns.ends};
        const RegisteredVerifyBatch batch{rule, &registry, indices, columns.signatures, messages, verdicts};
        cpu::run(context, batch, 0, indices.size());
        ASSERT_EQ(verdicts, rule == Rule::kLibsodium ? by_libsodium : columns.verdicts(*cpu_, rule)) << first;
      }
  }
}

#if defined(__x86_64__)
// The formulas agree off the curve too, so the entries can have the largest limbs that a table may hold.
TEST(PointSums, TheLargestLimbsDoNotOverflow) {
  if (!cpu::detect_features().avx2) GTEST_SKIP() << "needs AVX2";
  Field51 full;
  full.limb.fill((std::uint64_t{1} << 51) - 1);
  Field51 over;
  over.limb.fill((std::uint64_t{1} << 51) + (1U << 15));
  const AffineCached<Field51> a{full + full, full - Field51::zero(), full};
  const AffineCached<Field51> b{over + over, over - Field51::zero(), over};
  const std::vector terms(2000, cpu::LaneTerms{{&a, &a, &b, &b}, {false, true, false, true}});
  std::array<Point<Field51>, cpu::kSumLanes> sums{};
  cpu::sum_points_avx2(terms.data(), terms.size(), sums.data());
  for (std::size_t lane = 0; lane < sums.size(); ++lane) {
    Point<Field51> sum;
    for (const cpu::LaneTerms& term : terms) sum = to_point(add_signed(sum, *term.entry[lane], term.minus[lane]));
    EXPECT_FALSE(is_zero(sum.t));
    EXPECT_TRUE(equal(sum.t, sums[lane].t) && equal(sum.z, sums[lane].z)) << lane;
  }
}
#endif

TEST(KeyRegistry, RefusesKeysThatAreNobodys) {
  KeyRegistry registry;
  Bytes32 key{};
  Bytes64 secret{};
  const Bytes32 seed{1};
  crypto_sign_seed_keypair(key.data(), secret.data(), seed.data());
  EXPECT_EQ(registry.add(key).error, KeyError::kNone);
  EXPECT_EQ(registry.add(key).index, 0U);
  EXPECT_EQ(registry.size(), 1U);
  Bytes32 none{};
  none[0] = 2;  // x^2 is not a square there
  EXPECT_EQ(check_key(none), KeyError::kNotAPoint);
  Bytes32 identity{1};
  EXPECT_EQ(check_key(identity), KeyError::kSmallOrder);
  identity[31] = 0x80;
  EXPECT_EQ(check_key(identity), KeyError::kNotCanonical);
}

}  // namespace
}  // namespace parley::gpu
