#include "checker/history/reads_from.hpp"

#include <algorithm>
#include <utility>

namespace parley::history {
namespace {

// The extreme times of operations that are adjacent in every linearization.
struct Zone {
  std::uint64_t first_return = kNever;
  std::uint64_t last_invocation = 0;

  void add(Zone other) {
    first_return = std::min(first_return, other.first_return);
    last_invocation = std::max(last_invocation, other.last_invocation);
  }
  // Adds operations that are ordered after these. False if real time forbids that.
  bool append(Zone later) {
    if (later.first_return < last_invocation) return false;
    add(later);
    return true;
  }
};

Zone zone_of(const KeyStep& step) {
  return {step.returned, step.invoked};
}

// With one writer per value, a blind write, its reads, the compare-and-set that replaces it, its reads and so on form
// a chain that nothing can interrupt. The history is linearizable if each chain, and some order of the chains,
// respects real time.
class WriteChains {
 public:
  WriteChains(const KeyModel& model, KeyValue initial)
      : steps_(model.steps()), versions_(model.operand_count()), initial_(initial) {}

  Verdict check() {
    if (!find_writers() || !separate_initial()) return Verdict::kUnknown;
    for (const KeyStep& step : steps_)
      if (!step.is_pending()) include(step);
    Zone all;
    if (!follow(initial_, all)) return Verdict::kViolated;
    std::vector<Zone> chains;
    for (const KeyStep* head : heads_)
      if (!follow(head->written, chains.emplace_back(zone_of(*head)))) return Verdict::kViolated;
    if (unplaced_ > 0) return Verdict::kViolated;
    // If this order fails, two chains must each precede the other.
    const auto rank = [](Zone z) { return std::pair(std::min(z.first_return, z.last_invocation), z.last_invocation); };
    std::sort(chains.begin(), chains.end(), [&](Zone a, Zone b) { return rank(a) < rank(b); });
    for (const Zone chain : chains)
      if (!all.append(chain)) return Verdict::kViolated;
    return Verdict::kHolds;
  }

 private:
  struct Version {
    const KeyStep* writer = nullptr;
    const KeyStep* replacement = nullptr;
    Zone reads;
    bool is_needed = false;
  };

  bool find_writers() {
    for (const KeyStep& step : steps_)
      if (!step.written.is_unread() && std::exchange(versions_[step.written.first].writer, &step) != nullptr)
        return false;
    return true;
  }

  // If the initial value is written again, the reads of it that can precede all else are ordered first.
  bool separate_initial() {
    if (initial_.is_unread() || versions_[initial_.first].writer == nullptr) return true;
    rewritten_ = std::exchange(initial_, {});
    for (const KeyStep& step : steps_) {
      if (step.invoked > horizon_) break;
      const bool sees_it = step.guard == Guard::kEquals && rewritten_.can_become(step.operand);
      if (sees_it && step.update != Update::kNone) return false;
      if (!sees_it) horizon_ = std::min(horizon_, step.returned);
    }
    return true;
  }

  // Includes the pending writers that `completed` depends on; the others are taken not to have happened.
  void include(const KeyStep& completed) {
    for (const KeyStep* step = &completed;;) {
      if (step->is_blind_write()) return heads_.push_back(step);
      if (rewritten_.can_become(step->operand) && step->invoked <= horizon_) return;
      Version& version = versions_[step->operand];
      if (step->update == Update::kNone) {
        version.reads.add(zone_of(*step));
      } else {
        version.replacement = step;
        ++unplaced_;
      }
      step = version.writer;
      if (std::exchange(version.is_needed, true) || step == nullptr || !step->is_pending()) return;
    }
  }

  bool follow(KeyValue value, Zone& chain) {
    while (!value.is_unread()) {
      const Version& version = versions_[value.first];
      if (!chain.append(version.reads)) return false;
      if (version.replacement == nullptr) break;
      if (!chain.append(zone_of(*version.replacement))) return false;
      --unplaced_;
      value = version.replacement->written;
    }
    return true;
  }

  const std::vector<KeyStep>& steps_;
  std::vector<Version> versions_;  // by operand
  std::vector<const KeyStep*> heads_;
  std::size_t unplaced_ = 0;  // compare-and-sets in no chain: a lost update, a cycle, or a value without a writer
  KeyValue initial_;
  KeyValue rewritten_;
  std::uint64_t horizon_ = kNever;
};

}  // namespace

bool has_unexplained_read(const KeyModel& model, KeyValue initial) {
  const std::vector<KeyStep>& steps = model.steps();
  if (std::any_of(steps.begin(), steps.end(), [](const KeyStep& step) { return step.guard == Guard::kImpossible; }))
    return true;
  if (model.has_append()) return false;
  // A write is certainly overwritten once a write invoked after its return has returned.
  std::vector<std::uint64_t> first_return(steps.size() + 1, kNever);  // of the writes from this step on
  for (std::size_t at = steps.size(); at-- > 0;)
    first_return[at] = std::min(first_return[at + 1], steps[at].update == Update::kSet ? steps[at].returned : kNever);
  // For each value: when a write of it was invoked, and until when that write or an earlier one can be visible.
  std::vector<std::vector<std::pair<std::uint64_t, std::uint64_t>>> visible(model.operand_count());
  if (!initial.is_unread()) visible[initial.first].emplace_back(0, first_return[0]);
  for (const KeyStep& write : steps) {
    if (write.written.is_unread()) continue;
    const auto later = std::partition_point(steps.begin(), steps.end(),
                                            [&](const KeyStep& step) { return step.invoked <= write.returned; });
    const std::uint64_t until = first_return[static_cast<std::size_t>(later - steps.begin())];
    auto& spans = visible[write.written.first];
    if (spans.empty() || spans.back().second < until) spans.emplace_back(write.invoked, until);
  }
  return std::any_of(steps.begin(), steps.end(), [&](const KeyStep& read) {
    if (read.guard != Guard::kEquals || read.is_pending()) return false;
    const auto& spans = visible[read.operand];
    const auto end = std::upper_bound(spans.begin(), spans.end(), std::pair(read.returned, kNever));
    return end == spans.begin() || std::prev(end)->second < read.invoked;
  });
}

Verdict check_unique_writes(const KeyModel& model, KeyValue initial) {
  if (model.has_append() || model.has_mismatch()) return Verdict::kUnknown;
  return WriteChains(model, initial).check();
}

}  // namespace parley::history
