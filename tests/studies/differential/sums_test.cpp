// The study `secure_aggregation` computes leakage from linear forms. Here the handlers of the three sums must send what
// those forms say, over the protocols' field.
#include <algorithm>
#include <gtest/gtest.h>
#include <map>
#include <vector>

#include "protocols/aggregation/keyed_sum/keyed_sum.hpp"
#include "protocols/aggregation/masked_sum/rules.hpp"
#include "protocols/aggregation/shamir_sum/shamir_sum.hpp"
#include "studies/common/driver.hpp"
#include "studies/secure_aggregation/scheme.hpp"

namespace parley::secure_aggregation {
namespace {

using Values = std::vector<std::uint64_t>;

template <class Config>
Values inputs_of(const Config& config, std::uint32_t first_user) {
  Values inputs;
  for (std::uint32_t id = first_user; id < config.n; ++id)
    inputs.push_back(aggregation::input_of(aggregation::workload_of(config), ProcessId{id}, 1, {})[0]);
  return inputs;
}

template <class P>
void expect_sum(const studies::Driver<P>& driver, const LinearScheme& scheme, const Values& inputs) {
  std::uint32_t learners = 0;
  for (const auto& emitted : driver.outputs()) {
    const auto* learned = std::get_if<aggregation::SumLearned>(&emitted.output);
    if (learned == nullptr) continue;
    EXPECT_EQ(learned->sum[0], evaluate(scheme.field(), scheme.targets[0], inputs));
    ++learners;
  }
  EXPECT_GE(learners, scheme.targets[0].size());
}

Row sparse(const Values& values) {
  Row row;
  for (std::uint32_t at = 0; at < values.size(); ++at)
    if (values[at] != 0) row.emplace_back(at, values[at]);
  return row;
}

// `observe(seed)` returns the inputs and the messages of one run. These vectors must span exactly the space that the
// scheme gives: a smaller space means missing randomness, and a different one a different leakage.
template <class Observe>
void expect_same_span(const LinearScheme& scheme, Observe observe) {
  const auto width = static_cast<std::uint32_t>(scheme.spec.users + scheme.messages.size());
  Span model(scheme.field(), width);
  for (std::uint32_t variable = 0; variable < scheme.variables(); ++variable) {
    Values values(scheme.variables(), 0);
    values[variable] = 1;
    const Values sent = message_values(scheme, values);
    values.resize(scheme.spec.users);
    values.insert(values.end(), sent.begin(), sent.end());
    model.insert(sparse(values));
  }
  Span runs(scheme.field(), width);
  for (std::uint64_t seed = 1; seed <= model.rank() + 3; ++seed) {
    const Values seen = observe(seed);
    ASSERT_EQ(seen.size(), width);
    EXPECT_TRUE(model.contains(sparse(seen))) << "seed " << seed;
    runs.insert(sparse(seen));
  }
  EXPECT_EQ(runs.rank(), model.rank());
}

TEST(SumsDifferential, KeyedSumIsTheDealerScheme) {
  for (std::uint32_t users = 3; users <= 6; ++users) {
    const LinearScheme scheme = build({.kind = SchemeKind::kDealer, .users = users, .field = kModelOrder});
    expect_same_span(scheme, [&](std::uint64_t seed) {
      const keyed_sum::Config config{.n = users + 1, .edition = seed};
      Rng rng(seed);
      studies::Driver<keyed_sum::Protocol> driver(config, rng);
      driver.start_all();
      driver.run();
      Values seen = inputs_of(config, 1);
      expect_sum(driver, scheme, seen);
      for (std::uint32_t id = 1; id < config.n; ++id)
        for (const auto& sent : driver.world().sent(ProcessId{id}))
          seen.push_back(std::get<keyed_sum::Masked>(sent.message).masked[0]);
      return seen;
    });
  }
}

TEST(SumsDifferential, ShamirSumIsTheShamirScheme) {
  for (const std::uint32_t degree : {1U, 2U}) {
    const LinearScheme scheme =
        build({.kind = SchemeKind::kShamir, .users = 5, .field = kModelOrder, .degree = degree});
    expect_same_span(scheme, [&](std::uint64_t seed) {
      const shamir_sum::Config config{.n = 5, .t = degree, .edition = seed};
      Rng rng(seed);
      studies::Driver<shamir_sum::Protocol> driver(config, rng);
      driver.start_all();
      driver.run();
      Values seen = inputs_of(config, 0);
      expect_sum(driver, scheme, seen);
      Values openings;
      for (std::uint32_t id = 0; id < config.n; ++id)
        for (const auto& sent : driver.world().sent(ProcessId{id})) {
          if (const auto* share = std::get_if<shamir_sum::Share>(&sent.message)) seen.push_back(share->share[0]);
          if (const auto* opening = std::get_if<shamir_sum::Opening>(&sent.message))
            openings.push_back(opening->share[0]);
        }
      seen.insert(seen.end(), openings.begin(), openings.end());
      return seen;
    });
  }
}

std::uint64_t mask_of(const crypto::Key& key) {
  const crypto::Mask mask{key, false};
  return crypto::add_masks({0}, {&mask, 1})[0];
}

// The scheme's variables from the users' secrets. The protocol shares keys as bytes, so the scheme's coefficients have
// no counterpart and its second round is not compared.
Values mask_values(const LinearScheme& scheme, Values values, const std::vector<crypto::Key>& seeds) {
  std::map<std::string, std::uint64_t> masks;
  for (std::size_t k = 0; k < seeds.size(); ++k) {
    const masked_sum::Secrets own = masked_sum::secrets_of(seeds[k]);
    masks["b" + std::to_string(k)] = mask_of(own.own_mask);
    for (std::size_t j = k + 1; j < seeds.size(); ++j) {
      const auto shared = crypto::agree(own.mask, masked_sum::secrets_of(seeds[j]).mask.public_key);
      masks["s" + std::to_string(k) + "_" + std::to_string(j)] = mask_of(shared.value_or(crypto::Key{}));
    }
  }
  while (values.size() < scheme.variables()) values.push_back(masks[scheme.names[values.size()]]);
  return values;
}

// As in the scheme, the last user's masked input does not arrive in time.
TEST(SumsDifferential, MaskedSumIsTheDoubleMaskScheme) {
  const masked_sum::Config config{.n = 6, .t = 1};
  const LinearScheme scheme = build({.kind = SchemeKind::kDoubleMask, .users = 5, .field = kModelOrder, .degree = 3});
  Rng rng(1);
  studies::Driver<masked_sum::Protocol> driver(config, rng);
  driver.start_all();
  std::vector<crypto::Key> seeds;
  for (std::uint32_t id = 1; id < config.n; ++id) seeds.push_back(driver.state(ProcessId{id}).user.seed);
  Values masked(seeds.size());
  driver.run([&](const studies::Packet& packet) {
    const auto* input = std::get_if<masked_sum::Contribute>(&driver.message(packet));
    if (input != nullptr) masked[packet.key.from.value - 1] = input->masked[0];
    return input == nullptr || packet.key.from.value + 1 < config.n;
  });
  driver.fire(masked_sum::kServer, {1, masked_sum::Step::kInputs});
  driver.run();
  expect_sum(driver, scheme, inputs_of(config, 1));

  const Values sent = message_values(scheme, mask_values(scheme, inputs_of(config, 1), seeds));
  Values expected(sent.begin(), sent.begin() + 4);
  expected.push_back(sent.back());
  EXPECT_EQ(masked, expected);
}

}  // namespace
}  // namespace parley::secure_aggregation
