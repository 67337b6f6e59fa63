// The links that a healthy phase leaves cut.
#include "checker/campaign/monitors/healing.hpp"

namespace parley::faults::campaign {

CutLinks draw_cut_links(Execution& run) {
  if (!run.model.loses || !is_live_with_quorum<Faulty>(run.config())) return {};
  const std::uint32_t servers = run.space().n;
  const std::uint32_t quorum = declared_quorum<Faulty>(run.config());
  ProcessSet core = ProcessSet::first(servers);
  discounted(run.config().plan, true).for_each([&](ProcessId id) { core.erase(id); });
  if (core.size() != quorum) return {};  // the monitor must expect nothing of those outside
  CutLinks links;
  for (std::uint32_t low = 0; low < servers; ++low)
    for (std::uint32_t high = low + 1; high < servers; ++high)
      if (!(core.contains(ProcessId{low}) && core.contains(ProcessId{high})) && run.rng.below(3) != 0)
        links.emplace_back(low, high);
  return links;
}

}  // namespace parley::faults::campaign
