// What a channel owes a correct party: its deposit, plus the payments whose preimages it gave away, minus its own
// payments whose preimages were revealed.
#pragma once

#include "protocols/channels/lightning/transactions.hpp"
#include "protocols/core/hash.hpp"

namespace parley::lightning {

// By parties.
struct Offered {
  Digest hash;
  Amount amount = 0;
};
struct Fulfilled {
  Digest hash;
  Amount amount = 0;
};
struct Learned {
  Digest preimage;
};
struct PeerRejected {};
// By the chain. `absent` has the parties that have ever left more than offline_blocks blocks in a row unanswered.
struct Mined {
  Ledger ledger;
  ProcessSet absent;
};
using Output = std::variant<Offered, Fulfilled, Learned, PeerRejected, Mined>;

struct ChannelFunds {
  enum Property : std::uint8_t { kNoLoss, kConservation, kFinality, kCooperation, kPayment, kSettlement };
  static constexpr std::array kProperties{
      PropertyInfo{"no_loss", PropertyKind::kAlways,
                   "a correct party that misses at most offline_blocks blocks in a row loses no funds",
                   "a closed channel with such a party"},
      PropertyInfo{"conservation", PropertyKind::kAlways, "a closed channel's outputs add up to the deposits",
                   "a closed channel"},
      PropertyInfo{"finality", PropertyKind::kAlways, "the chain never takes back a block", "a block"},
      PropertyInfo{"cooperation", PropertyKind::kAlways, "a correct party never rejects a correct peer's message",
                   "a payment between correct parties"},
      PropertyInfo{"payment", PropertyKind::kSometimes, "some payment is fulfilled"},
      PropertyInfo{"settlement", PropertyKind::kEventually, "such a party is paid all its funds on the chain",
                   "a closed channel with such a party"}};

  ProcessSet correct;
  Amount deposit = 0;
  std::array<std::map<Digest, Amount>, 2> offered = {};
  std::array<std::map<Digest, Amount>, 2> fulfilled = {};
  std::set<Digest> revealed = {};  // the hashes
  Mined last = {};
  PropertySet violations = {};

  bool is_protected(ProcessId party) const {
    return correct.contains(kChain) && correct.contains(party) && !last.absent.contains(party);
  }
  bool are_both_correct() const { return correct.size() == 3; }

  std::int64_t unpaid(ProcessId party) const {
    std::int64_t owed = deposit;
    for (const auto& [hash, amount] : fulfilled[party.value]) owed += amount;
    for (const auto& [hash, amount] : offered[party.value]) owed -= revealed.contains(hash) ? amount : 0;
    return owed - last.ledger.paid[party.value];
  }

  // A payment lasts until its payer has the preimage.
  static std::optional<Operation> operation_of(const Output& output) {
    if (const auto* offer = std::get_if<Offered>(&output)) return Operation{hash64(offer->hash), false};
    if (const auto* learned = std::get_if<Learned>(&output)) return Operation{hash64(hash_of(learned->preimage)), true};
    return std::nullopt;
  }

  void observe(ProcessId who, const Output& output) {
    if (const auto* offer = std::get_if<Offered>(&output)) offered[who.value][offer->hash] = offer->amount;
    if (const auto* taken = std::get_if<Fulfilled>(&output)) fulfilled[who.value][taken->hash] = taken->amount;
    if (const auto* learned = std::get_if<Learned>(&output)) revealed.insert(hash_of(learned->preimage));
    if (std::holds_alternative<PeerRejected>(output) && are_both_correct()) violations.insert(kCooperation);
    if (const auto* mined = std::get_if<Mined>(&output)) {
      for (const Digest& preimage : mined->ledger.preimages) revealed.insert(hash_of(preimage));
      if (mined->ledger.height < last.ledger.height) violations.insert(kFinality);
      last = *mined;
    }
    if (!last.ledger.holder) return;
    std::int64_t locked = 0;
    for (const auto& [index, unspent] : last.ledger.outputs) locked += unspent.amount;
    if (locked + last.ledger.paid[0] + last.ledger.paid[1] != 2 * std::int64_t{deposit})
      violations.insert(kConservation);
    for (const ProcessId party : {ProcessId{0}, ProcessId{1}})
      if (is_protected(party) && unpaid(party) > locked) violations.insert(kNoLoss);
  }

  PropertySet tested_by(ProcessId, const Output& output) const {
    const auto* mined = std::get_if<Mined>(&output);
    const bool is_closed = mined != nullptr && mined->ledger.holder;
    const auto is_owed = [&](ProcessId party) { return is_protected(party) && !mined->absent.contains(party); };
    return PropertySet::of_if(mined != nullptr, kFinality) | PropertySet::of_if(is_closed, kConservation) |
           PropertySet::of_if(is_closed && (is_owed({0}) || is_owed({1})), kNoLoss, kSettlement) |
           PropertySet::of_if(std::holds_alternative<Learned>(output) && are_both_correct(), kCooperation);
  }

  PropertySet untestable() const { return PropertySet::of_if(!are_both_correct(), kCooperation); }
  PropertySet broken() const { return violations; }
  PropertySet witnessed() const {
    return PropertySet::of_if(!revealed.empty() || !fulfilled[0].empty() || !fulfilled[1].empty(), kPayment);
  }
  PropertySet unfulfilled() const {
    const auto waits = [&](ProcessId party) {
      return is_protected(party) && (!last.ledger.holder || unpaid(party) > 0);
    };
    return PropertySet::of_if(waits({0}) || waits({1}), kSettlement);
  }
  std::array<std::pair<std::string_view, double>, 2> measures() const {
    return {{{"payments", static_cast<double>(revealed.size())}, {"penalties", last.ledger.penalties}}};
  }
};

}  // namespace parley::lightning
