// A Lightning channel's funds and terms, and the row of numbers that stands for it in experiments and traces.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace parley::channels {

using Msat = std::uint64_t;
inline constexpr Msat kMostMsat = 1'000'000'000'000'000;  // of a channel: 10,000 bitcoin, so that no fee overflows
inline constexpr std::uint32_t kMostNodes = 1'000'000;

// For HTLCs in one direction: the channel_update of BOLT 7 and the limits of BOLT 2.
struct Terms {
  Msat base_fee = 1000;
  std::uint64_t fee_ppm = 1;
  std::uint64_t expiry_delta = 40;
  Msat min_htlc = 1;
  Msat max_htlc = kMostMsat;
  std::uint64_t slots = 483;  // 0: disabled
  Msat max_in_flight = kMostMsat;
  friend bool operator==(const Terms&, const Terms&) = default;

  // REQUIRES: amount <= kMostMsat.
  constexpr Msat fee(Msat amount) const {
    constexpr Msat kMillion = 1'000'000;
    return base_fee + amount / kMillion * fee_ppm + amount % kMillion * fee_ppm / kMillion;
  }
  // A router needs a block to claim upstream, whatever it advertises.
  constexpr std::uint64_t safe_delta() const { return std::max<std::uint64_t>(expiry_delta, 1); }
  constexpr bool allows(Msat amount) const {
    return slots > 0 && amount > 0 && amount >= min_htlc && amount <= std::min(max_htlc, max_in_flight);
  }
};

struct TermField {
  std::string_view name;
  std::uint64_t Terms::*member;
  std::uint64_t most;
};
inline constexpr std::array kTermFields{
    TermField{"base_fee", &Terms::base_fee, UINT32_MAX},         TermField{"fee_ppm", &Terms::fee_ppm, UINT32_MAX},
    TermField{"expiry_delta", &Terms::expiry_delta, UINT16_MAX}, TermField{"min_htlc", &Terms::min_htlc, kMostMsat},
    TermField{"max_htlc", &Terms::max_htlc, kMostMsat},          TermField{"slots", &Terms::slots, UINT16_MAX},
    TermField{"max_in_flight", &Terms::max_in_flight, kMostMsat}};

struct ChannelEnd {
  std::uint32_t node = 0;
  Msat balance = 0;
  Terms terms = {};  // of the HTLCs that this end offers
};
using ChannelEnds = std::array<ChannelEnd, 2>;

constexpr Msat capacity_of(const ChannelEnds& ends) {
  return ends[0].balance + ends[1].balance;
}

// For each end: its node, its balance, and then kTermFields, of which trailing defaults may be left out.
// Named members would take several times the memory, and a document with a whole snapshot is copied often.
using ChannelRow = std::vector<std::vector<std::uint64_t>>;
inline constexpr std::string_view kChannelRowForm =
    "two ends [node, balance, base_fee, fee_ppm, expiry_delta, min_htlc, max_htlc, slots, max_in_flight], with "
    "different nodes, at most 10^15 msat, fees of 32 bits, and deltas and slots of 16; the terms are optional";

inline ChannelRow row_of(const ChannelEnds& ends) {
  ChannelRow row;
  for (const ChannelEnd& end : ends) {
    row.push_back({end.node, end.balance});
    Terms written;
    for (const TermField& field : kTermFields)
      if (written != end.terms) row.back().push_back(written.*field.member = end.terms.*field.member);
  }
  return row;
}

inline std::optional<ChannelEnds> ends_of(const ChannelRow& row) {
  if (row.size() != 2) return std::nullopt;
  ChannelEnds ends;
  for (std::size_t side = 0; side < 2; ++side) {
    const std::vector<std::uint64_t>& numbers = row[side];
    if (numbers.size() < 2 || numbers.size() > 2 + kTermFields.size()) return std::nullopt;
    if (numbers[0] >= kMostNodes || numbers[1] > kMostMsat) return std::nullopt;
    ends[side] = {static_cast<std::uint32_t>(numbers[0]), numbers[1]};
    for (std::size_t at = 2; at < numbers.size(); ++at) {
      if (numbers[at] > kTermFields[at - 2].most) return std::nullopt;
      ends[side].terms.*kTermFields[at - 2].member = numbers[at];
    }
  }
  if (ends[0].node == ends[1].node || capacity_of(ends) > kMostMsat) return std::nullopt;
  return ends;
}

}  // namespace parley::channels
