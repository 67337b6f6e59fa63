// Interpreting a type's description gives the same results as the compile-time field walk.
#include <deque>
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

template <class List>
void expect_each_element_to_count(const List& list) {
  EXPECT_TRUE(described_as_walked(list));
  for (std::size_t index = 0; index < list.size(); ++index) {
    List other = list;
    EXPECT_TRUE(reflect::equal_values(reflect::const_ref(list), reflect::const_ref(other)));
    other[index] = {};
    EXPECT_FALSE(reflect::equal_values(reflect::const_ref(list), reflect::const_ref(other))) << index;
  }
  EXPECT_FALSE(reflect::equal_values(reflect::const_ref(List{}), reflect::const_ref(list)));
}

TEST(Description, ScalarsSideBySideAreReadAsIfOneByOne) {
  expect_each_element_to_count(std::array<std::uint8_t, 3>{1, 128, 255});
  expect_each_element_to_count(std::array<std::int8_t, 2>{1, -1});
  expect_each_element_to_count(std::array<std::byte, 2>{std::byte{1}, std::byte{200}});
  expect_each_element_to_count(std::vector<std::uint64_t>{1, std::uint64_t{1} << 63});
  expect_each_element_to_count(std::deque<std::uint64_t>(200, 1));  // in several blocks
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
