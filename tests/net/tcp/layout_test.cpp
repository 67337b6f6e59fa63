// Stored C++ values under changed types. tests/parley/protobuf_test.cpp has the same for Protobuf.
#include "net/tcp/layout.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "net/tcp/stored_types.hpp"
#include "protocols/core/digest_of.hpp"
#include "protocols/core/equal.hpp"
#include "tests/net/tcp/stored_as.hpp"

namespace parley::tcp {
namespace {

namespace before {
enum class Role : std::uint8_t { kFollower, kLeader, kRetired };
struct Account {
  std::uint64_t balance = 0;
  std::uint64_t limit = 0;
};
struct Closed {};
struct Bank {
  std::map<std::string, std::variant<Account, Closed>> accounts;
  Role role = Role::kFollower;
  ProcessSet peers;
  Added<Account> reserve;
  std::int32_t offset = 0;
  std::array<std::uint8_t, 2> tag{};
  std::vector<Bank> branches;
};
}  // namespace before

namespace after {
enum class Role : std::uint8_t { kLeader, kCandidate, kFollower };
struct Account {
  std::uint64_t limit = 0;
  Added<std::string> owner;
  std::uint64_t balance = 0;
};
struct Frozen {};
struct Bank {
  std::vector<Bank> branches;
  std::array<std::uint8_t, 2> tag{};
  Added<Account> reserve;
  std::int64_t offset = 0;
  ProcessSet peers;
  Role role = Role::kFollower;
  std::map<std::string, std::variant<Frozen, before::Closed, Account>> accounts;
};
}  // namespace after

RC_GTEST_PROP(Layout, MovedFieldsAlternativesAndEnumeratorsKeepTheirValues,
              (const std::map<std::string, std::pair<std::uint64_t, std::uint64_t>>& accounts, std::int32_t offset,
               std::uint8_t byte, bool leads)) {
  before::Bank old;
  after::Bank wanted;
  for (const auto& [name, numbers] : accounts) {
    old.accounts[name] = old.reserve.emplace() = before::Account{numbers.first, numbers.second};
    wanted.accounts[name] = wanted.reserve.emplace() = after::Account{numbers.second, {}, numbers.first};
  }
  old.accounts["closed"] = before::Closed{};
  wanted.accounts["closed"] = before::Closed{};
  old.role = leads ? before::Role::kLeader : before::Role::kFollower;
  wanted.role = leads ? after::Role::kLeader : after::Role::kFollower;
  wanted.offset = old.offset = offset;
  wanted.tag = old.tag = {byte, 0x80};
  wanted.peers = old.peers = ProcessSet{ProcessId{byte}};
  old.branches = {old};
  wanted.branches = {wanted};
  RC_ASSERT(equal(test::stored_as<after::Bank>(old).value(), wanted));
}

struct Renamed {
  std::uint64_t credit = 0;
  std::uint64_t limit = 0;
};
struct Longer {
  std::uint64_t balance = 0;
  std::uint64_t limit = 0;
  std::uint64_t fee = 0;
};
struct WithSign {
  std::int64_t balance = 0;
  std::uint64_t limit = 0;
};
namespace with_flag {
struct Account {
  Added<bool> is_new;
  std::uint32_t balance = 0;
  std::uint64_t limit = 0;
};
}  // namespace with_flag
using Grown = with_flag::Account;

TEST(Layout, WhatWouldChangeAValuesMeaningIsRefusedByName) {
  const before::Account account{7, 900};
  EXPECT_EQ(test::stored_as<Renamed>(account).error(), "balance: this field is gone");
  EXPECT_EQ(test::stored_as<Longer>(account).error(), "fee: this field is new, and the log has no value for it");
  EXPECT_EQ(test::stored_as<WithSign>(account).error(), "balance: its type has changed");
  const std::variant<before::Account, before::Closed> closed = before::Closed{};
  EXPECT_EQ(test::stored_as<std::variant<before::Account>>(closed).error(), "Closed: this alternative is gone");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "enumerator", test::stored_as<after::Role>(before::Role::kRetired).error());
  EXPECT_FALSE(test::stored_as<Grown>(before::Account{1ULL << 40, 0})) << "it does not fit";
}

TEST(Layout, SignedAndDigestedValuesMustKeepTheirBytes) {
  const auto vote = SignatureAccess::make(before::Account{7, 900}, ProcessId{1}, {1, 2, 3});
  const auto digest = DigestOf<before::Account>::from({7, 900});
  EXPECT_EQ(test::stored_as<Signed<Grown>>(vote).value().statement().balance, 7U);
  EXPECT_EQ(test::stored_as<DigestOf<Grown>>(digest).value().bytes, DigestOf<Grown>::from({{}, 7, 900}).bytes);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "signature", test::stored_as<Signed<after::Account>>(vote).error());
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "digest", test::stored_as<DigestOf<after::Account>>(digest).error());
}

TEST(StoredTypes, ALogIsOutdatedUnlessItHasThePresentLayoutAndSettings) {
  const reflect::Type& type = reflect::Description<before::Account>::kType;
  const Bytes value = parley::encode(before::Account{7, 900});
  Bytes first;
  StoredTypes(type, type, nullptr, {{"n", "3"}}).for_writing(StoredTypes::Root::kEntry, value, first);
  for (const auto& [record, n, is_outdated, changed] :
       {std::tuple{first, "3", false, ""}, {first, "5", true, "n 3"}, {value, "5", true, ""}}) {
    StoredTypes types(type, type, nullptr, {{"n", n}});
    EXPECT_TRUE(std::ranges::equal(types.read_layout(record).value(), value));
    EXPECT_EQ(types.is_outdated(), is_outdated);
    EXPECT_EQ(types.changed_setting(), changed);
  }
}

}  // namespace
}  // namespace parley::tcp
