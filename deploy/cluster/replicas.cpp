#include "deploy/cluster/replicas.hpp"

#include <fmt/format.h>
#include <unordered_map>

#include "experiment/evidence.hpp"
#include "protocols/core/problems/replicated_log.hpp"

namespace parley::deploy {

PropertyVerdict compare_replicas(const std::vector<AppliedEntries>& applied, const ProcessSet& correct) {
  const PropertyInfo& property = problems::ReplicatedLog::kProperties[problems::ReplicatedLog::kStateMachineSafety];
  PropertyVerdict verdict{std::string(property.name), Verdict::kHolds};
  std::unordered_map<std::uint64_t, std::pair<ProcessId, std::uint32_t>> first_applied;  // by index
  std::uint64_t fork = UINT64_MAX;
  for (const AppliedEntries& entries : applied) {
    for (std::size_t at = 0; at < entries.digests.size() && correct.contains(entries.server); ++at) {
      const std::uint64_t index = entries.first_index + at;
      const auto [other, digest] = first_applied.try_emplace(index, entries.server, entries.digests[at]).first->second;
      if (digest == entries.digests[at] || index >= fork) continue;
      fork = index;
      verdict.verdict = Verdict::kViolated;
      verdict.note = fmt::format("servers {} and {} applied different entries at index {}; --traces shows how",
                                 other.value, entries.server.value, index);
    }
  }
  if (verdict.verdict == Verdict::kHolds) verdict.note = fmt::format("at {} indexes", first_applied.size());
  experiment::require_evidence(property, !first_applied.empty(), verdict);
  return verdict;
}

}  // namespace parley::deploy
