#include "studies/hypergraph/pair_model.hpp"

#include <algorithm>

#include "studies/common/state_search.hpp"
#include "studies/hypergraph/pair_state.hpp"

namespace parley::hypergraph {

namespace {

std::vector<std::string> run_of(const PairCase& pair, const std::vector<std::uint64_t>& run) {
  std::vector<std::string> lines{"A is to pay X in the first hyperedge (window " + std::to_string(pair.first_window) +
                                 "), X to pay B in the second (window " + std::to_string(pair.second_window) +
                                 "); cheaters: " + cheaters_text(pair.cheaters)};
  for (std::size_t at = 1; at < run.size(); ++at) {
    std::vector<PairStep> steps;
    append_steps(pair, unpack(run[at - 1]), steps);
    lines.push_back(std::ranges::find(steps, run[at], [](const PairStep& step) { return pack(step.after); })->text);
  }
  lines.push_back(loser(pair, unpack(run.back())));
  return lines;
}

void count(const PairCase& pair, const PairState& state, PairSearch& found) {
  ++found.settled;
  const LeafStatus first = state.edges[0].leaf;
  const LeafStatus second = state.edges[1].leaf;
  if (first == LeafStatus::paid && second == LeafStatus::paid) ++found.paid;
  const bool a_waits = first == LeafStatus::held && (pair.cheaters & kPayer) == 0;
  const bool x_waits = second == LeafStatus::held && (pair.cheaters & kIntermediary) == 0;
  if (!state.is_public && (a_waits || x_waits)) ++found.held;
}

}  // namespace

PairSearch search_pair(const PairCase& pair, const StudyConditions& conditions) {
  PairSearch found;
  const auto expand = [&](std::uint64_t key, std::vector<std::uint64_t>& next) {
    std::vector<PairStep> steps;
    append_steps(pair, unpack(key), steps);
    for (const PairStep& step : steps) next.push_back(pack(step.after));
  };
  const auto has_loser = [&](std::uint64_t key) {
    const PairState state = unpack(key);
    if (!state.edges[0].settled || !state.edges[1].settled) return false;
    count(pair, state, found);
    return !loser(pair, state).empty();
  };
  const auto search = studies::search_states(pack(PairState{}), expand, has_loser, 0, conditions);
  found.states = search.states;
  found.complete = search.outcome == explore::Outcome::kExhausted;
  if (!search.run.empty()) found.violation = run_of(pair, search.run);
  return found;
}

std::string cheaters_text(std::uint32_t cheaters) {
  std::string text;
  if ((cheaters & kPayer) != 0) text += "A";
  if ((cheaters & kIntermediary) != 0) text += "X";
  if ((cheaters & kPayee) != 0) text += "B";
  return text.empty() ? "none" : text;
}

}  // namespace parley::hypergraph
