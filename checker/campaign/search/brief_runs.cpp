#include "checker/campaign/search/brief_runs.hpp"

namespace parley::faults::campaign {

std::optional<std::uint32_t> short_steps(const ProtocolTable& table, const SwarmSpace& space, std::uint64_t number) {
  constexpr std::uint64_t kFirstWhole = 15;
  constexpr std::uint64_t kWholeEvery = 128;
  constexpr double kFirstShare = 0.25;  // of a usual faulty phase
  constexpr double kSharePerRun = 5e-5;
  const CampaignOptions& options = space.options;
  if (!prefers_short_runs(table) || (options.effort == 0 && options.planned_seconds == 0) || options.max_steps != 0 ||
      options.opening || number % kWholeEvery == kFirstWhole)
    return std::nullopt;
  const double share = kFirstShare + kSharePerRun * static_cast<double>(number);
  return share < 1 ? std::optional(static_cast<std::uint32_t>(share * space.max_steps())) : std::nullopt;
}

}  // namespace parley::faults::campaign
