#include "protocols/aggregation/progress.hpp"

#include <algorithm>

namespace parley::aggregation {

LastSum Progress::last() const {
  const auto found =
      std::find_if(outcomes.rbegin(), outcomes.rend(), [](const Outcome& outcome) { return !outcome.members.empty(); });
  return found == outcomes.rend() ? LastSum{} : LastSum{found->members.size(), found->sum};
}

void apply(Progress& progress, const Entered& entered) {
  progress.entered = entered.round;
}

void apply(Progress& progress, const Outcome& outcome) {
  progress.outcomes.push_back(outcome);
  progress.sums += outcome.members.empty() ? 0U : 1U;
}

void apply(Progress& progress, const KeptFrom& kept) {
  for (std::size_t at = progress.outcomes.size(); at-- > 0;) {
    Outcome& outcome = progress.outcomes[at];
    if (outcome.round >= kept.round || outcome.members.empty()) continue;
    if (outcome.sum.empty()) return;  // so are all before it
    outcome.sum = crypto::Elements();
  }
}

std::optional<Missed> missed_since(const Progress& progress, const Rejoin& rejoin) {
  constexpr std::size_t kMostElements = 1 << 16;  // and the outcome that goes beyond
  const std::vector<Outcome>& outcomes = progress.outcomes;
  std::uint64_t round = rejoin.learned;
  Missed missed;
  for (std::size_t elements = 0; round < outcomes.size() && elements < kMostElements; ++round) {
    elements += 1 + outcomes[round].sum.size();
    missed.outcomes.push_back(outcomes[round]);
  }
  if (missed.outcomes.empty()) return std::nullopt;
  missed.more = round < outcomes.size();
  return missed;
}

bool is_outcome(const Outcome& outcome, std::uint32_t length) {
  if (outcome.members.empty()) return outcome.sum.empty();
  return outcome.sum.size() == length && crypto::is_canonical(outcome.sum);
}

}  // namespace parley::aggregation
