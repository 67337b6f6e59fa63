#include "experiment/exploration/tour_search.hpp"

#include <algorithm>

#include "checker/explore/search.hpp"
#include "experiment/exploration/choose_search.hpp"
#include "experiment/exploration/faulty_sets.hpp"

namespace parley::cli {
namespace {

// A witness that the unfinished search has found stays valid.
void keep_earlier_witnesses(VerbResult earlier, VerbResult& result) {
  for (const PropertyVerdict& witnessed : earlier.verdicts)
    for (PropertyVerdict& verdict : result.verdicts)
      if (verdict.property == witnessed.property && verdict.verdict == Verdict::kUnknown &&
          witnessed.verdict == Verdict::kHolds)
        verdict = witnessed;
  for (KeptTrace& kept : earlier.traces)
    if (std::ranges::count(result.traces, kept.name, &KeptTrace::name) == 0) result.traces.push_back(std::move(kept));
  result.metrics.merge(earlier.metrics);
  result.seconds += earlier.seconds;
}

}  // namespace

VerbResult explore_for_tour(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions options) {
  constexpr std::uint64_t kMemoryMib = 384;
  options.max_memory_mib = kMemoryMib;
  VerbResult full = explore_faulty_sets(entry, experiment, options);
  const auto ran_out = [](const PropertyVerdict& verdict) { return verdict.reason == VerdictReason::kMemory; };
  if (is_bounded_result(full) || std::ranges::none_of(full.verdicts, ran_out) ||
      std::ranges::any_of(full.traces, &KeptTrace::counterexample))
    return full;
  options.engine = "bounded";
  options.walks = 0;  // the tour has a campaign of its own
  VerbResult bounded = explore_faulty_sets(entry, experiment, options);
  keep_earlier_witnesses(std::move(full), bounded);
  return bounded;
}

}  // namespace parley::cli
