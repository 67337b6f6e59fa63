// An operation is enabled once all that returned before its invocation are ordered. The enabled operation that returns
// first is urgent. Every linearization can be rearranged to obey these rules, so the search tries no others:
//
// 1. An enabled read that matches the value is ordered at once.
// 2. A blind write covers the enabled unguarded updates: they may have happened, unseen, just before it. A covered
//    update can be dropped when it becomes urgent.
// 3. Hence an unguarded update that is covered or not urgent, and any pending update, is ordered only to be seen:
//    a completed guard must follow before the next blind write.
// 4. Of identical operations, the one that returns first is ordered first.
#include "checker/history/key_search.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>

namespace parley::history {
namespace {

using Indices = std::vector<std::uint32_t>;

struct Configuration {
  KeyValue value = {};
  Indices enabled = {};        // completed operations, in order of return
  std::uint32_t admitted = 0;  // operations below this index are enabled or ordered
  std::uint32_t covered = 0;   // rule 2 applies below this index
  bool must_be_seen = false;   // rule 3
  Indices used = {};           // the group of each pending operation ordered so far, sorted
};

auto behaviour_of(const KeyStep& step) {
  return std::tuple(step.guard, step.update, step.operand, step.written, step.suffix);
}

class KeySearch {
 public:
  // With `reuse_pending`, a pending operation may take effect repeatedly. That admits more orders but has far fewer
  // configurations, so it proves violations quickly.
  KeySearch(const KeyModel& model, const SearchLimits& limits, bool reuse_pending)
      : model_(model), limits_(limits), reuse_pending_(reuse_pending) {
    std::map<decltype(behaviour_of({})), std::size_t> groups;
    for (const KeyStep& step : model.steps()) {
      if (!step.is_pending()) {
        const auto index = static_cast<std::uint32_t>(completed_.size());
        if (step.guard == Guard::kEquals) readers_.push_back(index);
        if (!step.written.is_unread()) writers_.push_back(index);
        completed_.push_back(step);
      } else if (step.update == Update::kAppend || can_be_seen(step.written)) {
        const auto [group, is_new] = groups.try_emplace(behaviour_of(step), pending_.size());
        if (is_new) pending_.emplace_back();
        pending_[group->second].push_back(step);
      }
    }
  }

  Verdict run(const std::vector<KeyValue>& initial) {
    for (const KeyValue value : initial) {
      if (visit({value})) return Verdict::kHolds;
      while (!stack_.empty()) {
        if (++steps_ > limits_.max_steps || bytes_ > limits_.max_bytes || (steps_ % 256 == 0 && limits_.is_stopped()))
          return Verdict::kUnknown;
        auto& [from, move] = stack_.back();
        if (move > from.enabled.size() + pending_.size()) {
          stack_.pop_back();
        } else if (std::optional<Configuration> to = successor(from, move++); to && visit(std::move(*to))) {
          return Verdict::kHolds;
        }
      }
    }
    return Verdict::kViolated;
  }

 private:
  struct Visited {
    std::uint32_t covered = 0;  // enabled operations
    Indices used;

    bool subsumes(const Visited& other) const {
      return covered >= other.covered && std::includes(other.used.begin(), other.used.end(), used.begin(), used.end());
    }
  };

  bool can_be_seen(KeyValue value) const { return !value.is_unread() || model_.has_mismatch(); }

  bool is_covered(const Configuration& at, std::uint32_t index) const {
    return index < at.covered && completed_[index].guard == Guard::kNone;
  }

  std::uint64_t deadline(const Configuration& at) const {
    return at.enabled.empty() ? kNever : completed_[at.enabled.front()].returned;
  }

  // The next unused operation of the group, if it is invoked by `time`.
  const KeyStep* next_pending(const Configuration& at, std::uint32_t group, std::uint64_t time) const {
    const auto [first, last] = std::equal_range(at.used.begin(), at.used.end(), group);
    const auto used = static_cast<std::size_t>(last - first);
    const std::vector<KeyStep>& steps = pending_[group];
    return used < steps.size() && steps[used].invoked <= time ? &steps[used] : nullptr;
  }

  // Moves are numbered: the enabled operations, then discarding the urgent one, then the pending groups.
  std::optional<Configuration> successor(const Configuration& from, std::size_t move) const {
    if (move < from.enabled.size()) return order_completed(from, move);
    if (move == from.enabled.size()) return discard_urgent(from);
    const auto group = static_cast<std::uint32_t>(move - from.enabled.size() - 1);
    const KeyStep* step = next_pending(from, group, deadline(from));
    if (step == nullptr) return std::nullopt;
    std::optional<Configuration> to = apply(from, *step, true);
    if (!to) return to;
    if (!reuse_pending_) to->used.insert(std::upper_bound(to->used.begin(), to->used.end(), group), group);
    if (strands_reader(*to, from.value, step->written)) to.reset();
    return to;
  }

  std::optional<Configuration> apply(const Configuration& from, const KeyStep& step, bool must_be_seen) const {
    if (!model_.allows(step, from.value) || (from.must_be_seen && step.is_blind_write())) return std::nullopt;
    const KeyValue value = model_.after(step, from.value);
    if (must_be_seen && !can_be_seen(value)) return std::nullopt;
    Configuration to = from;
    to.value = value;
    to.must_be_seen = must_be_seen;
    if (step.is_blind_write()) to.covered = from.admitted;
    return to;
  }

