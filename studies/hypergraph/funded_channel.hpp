// A two-party channel of a published payment network.
#pragma once

#include <cstdint>

namespace parley::hypergraph {

// Networks publish capacities but not balances, so each end starts with half.
struct FundedChannel {
  std::uint32_t a = 0;
  std::uint32_t b = 0;
  std::uint64_t capacity = 0;
  bool a_disabled = false;  // that end sends nothing
  bool b_disabled = false;
};

}  // namespace parley::hypergraph
