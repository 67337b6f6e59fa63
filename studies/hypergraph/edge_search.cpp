#include "studies/hypergraph/edge_search.hpp"

#include <algorithm>

#include "studies/common/state_search.hpp"
#include "studies/hypergraph/edge_moves.hpp"

namespace parley::hypergraph {

namespace {

bool has_cheaters_fork(const EdgeCase& edge, const EdgeState& state) {
  for (std::uint32_t a = 0; a < state.count; ++a)
    for (std::uint32_t b = 0; b < a; ++b)
      if (state.leaves[a].proposer == state.leaves[b].proposer && !edge.is_honest(state.leaves[a].proposer) &&
          sequence_of(state, a) == sequence_of(state, b))
        return true;
  return false;
}

bool has_withheld_certificate(const EdgeCase& edge, const EdgeState& state) {
  for (std::uint32_t epoch = 0; epoch < edge.epochs; ++epoch) {
    const auto& held = state.certificates[epoch];
    if (std::any_of(held.begin(), held.end(), [](LeafSet root) { return root != 0; })) continue;
    for (const LeafSet root : state.signed_roots[epoch])
      if (is_certifiable(edge, state, epoch, root)) return true;
  }
  return false;
}

bool has_split_epoch(const EdgeCase& edge, const EdgeState& state) {
  for (std::uint32_t epoch = 0; epoch < edge.epochs; ++epoch) {
    LeafSet first = 0;
    for (const LeafSet root : state.signed_roots[epoch]) {
      if (root == 0) continue;
      if (first != 0 && root != first) return true;
      first = root;
    }
  }
  return false;
}

// The violation at the end of a run, with the steps that lead to it.
EdgeViolation violation_of(const EdgeCase& edge, const std::vector<EdgeKey>& run) {
  std::string opening = "opening balances:";
  for (std::uint32_t party = 0; party < edge.parties; ++party)
    opening += " " + party_name(edge, party) + " " + std::to_string(edge.opening[party]);
  std::vector<std::string> lines{opening + " (A, B, C honest; X, Y, Z cheat)"};
  for (std::size_t at = 1; at < run.size(); ++at) {
    std::vector<EdgeStep> steps;
    append_steps(edge, unpack(run[at - 1]), steps);
    const auto leads_there = [&](const EdgeStep& step) { return pack(canonical(step.after)) == run[at]; };
    lines.push_back(step_text(edge, *std::ranges::find_if(steps, leads_there)));
  }
  ClosingCounts uncounted;
  EdgeViolation violation = check_state(edge, unpack(run.back()), uncounted).value();
  violation.lines.insert(violation.lines.begin(), lines.begin(), lines.end());
  return violation;
}

}  // namespace

EdgeSearch search_edge(const EdgeCase& edge, std::uint64_t most_states, const StudyConditions& conditions) {
  EdgeSearch found;
  std::vector<EdgeStep> steps;
  const auto expand = [&](const EdgeKey& key, std::vector<EdgeKey>& next) {
    steps.clear();
    append_steps(edge, unpack(key), steps);
    found.steps += steps.size();
    for (const EdgeStep& step : steps) next.push_back(pack(canonical(step.after)));
  };
  const auto violates = [&](const EdgeKey& key) {
    const EdgeState state = unpack(key);
    found.forked += has_cheaters_fork(edge, state) ? 1U : 0U;
    found.withheld += has_withheld_certificate(edge, state) ? 1U : 0U;
    found.split += has_split_epoch(edge, state) ? 1U : 0U;
    return check_state(edge, state, found.closings).has_value();
  };
  const auto search = studies::search_states(pack(EdgeState{}), expand, violates, most_states, conditions);
  found.states = search.states;
  found.complete = search.outcome == explore::Outcome::kExhausted;
  found.out_of_room = search.outcome == explore::Outcome::kMaxStates || search.outcome == explore::Outcome::kMemory;
  if (!search.run.empty()) found.violation = violation_of(edge, search.run);
  return found;
}

}  // namespace parley::hypergraph