  std::optional<Configuration> order_completed(const Configuration& from, std::size_t position) const {
    const std::uint32_t index = from.enabled[position];
    const KeyStep& step = completed_[index];
    const bool is_optional = position > 0 || is_covered(from, index);
    const bool is_unguarded = step.guard == Guard::kNone;
    // Losing an update is seldom right, so discard_urgent tries it after the other moves.
    if (is_unguarded && !can_be_seen(model_.after(step, from.value))) return std::nullopt;
    std::optional<Configuration> to = apply(from, step, is_unguarded && (is_optional || from.must_be_seen));
    for (std::size_t earlier = 0; to && earlier < position; ++earlier) {
      const std::uint32_t other = from.enabled[earlier];
      if (behaviour_of(completed_[other]) == behaviour_of(step) && is_covered(from, other) == is_covered(from, index))
        return std::nullopt;
    }
    return without(std::move(to), position, from.value);
  }

  std::optional<Configuration> discard_urgent(const Configuration& from) const {
    if (is_covered(from, from.enabled.front())) return without(from, 0, {});
    const KeyStep& step = completed_[from.enabled.front()];
    if (step.guard != Guard::kNone || can_be_seen(model_.after(step, from.value))) return std::nullopt;
    return without(apply(from, step, from.must_be_seen), 0, from.value);
  }

  std::optional<Configuration> without(std::optional<Configuration> to, std::size_t position, KeyValue old) const {
    if (!to) return to;
    const KeyValue written = completed_[to->enabled[position]].written;
    to->enabled.erase(to->enabled.begin() + static_cast<std::ptrdiff_t>(position));
    if (strands_reader(*to, old, written)) to.reset();
    return to;
  }

  // Look-ahead: whether a nearby reader depended on a value just given up, and nothing can write it in time.
  bool strands_reader(const Configuration& at, KeyValue old, KeyValue written) const {
    const auto is_stranded = [&](std::uint32_t index) {
      const KeyStep& reader = completed_[index];
      return reader.guard == Guard::kEquals && !at.value.can_become(reader.operand) &&
             (old.can_become(reader.operand) || written.can_become(reader.operand)) && !has_writer(at, reader);
    };
    const auto next = std::lower_bound(readers_.begin(), readers_.end(), at.admitted);
    const auto window = std::min(readers_.end() - next, std::ssize(at.enabled) + 4);
    return std::any_of(at.enabled.begin(), at.enabled.end(), is_stranded) ||
           std::any_of(next, next + window, is_stranded);
  }

  bool has_writer(const Configuration& at, const KeyStep& reader) const {
    const auto serves = [&](const KeyStep& step) { return step.written.can_become(reader.operand); };
    for (const std::uint32_t index : at.enabled)
      if (serves(completed_[index])) return true;
    for (auto next = std::lower_bound(writers_.begin(), writers_.end(), at.admitted);
         next != writers_.end() && completed_[*next].invoked <= reader.returned; ++next)
      if (serves(completed_[*next])) return true;
    for (std::uint32_t group = 0; group < pending_.size(); ++group)
      if (serves(pending_[group].front()) && next_pending(at, group, reader.returned) != nullptr) return true;
    return false;
  }

  // Applies rule 1 and admits the operations that become enabled.
  void advance(Configuration& at) const {
    const auto take_read = [&](std::uint32_t index) {
      const bool matches = completed_[index].update == Update::kNone && model_.allows(completed_[index], at.value);
      if (matches) at.must_be_seen = false;
      return matches;
    };
    const auto by_return = [&](std::uint32_t a, std::uint32_t b) {
      return completed_[a].returned < completed_[b].returned;
    };
    std::erase_if(at.enabled, take_read);
    for (; at.admitted < completed_.size() && completed_[at.admitted].invoked <= deadline(at); ++at.admitted)
      if (!take_read(at.admitted))
        at.enabled.insert(std::upper_bound(at.enabled.begin(), at.enabled.end(), at.admitted, by_return), at.admitted);
  }

  // True if all completed operations are ordered. Otherwise stacks the configuration, unless one subsumes it.
  bool visit(Configuration at) {
    advance(at);
    if (at.enabled.empty()) return true;
    // The enabled operations determine which ones are ordered.
    std::u32string key{at.value.first, at.value.last, at.value.length, at.must_be_seen ? 1U : 0U};
    Visited visited{0, at.used};
    for (const std::uint32_t index : at.enabled) {
      key.push_back(index);
      if (is_covered(at, index)) ++visited.covered;
    }
    std::vector<Visited>& known = visited_[std::move(key)];
    if (std::any_of(known.begin(), known.end(), [&](const Visited& old) { return old.subsumes(visited); }))
      return false;
    std::erase_if(known, [&](const Visited& old) { return visited.subsumes(old); });
    known.push_back(std::move(visited));
    constexpr std::size_t kOverheadBytes = 200;
    bytes_ += kOverheadBytes + 2 * sizeof(std::uint32_t) * (at.enabled.size() + at.used.size());
    stack_.emplace_back(std::move(at), 0);
    return false;
  }

  const KeyModel& model_;
  const SearchLimits& limits_;
  bool reuse_pending_;
  std::vector<KeyStep> completed_;
  Indices readers_;
  Indices writers_;
  std::vector<std::vector<KeyStep>> pending_;                 // grouped by behaviour
  std::vector<std::pair<Configuration, std::size_t>> stack_;  // each with its next move
  std::unordered_map<std::u32string, std::vector<Visited>> visited_;
  std::uint64_t steps_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace

Verdict search_key(const KeyModel& model, const std::vector<KeyValue>& initial, const SearchLimits& limits) {
  const bool has_pending = std::any_of(model.steps().begin(), model.steps().end(), std::mem_fn(&KeyStep::is_pending));
  if (has_pending && KeySearch(model, limits, true).run(initial) == Verdict::kViolated) return Verdict::kViolated;
  return KeySearch(model, limits, false).run(initial);
}

}  // namespace parley::history
