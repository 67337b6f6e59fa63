#include "modules/hosted/merges.hpp"

#include "protocols/core/random.hpp"

namespace parley::hosted {

void Merges::add(const KeptCall& kept, Rechecks rechecks) {
  constexpr std::size_t kMostOfAll = 1'000'000;
  constexpr std::size_t kMostOfSample = 2'000;
  constexpr std::size_t kAloneOfAll = 2'000;
  constexpr std::size_t kAloneOfSample = 32;
  const std::shared_ptr<History>& history = kept.history;
  const std::lock_guard lock(mutex_);
  Sample& sample = samples_[kept.self.value];
  if (sample.longest == nullptr || sample.longest->length < history->length) sample.longest = history;
  if (kept.is_new && !sample.first.empty() && sample.first.back() == history->before) sample.first.pop_back();
  if (kept.is_new && sample.first.size() < (rechecks == Rechecks::kAll ? kAloneOfAll : kAloneOfSample))
    sample.first.push_back(history);
  if (!kept.is_new || !history->step->is_merging) return;
  are_trusted_ = true;
  if (histories_.size() < (rechecks == Rechecks::kAll ? kMostOfAll : kMostOfSample)) histories_.push_back(history);
}

void Merges::check(const Program& program, Rechecks rechecks) {
  const std::lock_guard lock(mutex_);
  for (const auto& [process, sample] : std::exchange(samples_, {})) {
    Replayer alone(program);
    alone.recheck(steps_of(sample.longest.get()));
    for (const std::shared_ptr<History>& history : sample.first) alone.recheck(steps_of(history.get()));
  }
  take_walks(Replayer(program), rechecks);
}

void Merges::take_walks(Replayer replayer, Rechecks rechecks) {
  constexpr std::size_t kLeastWalks = 256;
  constexpr std::size_t kMostWalks = 20'000;
  const std::vector<std::shared_ptr<History>> histories = std::exchange(histories_, {});
  if (histories.empty()) return;
  std::unordered_map<Identity, std::vector<const KeptStep*>, HashOfIdentity> steps_from;
  for (const auto& history : histories) steps_from[history->step->from].push_back(history->step.get());
  Rng rng(1);
  const std::size_t walks =
      std::clamp(histories.size(), kLeastWalks, rechecks == Rechecks::kAll ? kMostWalks : kLeastWalks);
  for (std::size_t walk = 0; walk < walks; ++walk) {
    std::vector<const KeptStep*> steps = steps_of(histories[walk * histories.size() / walks].get());
    const bool insists = rng.below(4) == 0;  // on a step that seems to change nothing, as for a hidden counter
    for (std::size_t left = kStepsPerWalk; left > 0 && steps_from.contains(steps.back()->to); --left) {
      const KeptStep* last = steps.back();
      const std::vector<const KeptStep*>& next = steps_from[last->to];
      steps.push_back(insists && last->from == last->to && left > 2 ? last : next[rng.below(next.size())]);
    }
    replayer.recheck(steps);
  }
}

}  // namespace parley::hosted
