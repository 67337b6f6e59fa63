// Two hyperedges that share one member, and the states that their members sign.
//
// The first has the processes 0 .. m and the second m .. n-1, with m = (n - 1) / 2. Process 0 is the payer, m the
// intermediary, n-1 the payee, and n the chain.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "protocols/core/ids.hpp"

namespace parley::hyperedge_transfer {

struct Config {
  std::uint32_t n = 5;
  std::uint32_t t = 4;                // every member signs every root, so any number may be Byzantine
  std::uint32_t clients = 1;          // the chain
  std::uint64_t first_deposit = 10;   // of each member of the first hyperedge
  std::uint64_t second_deposit = 10;  // and of the second
  std::uint32_t payments = 3;
  std::uint64_t amount = 2;
  std::uint64_t window_ticks = 100;  // of a dispute; 0: wait until every member has answered
  std::uint64_t patience_ticks = 5000;
};

enum class Edge : std::uint8_t { kFirst, kSecond };
inline constexpr std::array kEdges{Edge::kFirst, Edge::kSecond};

constexpr std::size_t index_of(Edge edge) {
  return edge == Edge::kFirst ? 0 : 1;
}

inline constexpr ProcessId kPayer{0};
constexpr ProcessId intermediary(const Config& config) {
  return ProcessId{(config.n - 1) / 2};
}
constexpr ProcessId payee(const Config& config) {
  return ProcessId{config.n - 1};
}
constexpr ProcessId chain_of(const Config& config) {
  return ProcessId{config.n};
}

// The two members between whom a payment moves in a hyperedge.
constexpr ProcessId sender(const Config& config, Edge edge) {
  return edge == Edge::kFirst ? kPayer : intermediary(config);
}
constexpr ProcessId receiver(const Config& config, Edge edge) {
  return edge == Edge::kFirst ? intermediary(config) : payee(config);
}

constexpr bool is_member(const Config& config, Edge edge, ProcessId process) {
  return sender(config, edge) <= process && process <= receiver(config, edge);
}
constexpr std::uint32_t member_count(const Config& config, Edge edge) {
  return receiver(config, edge).value - sender(config, edge).value + 1;
}
constexpr std::uint64_t deposit(const Config& config, Edge edge) {
  return edge == Edge::kFirst ? config.first_deposit : config.second_deposit;
}

// Funds taken from the sender. The receiver gets them for the payee's receipt, or gives them back. They never expire.
struct Hold {
  std::uint32_t payment = 0;  // from 1
  std::uint64_t amount = 0;
  friend bool operator==(const Hold&, const Hold&) = default;
};

struct Root {
  Edge edge = Edge::kFirst;
  std::uint32_t epoch = 0;             // 0 is the opening
  PerProcess<std::uint64_t> balances;  // 0 for non-members
  std::optional<Hold> hold;
  friend bool operator==(const Root&, const Root&) = default;
};

}  // namespace parley::hyperedge_transfer
