// The readability order: an order indeed, with the pairs that the card names, and where closure and order do not part.
#include "studies/light_cone/model/readability.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <gtest/gtest.h>
#include <map>
#include <vector>

#include "studies/light_cone/model/matrix.hpp"

namespace parley::light_cone {
namespace {

std::vector<Configuration> all() {
  std::vector<Configuration> configurations;
  for (std::uint32_t closure = 0; closure < kClosures; ++closure)
    for (std::uint32_t order = 0; order < kOrders; ++order)
      configurations.push_back({static_cast<Closure>(closure), static_cast<Order>(order)});
  return configurations;
}

TEST(Readability, IsAPreorder) {
  for (const Configuration& a : all()) {
    EXPECT_TRUE(can_read(a, a));
    for (const Configuration& b : all())
      for (const Configuration& c : all())
        if (can_read(a, b) && can_read(b, c)) {
          EXPECT_TRUE(can_read(a, c));
        }
  }
}

TEST(Readability, NamedPairs) {
  const Configuration eventual{Closure::none, Order::hash};
  const Configuration last_writer{Closure::none, Order::timestamp};
  const Configuration causal{Closure::full, Order::hash};
  const Configuration causal_plus{Closure::full, Order::topological};
  const Configuration serialized{Closure::none, Order::serializer};
  for (const Configuration& writer : all()) EXPECT_TRUE(can_read(eventual, writer));
  EXPECT_FALSE(can_read(causal, last_writer));
  EXPECT_FALSE(can_read(last_writer, causal));  // nobody kept a clock
  EXPECT_TRUE(can_read(causal_plus, causal));   // the closure has kept what the order needs
  EXPECT_TRUE(can_read(causal_plus, serialized));
  EXPECT_FALSE(can_read(serialized, causal_plus));  // real time is lost
}

// Three events with everything that could be known of them; numbers name events, and whose number is higher has the
// greater hash.
constexpr std::uint32_t kEvents = 3;
using Events = std::uint32_t;
struct History {
  std::array<std::uint32_t, kEvents> writer = {}, key = {}, clock = {}, serial = {};
  std::array<Events, kEvents> own = {}, reads = {}, past = {};

