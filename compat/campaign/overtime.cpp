#include "compat/campaign/overtime.hpp"

#include <algorithm>

namespace parley::faults {

bool Overtime::goes_on(std::uint64_t now, const std::vector<std::uint64_t*>& dues) {
  // One period lets a timeout take effect, and a second shows whether the timers that it set are long too.
  if (skips_ < kMostSkips && skip(now, dues)) periods_left_ = 2;
  if (periods_left_ == 0 || periods_ == kMostPeriods || (periods_ == 0 && dues.empty())) return false;
  --periods_left_;
  ++periods_;
  seen_.clear();
  for (const std::uint64_t* due : dues) seen_.push_back(*due);
  std::ranges::sort(seen_);
  return true;
}

bool Overtime::skip(std::uint64_t now, const std::vector<std::uint64_t*>& dues) {
  constexpr std::uint64_t kSkipsToLatest = 8;
  std::vector<std::uint64_t*> dormant;
  for (std::uint64_t* due : dues)
    if (*due > now && std::ranges::binary_search(seen_, *due)) dormant.push_back(due);
  if (dormant.empty()) return false;
  const auto [earliest, latest] = std::ranges::minmax(dormant, {}, [](const std::uint64_t* due) { return *due; });
  // Many earlier timers must not use up the skips before the latest goes off.
  least_skip_ = std::max(least_skip_, (*latest - now) / kSkipsToLatest);
  const std::uint64_t ticks = std::max(least_skip_, *earliest - now);
  for (std::uint64_t* due : dormant) *due -= std::min(ticks, *due - now);
  ++skips_;
  return true;
}

}  // namespace parley::faults
