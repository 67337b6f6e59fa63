// Which values an enumeration has, and what happens to a message with another one.
#include <gtest/gtest.h>

#include "protocols/core/decodable.hpp"
#include "protocols/core/enumerate.hpp"
#include "protocols/core/print.hpp"

namespace parley {
namespace {

enum class Small : std::int8_t { kLeast = -128, kMinus = -1, kMost = 127 };
enum class Rights : std::uint64_t { kRead = 1, kWrite = 2, kAdmin = 1ULL << 63U };
constexpr auto enumerators_of(Rights) {
  return std::array{Rights::kAdmin, Rights::kRead, Rights::kWrite, Rights{3}};
}
enum class Unlisted : std::uint16_t { kNone, kGone = 410 };

struct Nest {
  std::vector<Nest> inner;
};

template <class E>
std::string all_texts() {
  std::string texts;
  for (const Bytes& bytes : reflect::enumerate_encodings(reflect::Description<E>::kType, {})) {
    E value{};
    reflect::assign_bytes(reflect::ref(value), bytes);
    EXPECT_EQ(decode<E>(encode(value)).value, value);
    check_decodable(value);
    texts += to_text(value) + " ";
  }
  return texts + (reflect::Description<E>::kType.may_lack_values ? "..." : "");
}

TEST(Enumerators, AreScannedOrListed) {
  EXPECT_EQ(all_texts<Small>(), "Most Least Minus ");
  EXPECT_EQ(all_texts<Rights>(), "Read Write 3 Admin ");
  EXPECT_EQ(all_texts<Unlisted>(), "None ...");
}

TEST(Enumerators, ATypeWithoutAnyIsANumber) {
  EXPECT_EQ(decode<std::byte>(encode(std::byte{200})).value, std::byte{200});
  EXPECT_FALSE(decode<std::byte>(encode(256U)).value);
  EXPECT_EQ(to_text(std::byte{200}), "200");
}

TEST(Decodable, ASenderFailsWhereTheReceiverWouldRefuse) {
  using Table = std::map<std::string, std::optional<Small>>;
  const Table table{{"", Small{-2}}};
  EXPECT_FALSE(decode<Table>(encode(table)).value);
  EXPECT_DEATH(check_decodable(table), "-2 is no known enumerator of Small");
  Nest nest;
  for (; decode<Nest>(encode(nest)).value; nest = Nest{std::vector(1, nest)}) check_decodable(nest);
  EXPECT_DEATH(check_decodable(nest), "nest too deeply");
}

}  // namespace
}  // namespace parley
