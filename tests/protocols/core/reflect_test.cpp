// Interpreting a type's description gives the same results as the compile-time field walk.
#include <gtest/gtest.h>

#include "protocols/core/enumerate.hpp"
#include "protocols/core/equal.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/reflect/read.hpp"
#include "tests/protocols/core/samples.hpp"

namespace parley {
namespace {

template <class T>
bool described_as_walked(const T& value) {
  Bytes walked;
  encode_part(value, walked);
  hash_detail::Hasher<false> hasher;
  reflect::read(hasher, reflect::const_ref(value));
  return reflect::bytes_of(reflect::const_ref(value)) == walked && hasher.low() == hash64(value);
}

TEST(Description, EncodesHashesAndComparesAsTheWalkDoes) {
  const auto samples = rc::gen::arbitrary<samples::Everything>();
  samples::Everything before;
  for (int seed = 0; seed < 200; ++seed) {
    const samples::Everything value = samples(rc::Random(static_cast<std::uint64_t>(seed)), seed % 20).value();
    EXPECT_TRUE(described_as_walked(value));
    EXPECT_EQ(reflect::equal_values(reflect::const_ref(value), reflect::const_ref(before)), equal(value, before));
    before = value;
    EXPECT_TRUE(reflect::equal_values(reflect::const_ref(value), reflect::const_ref(before)));
  }
}

TEST(Description, ATableOfBytesIsABlob) {
  const PerProcess<std::uint8_t> table(3, 200);
  EXPECT_TRUE(described_as_walked(table));
  EXPECT_EQ(to_text(table), "c8c8c8");
  EXPECT_TRUE(decode<PerProcess<std::uint8_t>>(encode(table)).value == table);
}

TEST(Description, ATypeThatContainsItselfIsTooLargeToEnumerate) {
  EXPECT_THROW(enumerate<samples::Tree>({}), NotApplicable);
}

}  // namespace
}  // namespace parley
