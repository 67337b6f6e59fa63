// Decides small histories of transactions by executing them in every order. It knows nothing of dependency graphs.
#pragma once

#include <algorithm>

#include "checker/history/transactions/history.hpp"
#include "checker/history/transactions/models.hpp"

namespace parley::txn {

// For read committed and above.
class ExecutionOracle {
 public:
  ExecutionOracle(const History& history, const Model& model) : history_(history), model_(model) {}

  // Whether the commits so far can be continued to a valid execution.
  bool accepts() {
    bool is_complete = true;
    for (Id id = 0; id < history_.size(); ++id) {
      const Transaction& next = history_.transactions[id];
      if (next.status == Status::kAborted || place_of(id) < order_.size()) continue;
      is_complete = is_complete && next.status != Status::kCommitted;
      if (!can_commit(id)) continue;
      order_.push_back(id);
      states_.push_back(states_.back());
      for (const Step& step : history_.steps_of(next)) apply(step, states_.back());
      if (accepts()) return true;
      order_.pop_back();
      states_.pop_back();
    }
    return is_complete;
  }

 private:
  using State = std::vector<std::vector<Id>>;  // by key

  std::size_t place_of(Id id) const { return static_cast<std::size_t>(std::ranges::find(order_, id) - order_.begin()); }

  void apply(const Step& step, State& state) const {
    if (!step.writes) return;
    if (!history_.has_lists) state[step.key].clear();
    state[step.key].push_back(history_.items_of(step)[0]);
  }

  bool returns(const Step& read, const State& state) const {
    return std::ranges::equal(history_.items_of(read), state[read.key]);
  }

  bool can_commit(Id id) const {
    const Transaction& next = history_.transactions[id];
    std::size_t oldest = 0;  // of the states that it may start from
    for (Id other = 0; other < id && model_.order != Order::kNone; ++other) {
      const Transaction& earlier = history_.transactions[other];
      const bool is_before = model_.order == Order::kRealTime && earlier.completed < next.invoked;
      if (earlier.status == Status::kCommitted && (is_before || earlier.session == next.session))
        oldest = std::max(oldest, place_of(other) + 1);
    }
    if (oldest > order_.size()) return false;
    if (next.status != Status::kCommitted) return true;
    if (model_.extra == Extra::kLostUpdate && !has_stable_cursors(history_.steps_of(next))) return false;
    if (model_.level < Level::kSnapshot) return reads_committed_states(history_.steps_of(next));
    for (std::size_t at = model_.level == Level::kSnapshot ? oldest : order_.size(); at <= order_.size(); ++at)
      if (runs_on_snapshot(next, states_[at])) return true;
    return false;
  }

  // The last read of a key before its first write must return what that write replaces.
  bool has_stable_cursors(std::span<const Step> steps) const {
    std::vector<bool> is_stale(history_.keys.size());
    std::vector<bool> is_written(history_.keys.size());
    for (const Step& step : steps) {
      if (step.writes && is_stale[step.key]) return false;
      if (step.writes) is_written[step.key] = true;
      if (!is_written[step.key]) is_stale[step.key] = !returns(step, states_.back());
    }
    return true;
  }

  bool runs_on_snapshot(const Transaction& next, const State& snapshot) const {
    State state = snapshot;
    for (const Step& step : history_.steps_of(next)) {
      if (step.writes ? snapshot[step.key] != states_.back()[step.key] : !returns(step, state)) return false;
      apply(step, state);
    }
    return true;
  }

  // The first state that includes every commit to the key which these steps have read from.
  std::size_t first_state_after(std::span<const Step> steps, Id key) const {
    std::size_t first = 0;
    for (const Step& step : steps)
      for (const Id item : history_.items_of(step)) {
        std::size_t at = 0;
        while (at < states_.size() && std::ranges::count(states_[at][step.key], item) == 0) ++at;
        if (at < states_.size() && states_[at][key] != states_[at - 1][key]) first = std::max(first, at);
      }
    return first;
  }

  bool reads_committed_states(std::span<const Step> steps) const {
    const bool is_atomic = model_.level == Level::kReadAtomic;
    std::vector<State> own{states_.back()};
    for (std::size_t at = 0; at < steps.size(); ++at) {
      const Step& step = steps[at];
      apply(step, own.emplace_back(own.back()));
      const auto fits = [&](const State& state) { return returns(step, state); };
      if (step.writes || fits(own.back()) || (!is_atomic && std::ranges::any_of(own, fits))) continue;
      if (is_atomic && own.back()[step.key] != own.front()[step.key]) return false;
      const std::size_t first =
          model_.level == Level::kCommitted ? 0 : first_state_after(is_atomic ? steps : steps.first(at), step.key);
      if (std::ranges::none_of(std::span(states_).subspan(first), fits)) return false;
    }
    return true;
  }

  const History& history_;
  const Model& model_;
  std::vector<Id> order_;
  std::vector<State> states_{State(history_.keys.size())};  // before the first commit, and after each
};

}  // namespace parley::txn
