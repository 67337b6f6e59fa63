// The binary agreement of Mostefaoui, Moumen and Raynal, with the Conf exchange that examples/flaws/mmr shows it needs.
//
// Any two sets of n - t Aux messages share a correct sender, so at most one bit can be anyone's only value in a round.
// If a process decides that bit, the coin shows it too, and all correct processes take it into the next round.
#include "protocols/consensus/common_subset/handlers.hpp"

namespace parley::common_subset {
namespace {

Bits only(bool bit) {
  return bit ? Bits::kOne : Bits::kZero;
}

Bits united(Bits first, Bits second) {
  return static_cast<Bits>(static_cast<std::uint8_t>(first) | static_cast<std::uint8_t>(second));
}

// The bits of n - t votes that lie within bin_values; none while there are fewer.
Bits gathered(const Config& config, const Votes<Bits>& votes, Bits bin_values) {
  Bits all = Bits::kNone;
  std::uint64_t voters = 0;
  for (const auto& [bits, count] : votes.counts) {
    if (united(bits, bin_values) != bin_values) continue;
    all = united(all, bits);
    voters += count;
  }
  if (voters < Committee(config).total() - config.t) return {};
  return all;
}

void support(const Instance& at, Round round, bool bit) {
  if (at.agreement.rounds[round].supporters[bit ? 1 : 0].contains(at.context.self())) return;
  announce(at, BVal{at.proposer, round, bit});
}

void decide(const Instance& at, bool bit) {
  if (at.agreement.decision) return;
  at.agreement.decision = bit;
  announce(at, Done{at.proposer, bit});
}

// Goes as far in the present round as the messages allow, and returns whether the next one has begun.
bool play_round(const Instance& at) {
  const Round number = at.agreement.round;
  RoundState& round = at.agreement.rounds[number];
  const ProcessId self = at.context.self();
  if (round.bin_values == Bits::kNone) return false;
  if (!round.aux.voters.contains(self)) announce(at, Aux{at.proposer, number, round.bin_values != Bits::kZero});

  const Bits seen = gathered(at.config, round.aux, round.bin_values);
  if (seen == Bits::kNone) return false;
  if (!round.conf.voters.contains(self)) announce(at, Conf{at.proposer, number, seen});

  const CommonCoinName name{at.proposer.value, number};
  if (round.values == Bits::kNone) {
    round.values = gathered(at.config, round.conf, round.bin_values);
    if (round.values == Bits::kNone) return false;
    announce(at, at.context.sign(name));
  }

  const std::optional<std::uint32_t> tossed = toss_coin(at.config, name, round.shares, at.context);
  if (!tossed) return false;
  const bool coin = *tossed % 2 == 1;
  if (round.values == only(coin)) decide(at, coin);
  support(at, ++at.agreement.round, round.values == Bits::kBoth ? coin : round.values == Bits::kOne);
  return true;
}

}  // namespace

// Also in rounds that this process has left, where slower ones may need its support.
void handle(const Instance& at, ProcessId from, const BVal& vote) {
  if (at.agreement.is_over) return;
  RoundState& round = at.agreement.rounds[vote.round];
  ProcessSet& supporters = round.supporters[vote.bit ? 1 : 0];
  supporters.insert(from);
  const Committee committee = at.config;
  if (committee.weight(supporters) > at.config.t) support(at, vote.round, vote.bit);
  if (committee.weight(supporters) > 2 * at.config.t) round.bin_values = united(round.bin_values, only(vote.bit));
}

void handle(const Instance& at, ProcessId from, const Aux& aux) {
  count(at.config, at.agreement.rounds[aux.round].aux, from, only(aux.bit));
}

void handle(const Instance& at, ProcessId from, const Conf& conf) {
  count(at.config, at.agreement.rounds[conf.round].conf, from, conf.bits);
}

void handle(const Instance& at, ProcessId, const CoinShare& share) {
  at.agreement.rounds[share.statement().round].shares.add(at.config, share);
}

// After 2t + 1 of these, t + 1 reach every correct process, so nobody needs another round.
void handle(const Instance& at, ProcessId from, const Done& done) {
  const std::uint64_t voters = count(at.config, at.agreement.done, from, done.bit);
  if (voters > at.config.t) decide(at, done.bit);
  if (voters > 2 * at.config.t) at.agreement.is_over = true;
}

void provide_input(const Instance& at, bool bit) {
  if (at.agreement.round != 0 || at.agreement.is_over) return;
  support(at, ++at.agreement.round, bit);
  advance(at);
}

void advance(const Instance& at) {
  while (at.agreement.round != 0 && !at.agreement.is_over && play_round(at)) continue;
  if (at.agreement.is_over) at.agreement.rounds.clear();
}

}  // namespace parley::common_subset