  Events of_key(std::uint32_t of) const {
    Events found = 0;
    for (std::uint32_t event = 0; event < kEvents; ++event) found |= key[event] == of ? 1U << event : 0U;
    return found;
  }
};

// Every history in which a writer has read any of the earlier events.
std::vector<History> every_history() {
  std::vector<History> histories;
  std::array<std::uint32_t, kEvents> serial{0, 1, 2};
  do {
    std::array<std::uint32_t, kEvents> clock{0, 1, 2};
    do {
      for (std::uint32_t bits = 0; bits < 512; ++bits) {
        History history;
        history.serial = serial;
        history.clock = clock;
        for (std::uint32_t event = 0; event < kEvents; ++event) {
          history.writer[event] = bits >> event & 1;
          history.key[event] = bits >> (3 + event) & 1;
        }
        for (std::uint32_t at = 0; at < kEvents; ++at) {  // in real time
          const auto event = static_cast<std::size_t>(std::ranges::find(serial, at) - serial.begin());
          for (std::uint32_t other = 0; other < kEvents; ++other) {
            if (serial[other] >= at) continue;
            if (history.writer[other] == history.writer[event]) history.own[event] |= 1U << other;
            if ((bits >> (6 + serial[other] + at - 1) & 1) != 0) history.reads[event] |= 1U << other;
          }
          history.past[event] = history.own[event] | history.reads[event];
          for (std::uint32_t other = 0; other < kEvents; ++other)
            if ((history.past[event] >> other & 1) != 0) history.past[event] |= history.past[other];
        }
        histories.push_back(history);
      }
    } while (std::ranges::next_permutation(clock).found);
  } while (std::ranges::next_permutation(serial).found);
  return histories;
}

std::vector<std::uint32_t> stored(const History& history, MetadataSet kept) {
  std::vector<std::uint32_t> data;
  for (std::uint32_t event = 0; event < kEvents; ++event) {
    data.push_back(history.key[event]);
    if ((kept & kSession) != 0) data.insert(data.end(), {history.writer[event], history.own[event]});
    if ((kept & kReads) != 0) data.push_back(history.reads[event]);
    if ((kept & kKeyPast) != 0) data.push_back(history.past[event] & history.of_key(history.key[event]));
    if ((kept & kPast) != 0) data.push_back(history.past[event]);
    if ((kept & kClock) != 0) data.push_back(history.clock[event]);
    if ((kept & kSerial) != 0) data.push_back(history.serial[event]);
  }
  return data;
}

Events needed(const History& history, Closure closure, std::uint32_t event) {
  switch (closure) {
    case Closure::process:
      return history.own[event];
    case Closure::writes_follow_reads:
      return history.reads[event];
    case Closure::per_key:
      return history.past[event] & history.of_key(history.key[event]);
    case Closure::full:
      return history.past[event];
    default:
      return 0;
  }
}

// Greater events are shown first; of trivial, all that no visible one follows.
std::uint32_t rank(const History& history, Order order, std::uint32_t event) {
  switch (order) {
    case Order::timestamp:
      return history.clock[event];
    case Order::topological:
      return static_cast<std::uint32_t>(std::popcount(history.past[event])) * kEvents + event;
    case Order::process:
      return history.writer[event] * kEvents + static_cast<std::uint32_t>(std::popcount(history.own[event]));
    case Order::serializer:
      return history.serial[event];
    default:
      return event;
  }
}

Events shown(const History& history, const Configuration& reader, Events received, std::uint32_t key) {
  for (Events before = 0; before != received;) {
    before = received;
    for (std::uint32_t event = 0; event < kEvents; ++event)
      if ((needed(history, reader.closure, event) & ~before) != 0) received &= ~(1U << event);
  }
  const Events visible = received & history.of_key(key);
  Events greatest = visible;
  for (std::uint32_t one = 0; one < kEvents; ++one)
    for (std::uint32_t other = 0; other < kEvents; ++other) {
      if ((visible >> one & visible >> other & 1) == 0 || one == other) continue;
      const bool is_less = reader.order == Order::trivial
                               ? (history.past[other] >> one & 1) != 0
                               : rank(history, reader.order, one) < rank(history, reader.order, other);
      if (is_less) greatest &= ~(1U << one);
    }
  return greatest;
}

// Whether what is stored tells all that the reader would show, whatever it has received.
bool suffices(const std::vector<History>& histories, const Configuration& reader, MetadataSet kept) {
  std::map<std::vector<std::uint32_t>, std::vector<Events>> answers;
  for (const History& history : histories) {
    std::vector<Events> answer;
    for (Events received = 1; received < 1U << kEvents; ++received)
      for (std::uint32_t key = 0; key < 2; ++key) answer.push_back(shown(history, reader, received, key));
    const auto [known, is_new] = answers.try_emplace(stored(history, kept), answer);
    if (!is_new && known->second != answer) return false;
  }
  return true;
}

TEST(Readability, WhatIsKeptDeterminesWhatIsShown) {
  const std::vector<History> histories = every_history();
  for (const Configuration& reader : all())
    EXPECT_TRUE(suffices(histories, reader, kept_by(reader))) << to_string(reader.closure) << to_string(reader.order);
}

TEST(Readability, WithoutWhatItNeedsAConfigurationCannotTell) {
  const std::vector<History> histories = every_history();
  constexpr MetadataSet kEverything = kSession | kReads | kKeyPast | kPast | kClock | kSerial;
  EXPECT_TRUE(suffices(histories, {Closure::none, Order::hash}, 0));
  EXPECT_FALSE(suffices(histories, {Closure::process, Order::hash}, kReads | kClock));
  EXPECT_FALSE(suffices(histories, {Closure::writes_follow_reads, Order::hash}, kSession | kKeyPast));
  EXPECT_FALSE(suffices(histories, {Closure::per_key, Order::hash}, kSession | kClock));
  EXPECT_FALSE(suffices(histories, {Closure::full, Order::hash}, kSession | kKeyPast));
  EXPECT_FALSE(suffices(histories, {Closure::none, Order::trivial}, kSession | kClock));
  EXPECT_FALSE(suffices(histories, {Closure::none, Order::topological}, kSession | kKeyPast));
  EXPECT_FALSE(suffices(histories, {Closure::none, Order::process}, kReads | kClock));
  EXPECT_FALSE(suffices(histories, {Closure::none, Order::timestamp}, kEverything & ~kClock));
  EXPECT_FALSE(suffices(histories, {Closure::none, Order::serializer}, kEverything & ~kSerial));
}

// "An order that refines causality supplies closure that the filter did not ask for".
TEST(Readability, AnOrderThatRefinesCausalitySuppliesEveryClosure) {
  for (const Configuration& writer : all()) {
    const Configuration reader{Closure::full, writer.order};
    EXPECT_EQ(can_read(reader, writer), refines_causality(writer.order) || writer.closure == Closure::full);
  }
}

TEST(Readability, TablesCountEveryPairOnce) {
  const std::vector<StudyTable> tables = readability_tables();
  ASSERT_EQ(tables.size(), 2U);
  EXPECT_EQ(tables[0].rows.size(), 36U);
  std::uint64_t reads = 0;
  for (const auto& row : tables[0].rows) reads += std::get<std::uint64_t>(row.at(3));
  std::uint64_t pairs = 0;
  std::uint64_t readable = 0;
  for (const auto& row : tables[1].rows) {
    pairs += std::get<std::uint64_t>(row.at(2));
    readable += std::get<std::uint64_t>(row.at(3));
  }
  EXPECT_EQ(pairs, 36U * 36U);
  EXPECT_EQ(readable, reads);
}

}  // namespace
}  // namespace parley::light_cone
