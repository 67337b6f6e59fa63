// Known answers for stored values under changed types, worked out from docs/stored-types.md.
#include <gtest/gtest.h>

#include "protocols/core/digest_of.hpp"
#include "protocols/core/equal.hpp"
#include "tests/net/tcp/stored_as.hpp"

namespace parley::tcp {
namespace {

template <class Old, class New>
testing::AssertionResult becomes(const Old& old, const New& wanted) {
  const auto read = test::stored_as<New>(old);
  if (!read) return testing::AssertionFailure() << "refused: " << read.error();
  if (equal(*read, wanted)) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "read as " << testing::PrintToString(parley::encode(*read));
}

template <class New, class Old>
testing::AssertionResult refused_as(const Old& old) {
  const auto read = test::stored_as<New>(old);
  if (!read) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "read as " << testing::PrintToString(parley::encode(*read));
}

namespace v1 {
enum class Hue : std::uint8_t { kRed, kGreen, kBlue };
enum class Step : std::int16_t { kBack = -1, kStay = 0, kAhead = 1 };
enum class Code : std::uint16_t { kFine = 2000, kLost = 4040 };
// As --source finds them.
constexpr auto enumerators_of(Step) {
  return std::array{Step::kBack, Step::kStay, Step::kAhead};
}
constexpr auto enumerators_of(Code) {
  return std::array{Code::kFine, Code::kLost};
}
struct Span {
  std::uint32_t from = 0, to = 0;
};
struct Lease {
  Span span;
  std::uint32_t term = 0;
};
struct Note {
  Added<Hue> hue;
  std::uint32_t term = 0;
};
struct Link {
  DigestOf<Link> parent;
  Hue hue{};
};
}  // namespace v1

namespace v2 {
enum class Hue : std::uint8_t { kBlue, kGreen, kRed };
enum class Step : std::int16_t { kBack = 1, kStay = 0, kAhead = -1 };
enum class Code : std::uint16_t { kFine = 4040, kLost = 2000 };
constexpr auto enumerators_of(Step) {
  return std::array{Step::kBack, Step::kStay, Step::kAhead};
}
constexpr auto enumerators_of(Code) {
  return std::array{Code::kFine, Code::kLost};
}
struct Span {
  std::uint32_t to = 0, from = 0;
};
struct Lease {
  Span span;
  std::uint32_t term = 0;
};
struct Note {
  std::uint32_t term = 0;
  Added<Hue> hue;
  static constexpr bool kEndsWithAdded = true;
};
struct Link {
  DigestOf<Link> parent;
  Hue hue{};
};
}  // namespace v2

// Changes that keep the bytes of every old value.
namespace grown {
enum class Hue : std::uint8_t { kRed, kGreen, kBlue, kBlack };
struct Span {
  std::uint32_t from = 0;
  Added<std::uint32_t> via;
  std::uint32_t to = 0;
};
struct Lease {
  Span span;
  Added<Span> next;
  std::uint32_t term = 0;
};
struct Link {
  DigestOf<Link> parent;
  Hue hue{};
};
}  // namespace grown

// Changes that can lose a value.
namespace lossy {
enum class Hue : std::uint8_t { kRed, kLime, kBlue };
struct Span {
  std::uint32_t from = 0;
};
struct Lease {
  std::uint32_t from = 0, to = 0, term = 0;
};
struct Note {
  std::uint32_t term = 0;
};
}  // namespace lossy

struct Yea {
  std::uint32_t round = 0;
};
struct Nay {
  std::uint32_t round = 0;
};

TEST(LayoutAnswers, AnIntegerChangesItsWidthIfItsValueFits) {
  EXPECT_TRUE(becomes(std::uint16_t{65535}, std::uint64_t{65535}));
  EXPECT_TRUE(becomes(std::int16_t{-32768}, std::int64_t{-32768}));
  EXPECT_TRUE(becomes(std::uint64_t{65535}, std::uint16_t{65535}));
  EXPECT_TRUE(refused_as<std::uint16_t>(std::uint64_t{65536}));
  EXPECT_TRUE(becomes(std::int64_t{-32768}, std::int16_t{-32768}));
  EXPECT_TRUE(becomes(std::int64_t{32767}, std::int16_t{32767}));
  EXPECT_TRUE(refused_as<std::int16_t>(std::int64_t{-32769}));
  EXPECT_TRUE(refused_as<std::int16_t>(std::int64_t{32768}));
}

TEST(LayoutAnswers, AnotherKindOfNumberIsRefused) {
  EXPECT_TRUE(refused_as<std::uint32_t>(std::int32_t{-1}));
  EXPECT_TRUE(refused_as<std::uint16_t>(std::uint8_t{1}));
  EXPECT_TRUE(refused_as<std::uint8_t>(std::uint16_t{1}));
  EXPECT_TRUE(refused_as<std::int8_t>(std::uint8_t{200})) << "it would be -56";
  EXPECT_TRUE(refused_as<bool>(std::uint8_t{1}));
  EXPECT_TRUE(refused_as<v1::Hue>(std::uint16_t{1}));
  EXPECT_TRUE(refused_as<Ticks>(ProcessId{1}));
}

TEST(LayoutAnswers, AnEnumeratorKeepsItsName) {
  EXPECT_TRUE(becomes(v1::Hue::kRed, v2::Hue::kRed));
  EXPECT_TRUE(becomes(grown::Hue::kBlue, v2::Hue::kBlue));
  EXPECT_TRUE(refused_as<v2::Hue>(grown::Hue::kBlack));
  EXPECT_TRUE(becomes(v1::Hue::kBlue, lossy::Hue::kBlue));
  EXPECT_TRUE(refused_as<lossy::Hue>(v1::Hue::kGreen)) << "kLime has its number";
}

TEST(LayoutAnswers, ANegativeEnumeratorKeepsItsName) {
  EXPECT_TRUE(becomes(v1::Step::kBack, v2::Step::kBack));
  EXPECT_TRUE(becomes(v1::Step::kAhead, v2::Step::kAhead));
}

TEST(LayoutAnswers, ALargeEnumeratorKeepsItsName) {
  EXPECT_TRUE(becomes(v1::Code::kFine, v2::Code::kFine));
}

TEST(LayoutAnswers, AnAlternativeKeepsItsName) {
  using Vote = std::variant<Yea, Nay>;
  EXPECT_TRUE(becomes(Vote{Yea{3}}, std::variant<Nay, Yea>{Yea{3}}));
  EXPECT_TRUE(becomes(Vote{Nay{3}}, std::variant<Nay>{Nay{3}}));
  EXPECT_TRUE(refused_as<std::variant<Nay>>(Vote{Yea{3}})) << "Nay has its index and its fields";
}

TEST(LayoutAnswers, AlternativesThatAreNoStructsCanBeReordered) {
  EXPECT_TRUE(becomes(std::variant<std::uint32_t, std::string>{7U}, std::variant<std::string, std::uint32_t>{7U}));
  EXPECT_TRUE(becomes(std::variant<std::uint32_t, std::uint64_t>{7U}, std::variant<std::uint64_t, std::uint32_t>{7U}));
}

TEST(LayoutAnswers, AlternativesOfOneTemplateAreToldApart) {
  using Yeas = std::vector<Yea>;
  using Nays = std::vector<Nay>;
  EXPECT_TRUE(becomes(std::variant<Yeas, Nays>{Yeas{{3}}}, std::variant<Nays, Yeas>{Yeas{{3}}}));
  const auto yea = SignatureAccess::make(Yea{3}, ProcessId{1}, {9});
  EXPECT_TRUE(becomes(std::variant<Signed<Yea>, Signed<Nay>>{yea}, std::variant<Signed<Nay>, Signed<Yea>>{yea}));
  EXPECT_TRUE(refused_as<std::variant<Signed<Nay>>>(std::variant<Signed<Yea>, Signed<Nay>>{yea}));
}

TEST(LayoutAnswers, AnAlternativeDoesNotBecomeItsNamesake) {
  EXPECT_TRUE((refused_as<std::variant<v2::Span, v1::Span>>(std::variant<v1::Span, v2::Span>{v1::Span{1, 2}})));
}

TEST(LayoutAnswers, ElementsAreConvertedInPlace) {
  EXPECT_TRUE(becomes(std::optional{v1::Span{1, 2}}, std::optional{v2::Span{.to = 2, .from = 1}}));
  EXPECT_TRUE(becomes(std::array{v1::Hue::kRed, v1::Hue::kBlue}, std::array{v2::Hue::kRed, v2::Hue::kBlue}));
  EXPECT_TRUE(becomes(std::tuple{v1::Hue::kRed, true}, std::tuple{v2::Hue::kRed, true}));
  EXPECT_TRUE(becomes(PerProcess<v1::Hue>(2, v1::Hue::kRed), PerProcess<v2::Hue>(2, v2::Hue::kRed)));
  EXPECT_TRUE(becomes(v1::Lease{{1, 2}, 3}, v2::Lease{{.to = 2, .from = 1}, 3}));
}

TEST(LayoutAnswers, KeysMustKeepTheirBytesUnlessThereIsOnlyOne) {
  const std::set hues{v1::Hue::kRed, v1::Hue::kBlue};
  EXPECT_TRUE(becomes(hues, std::set{grown::Hue::kRed, grown::Hue::kBlue}));
  EXPECT_EQ(test::stored_as<std::set<v2::Hue>>(hues).error(),
            "the type of its keys has changed, and with it perhaps their order");
  EXPECT_TRUE(becomes(std::map<v1::Hue, bool>{{v1::Hue::kRed, true}}, std::map<v2::Hue, bool>{{v2::Hue::kRed, true}}));
}

TEST(LayoutAnswers, KeysThatNarrowToOneAreRefused) {
  EXPECT_TRUE(refused_as<std::set<std::uint16_t>>(std::set<std::uint32_t>{1, 65537}));
}

TEST(LayoutAnswers, AnotherShapeIsRefused) {
  EXPECT_TRUE(refused_as<std::optional<bool>>(false));
  EXPECT_TRUE(refused_as<std::vector<std::uint32_t>>(std::optional{1U}));
  EXPECT_TRUE(refused_as<std::set<std::uint32_t>>(std::vector<std::uint32_t>{2, 2}));
  EXPECT_TRUE((refused_as<std::array<bool, 1>>(std::array{true, false})));
  EXPECT_TRUE((refused_as<std::array<bool, 3>>(std::array{true, false})));
  EXPECT_TRUE(refused_as<lossy::Lease>(v1::Lease{{1, 2}, 3})) << "the same bytes, but span is gone";
  EXPECT_TRUE(refused_as<std::vector<lossy::Span>>(std::vector{v1::Span{1, 0}}));
}

TEST(LayoutAnswers, AnAddedFieldStartsEmptyAndThenIsAFieldLikeAnyOther) {
  // 128 begins with the same byte as the marker of an Added that is set.
  EXPECT_TRUE(becomes(std::vector{v1::Lease{{1, 128}, 128}}, std::vector{grown::Lease{{1, {}, 128}, {}, 128}}));
  EXPECT_TRUE(becomes(lossy::Note{128}, v2::Note{128, {}}));
  v1::Note old{{}, 128};
  v2::Note wanted{128, {}};
  EXPECT_TRUE(becomes(wanted, old));
  old.hue.emplace() = v1::Hue::kRed;
  wanted.hue.emplace() = v2::Hue::kRed;
  EXPECT_TRUE(becomes(old, wanted));
  EXPECT_TRUE(becomes(wanted, old));
  EXPECT_TRUE(refused_as<lossy::Note>(old));
}

TEST(LayoutAnswers, ASignedValueKeepsItsBytesAtEveryDepth) {
  const auto sign = [](const auto& statement) { return SignatureAccess::make(statement, ProcessId{1}, {9}); };
  EXPECT_TRUE(becomes(sign(v1::Lease{{1, 2}, 3}), sign(grown::Lease{{1, {}, 2}, {}, 3})));
  EXPECT_TRUE(refused_as<Signed<v2::Lease>>(sign(v1::Lease{{1, 2}, 3})));
  EXPECT_TRUE(refused_as<Signed<v2::Hue>>(sign(v1::Hue::kRed)));
}

template <int kPhase>
struct Ballot {
  std::uint32_t round = 0;
};

TEST(LayoutAnswers, ASignedTypeKeepsTheNameThatItsSignatureCovers) {
  EXPECT_TRUE(refused_as<Signed<Nay>>(SignatureAccess::make(Yea{3}, ProcessId{1}, {9})));
  using First = Signed<Ballot<1>>;
  using Second = Signed<Ballot<2>>;
  const First vote = SignatureAccess::make(Ballot<1>{3}, ProcessId{1}, {9});
  EXPECT_TRUE(refused_as<Second>(vote));
  EXPECT_TRUE(becomes(std::variant<First, Second>{vote}, std::variant<Second, First>{vote}));
}

TEST(LayoutAnswers, ADigestedTypeKeepsItsBytesAtEveryDepth) {
  const auto vote = DigestOf<std::variant<Yea, Nay>>::from(Nay{3});
  EXPECT_TRUE(becomes(vote, DigestOf<std::variant<Yea, Nay, bool>>::from(Nay{3})));
  EXPECT_TRUE((refused_as<DigestOf<std::variant<Nay, Yea>>>(vote)));
  const v1::Link link{DigestOf<v1::Link>::from({}), v1::Hue::kGreen};
  EXPECT_TRUE(becomes(link, grown::Link{DigestOf<grown::Link>::from({}), grown::Hue::kGreen}));
  EXPECT_TRUE(refused_as<v2::Link>(link)) << "kGreen keeps its number, but the parent's kRed does not";
}

}  // namespace
}  // namespace parley::tcp
