// The default load and times of lightning_network, from which its experiments derive their limits on time.
#pragma once

#include <cstdint>

namespace parley::channels {

inline constexpr std::uint32_t kDefaultPayments = 100;
inline constexpr std::uint64_t kDefaultIntervalTicks = 100;
inline constexpr std::uint64_t kDefaultPatienceTicks = 60'000;
inline constexpr std::uint64_t kDefaultBlockTicks = 600'000;

}  // namespace parley::channels
