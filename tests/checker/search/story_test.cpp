// Lies that pass a check of digests or sums. In each protocol, process 0 names a fee, and the receiver forgets to check
// that it is at most 3.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/run_campaign.hpp"
#include "parley/protocol.hpp"

namespace parley::faults::fees {
namespace {

enum class Check : std::uint8_t { kDigest, kHex, kLabelled, kShort, kShorter, kChain, kMerkle, kCommitment, kBalance };

struct Seal {
  crypto::Digest digest = {};
  std::string hex = {};
  std::uint64_t number = 0;
};
struct Fee {
  std::uint64_t amount = 0;
  DigestOf<std::uint64_t> parent = {};
  std::optional<Signed<Seal>> seal = {};
};
struct Ask {};

crypto::MerkleTree tree_of(std::uint64_t amount) {
  return crypto::merkle_tree(std::array<std::string, 3>{"a", std::to_string(amount), "c"});
}

Seal seal_of(Check check, const Fee& fee) {
  if (check == Check::kBalance) return {.number = 777'000 - fee.amount};
  if (check == Check::kMerkle) return {tree_of(fee.amount).root};
  const crypto::Digest digest =
      crypto::sha256(check == Check::kChain ? to_text(fee.parent) : std::to_string(fee.amount));
  if (check == Check::kHex) return {.hex = fmt::format("{:02x}", fmt::join(digest.bytes, ""))};
  if (check == Check::kLabelled) return {.hex = fmt::format("sha256:{:02X}/1", fmt::join(digest.bytes, ""))};
  if (check != Check::kShort && check != Check::kShorter) return {digest};
  Seal seal;
  for (std::size_t at = 0; at < (check == Check::kShort ? 8U : 5U); ++at)
    seal.number = seal.number << 8 | digest.bytes[at];
  return seal;
}

bool fits(Check check, const Fee& fee, const Seal& seal) {
  static const crypto::MerklePath path = tree_of(0).paths[1];
  if (check == Check::kMerkle) return crypto::merkle_verify(seal.digest, 3, 1, std::to_string(fee.amount), path);
  if (check == Check::kChain && fee.parent != DigestOf<std::uint64_t>::from(fee.amount)) return false;
  return equal(seal_of(check, fee), seal);
}

struct Fees {
  struct Config {
    std::uint32_t n = 2;
    Check check = Check::kDigest;
    bool fixed = false;
  };
  struct State {
    std::optional<Fee> fee;
    std::optional<Seal> seal;
  };
  using Message = std::variant<Fee, Seal, Ask>;
  using Output = std::uint64_t;
  struct Problem {
    static constexpr std::array kProperties{PropertyInfo{"cheap", PropertyKind::kAlways, "no fee is above 3"}};
    bool is_dear = false;
    void observe(ProcessId, std::uint64_t fee) { is_dear |= fee > 3 && fee < 1000; }
    PropertySet broken() const { return PropertySet::of_if(is_dear, 0); }
  };
  static constexpr std::string_view kName = "fees";

  static void on_start(const Config& config, State&, Context<Fees>& context) {
    if (context.self().value != 0) return;
    Fee fee{2, DigestOf<std::uint64_t>::from(2)};
    if (config.check == Check::kCommitment) return context.broadcast(seal_of(config.check, fee));
    if (config.check != Check::kBalance) fee.seal = context.sign(seal_of(config.check, fee));
    context.broadcast(fee);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Fees>& context) {
    const bool has_two_steps = config.check == Check::kCommitment || config.check == Check::kBalance;
    if (from.value != 0)
      return context.send(from, config.check == Check::kBalance ? Message(seal_of(config.check, {2})) : Fee{2});
    State next = state;
    const auto* fee = std::get_if<Fee>(&message);
    const auto* seal = std::get_if<Seal>(&message);
    if (fee != nullptr && !state.fee && (state.seal || config.check != Check::kCommitment)) next.fee = *fee;
    if (fee != nullptr && fee->seal && !has_two_steps) next.seal = fee->seal->statement();
    if (seal != nullptr && !state.seal && has_two_steps) next.seal = *seal;
    if (equal(next, state)) return;
    if (next.fee && next.seal) {
      if (fits(config.check, *next.fee, *next.seal) && (!config.fixed || next.fee->amount <= 3))
        context.emit(next.fee->amount);
    } else if (has_two_steps) {
      state = next;
      context.send(from, Ask{});
    }
  }
};

CampaignOptions against_sender(std::string_view without = "") {
  CampaignOptions options;
  options.runs = without.empty() ? 30'000 : 2'000;
  options.faulty = 1;
  options.max_steps = 30;
  options.faulty_processes = {{0}};
  const auto odds = std::make_shared<campaign::Odds>();
  for (const campaign::MoveKind& move : campaign::move_kinds())
    if (move.name == without) move.turn_off(*odds);
  options.odds = odds;
  return options;
}

TEST(Story, DerivedValuesFitALie) {
  ASSERT_TRUE(fits(Check::kMerkle, {2}, seal_of(Check::kMerkle, {2})));
  for (const Check check : {Check::kDigest, Check::kHex, Check::kLabelled, Check::kShort, Check::kShorter,
                            Check::kChain, Check::kMerkle, Check::kCommitment, Check::kBalance}) {
    CampaignOptions options = against_sender();
    for (const bool timed : {false, true}) {
      options.timed = timed;
      const CampaignResult result = run_campaign<Fees>(options, {.check = check});
      EXPECT_EQ(result.finding ? result.finding->property : "", "cheap") << to_text(check) << timed;
    }
    options.runs = 300;
    EXPECT_FALSE(run_campaign<Fees>(options, {.check = check, .fixed = true}).finding) << to_text(check);
  }
}

TEST(Story, AMoveCanBeTurnedOff) {
  EXPECT_FALSE(run_campaign<Fees>(against_sender("fit_digests"), {}).finding);
  EXPECT_TRUE(run_campaign<Fees>(against_sender("rewind"), {}).finding);
}

}  // namespace
}  // namespace parley::faults::fees
