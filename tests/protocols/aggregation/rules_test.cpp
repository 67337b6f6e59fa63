// What the protocols for sums rest on: inputs that are the same everywhere, the monitor that judges them, and the
// numbers of the masked sum at their boundaries.
#include "protocols/aggregation/masked_sum/rules.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <set>

#include "protocols/aggregation/secure_sum.hpp"

namespace parley::aggregation {
namespace {

TEST(Regression, ModelsSurviveTheFieldAndTheMeanIsTheirs) {
  const Model one{5, -7, 1 << 30, -(1 << 30)};
  const Model other{1, -3, 0, 0};
  const crypto::Elements sum = crypto::add(to_elements(one), to_elements(other));
  EXPECT_EQ(mean_of(sum, 2), (Model{3, -5, 1 << 29, -(1 << 29)}));
}

// What users learn together is better than a coin, and than what one of them learns alone.
TEST(Regression, UsersLearnTogether) {
  const Regression regression{10, 0};
  Model common(10, 0);
  Model alone(10, 0);
  for (std::uint64_t round = 1; round <= 20; ++round) {
    crypto::Elements sum(10, 0);
    for (std::uint32_t user = 1; user <= 20; ++user)
      sum = crypto::add(sum, to_elements(train(regression, ProcessId{user}, round, common)));
    common = mean_of(sum, 20);
    alone = train(regression, ProcessId{1}, 1, alone);
  }
  EXPECT_GT(accuracy(regression, common), 85);
  EXPECT_GT(accuracy(regression, common), accuracy(regression, alone));
}

TEST(Workload, FingerprintsAddUp) {
  const Workload workload{50, 3, false};
  const crypto::Elements a = input_of(workload, ProcessId{1}, 1, {});
  const crypto::Elements b = input_of(workload, ProcessId{2}, 1, {});
  EXPECT_NE(a, b);
  EXPECT_EQ(fingerprint(crypto::add(a, b)), crypto::multiply_add(fingerprint(a), 1, fingerprint(b)));
}

TEST(Workload, AFingerprintIsAPolynomialAtEveryLength) {
  const std::uint64_t point = fingerprint({0, 1});
  crypto::Elements elements;
  for (std::uint64_t value = 0; elements.size() < 130;) {
    ASSERT_EQ(fingerprint(elements), value) << elements.size();
    elements.insert(elements.begin(), crypto::kModulus - 1 - elements.size());
    value = crypto::multiply_add(value, point, elements.front());
  }
  EXPECT_TRUE(crypto::is_canonical(elements));
  for (const std::uint64_t beyond : {crypto::kModulus, crypto::kModulus + 1, ~std::uint64_t{0}})
    EXPECT_FALSE(crypto::is_canonical({0, beyond, 0}));
}

// Two correct users of which each has put in `1` and `2`.
SecureSum monitor() {
  const ProcessSet users{ProcessId{0}, ProcessId{1}};
  SecureSum sum =
      SecureSum::of({.workload = {}, .rounds = 1, .least_members = 2, .relies_on = {}, .learners = users}, users);
  sum.observe(ProcessId{0}, InputHidden{1, 1, 100});
  sum.observe(ProcessId{1}, InputHidden{1, 2, 101});
  return sum;
}
const ProcessSet kBoth{ProcessId{0}, ProcessId{1}};

TEST(SecureSum, TakesTheRightSum) {
  SecureSum sum = monitor();
  sum.observe(ProcessId{0}, SumOpened{1, kBoth});
  sum.observe(ProcessId{0}, SumLearned{1, kBoth, {3}});
  EXPECT_FALSE(sum.unfulfilled().empty());
  sum.observe(ProcessId{1}, SumLearned{1, kBoth, {3}});
  EXPECT_TRUE(sum.unfulfilled().empty());
  EXPECT_TRUE(sum.broken().empty());
}

TEST(SecureSum, SeesEachMistake) {
  SecureSum wrong = monitor();
  wrong.observe(ProcessId{0}, SumLearned{1, kBoth, {4}});
  EXPECT_EQ(wrong.broken(), PropertySet::of(SecureSum::kExact));
  SecureSum differing = monitor();
  differing.observe(ProcessId{0}, SumLearned{1, kBoth, {3}});
  differing.observe(ProcessId{1}, SumLearned{1, {ProcessId{1}}, {2}});
  EXPECT_EQ(differing.broken(), PropertySet::of(SecureSum::kAgreement));
  SecureSum two = monitor();
  two.observe(ProcessId{0}, SumOpened{1, kBoth});
  two.observe(ProcessId{1}, SumOpened{1, {ProcessId{0}}});
  EXPECT_EQ(two.broken(), PropertySet::of(SecureSum::kOneSum));
  SecureSum small = monitor();
  small.observe(ProcessId{1}, SumOpened{1, {ProcessId{0}}});
  EXPECT_EQ(small.broken(), PropertySet::of(SecureSum::kOneSum));
  SecureSum reused = monitor();
  reused.observe(ProcessId{0}, InputHidden{2, 5, 100});
  EXPECT_EQ(reused.broken(), PropertySet::of(SecureSum::kFreshKeys));
}

// Two certificates share more users than may be in league with the server, and those who answer are enough for one.
TEST(MaskedSumRules, TwoCertificatesShareAnHonestUser) {
  for (std::uint32_t t = 0; t < 20; ++t) {
    for (std::uint32_t users = 3 * t + 1; users < 3 * t + 9; ++users) {
      const std::uint32_t needed = masked_sum::threshold({.n = users + 1, .t = t});
      EXPECT_GT(2 * needed, users + t);
      EXPECT_LE(needed, users - t);
    }
  }
}

TEST(MaskedSumRules, ACertificateIsOneSetSignedByEnoughOfIt) {
  const masked_sum::Config config;  // four users, three are enough
  const ProcessSet members{ProcessId{1}, ProcessId{2}, ProcessId{3}};
  const auto signed_by = [](std::uint32_t id, std::uint64_t round, const ProcessSet& set) {
    return SignatureAccess::make(masked_sum::Consent{round, set}, ProcessId{id});
  };
  std::vector<Signed<masked_sum::Consent>> consents{signed_by(1, 1, members), signed_by(2, 1, members)};
  EXPECT_FALSE(certified_members(config, 1, consents));
  consents.push_back(signed_by(2, 1, members));
  EXPECT_FALSE(certified_members(config, 1, consents)) << "one has signed twice";
  consents.back() = signed_by(4, 1, members);
  EXPECT_FALSE(certified_members(config, 1, consents)) << "process 4 is none of them";
  consents.back() = signed_by(3, 1, ProcessSet::first(5));
  EXPECT_FALSE(certified_members(config, 1, consents)) << "another set";
  consents.back() = signed_by(3, 1, members);
  EXPECT_EQ(certified_members(config, 1, consents), members);
  EXPECT_FALSE(certified_members(config, 2, consents)) << "another round";
}

// What process `self` does with one message, by the messages that it sends.
std::vector<masked_sum::Protocol::Message> answers(masked_sum::State& state, ProcessId self, ProcessId from,
                                                   const masked_sum::Protocol::Message& message) {
  Rng rng(1);
  Choices choices(rng);
  Effects<masked_sum::Protocol> effects;
  Context<masked_sum::Protocol> context(self, effects, choices);
  masked_sum::Protocol::on_message({.fixed_keys = true}, state, from, message, context);
  std::vector<masked_sum::Protocol::Message> sent;
  for (const auto& effect : effects)
    if (const auto* send = std::get_if<Send<masked_sum::Protocol>>(&effect)) sent.push_back(send->message);
  return sent;
}

// Whoever was away learns of many lost rounds in one message, enters the last one only, and asks once for each outcome
// that has overtaken others.
TEST(MaskedSum, WhoWasAwayCatchesUpAtOnce) {
  constexpr ProcessId kServer{0};
  constexpr ProcessId kUser{1};
  Progress told;
  for (std::uint64_t round = 1; round <= 100; ++round) apply(told, Outcome{round, {}, {}});
  masked_sum::State server = masked_sum::Protocol::initial({}, kServer, told);
  masked_sum::State user = masked_sum::Protocol::initial({}, kUser, {.entered = 1, .outcomes = {}, .sums = 0});

  const auto asked = answers(user, kUser, kServer, told.outcomes.back());
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(std::get<Rejoin>(asked.front()).learned, 0U);
  const auto missed = answers(server, kServer, kUser, asked.front());
  ASSERT_EQ(missed.size(), 1U);
  const auto entered = answers(user, kUser, kServer, missed.front());
  ASSERT_EQ(entered.size(), 1U);
  EXPECT_EQ(std::get<masked_sum::Advertise>(entered.front()).advert.statement().round, 101U);
  EXPECT_TRUE(answers(user, kUser, kServer, missed.front()).empty());  // a second one, late
}

TEST(MaskedSum, AUserDropsOlderSumsBeyondItsLimitAndRestartsWithTheLatest) {
  using masked_sum::Protocol;
  constexpr ProcessId kUser{1};
  for (const auto& [length, kept] : {std::pair{16'384U, 5}, {16'385U, 1}, {100'000U, 1}}) {
    const masked_sum::Config config{.rounds = 6, .length = length, .fixed_keys = true};
    Rng rng(1);
    Choices choices(rng);
    Effects<Protocol> effects;
    Context<Protocol> context(kUser, effects, choices);
    masked_sum::State user;
    for (std::uint64_t round = 1; round <= 10; ++round) {
      const Outcome with_sum{round, ProcessSet{kUser}, crypto::Elements(length, round)};
      const Outcome lost{round, {}, {}};
      Protocol::on_message(config, user, masked_sum::kServer, round % 2 == 1 ? with_sum : lost, context);
    }
    Progress durable;
    for (const auto& effect : effects)
      if (const auto* persist = std::get_if<Persist<Protocol>>(&effect)) aggregation::apply(durable, persist->record);
    for (const Progress* progress : {&user.progress, &durable}) {
      const auto has_memory = [](const Outcome& outcome) { return outcome.sum.capacity() > 0; };
      EXPECT_EQ(std::ranges::count_if(progress->outcomes, has_memory), kept) << length;
      EXPECT_EQ(progress->next_round(), 11U);
      EXPECT_EQ(progress->last().sum, crypto::Elements(length, 9));
    }
  }
}

}  // namespace
}  // namespace parley::aggregation
