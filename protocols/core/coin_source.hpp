// Where a run's symbolic common coins come from (coin.hpp). A coin's name has one value throughout a run.
#pragma once

#include <cstdint>
#include <vector>

namespace parley {

struct CoinSource {
  struct Coin {
    std::uint64_t instance = 0;
    std::uint64_t round = 0;
    std::uint32_t value = 0;
  };

  std::uint64_t seed = 0;  // beside the configuration's, for the coins that are not listed
  std::vector<Coin> listed = {};
  bool lists_all = false;        // a new coin is listed with the value 0, so that a search can vary it
  std::uint64_t tosses = 0;      // so far
  std::uint64_t last_label = 0;  // Choices::note of the latest toss
};

}  // namespace parley
