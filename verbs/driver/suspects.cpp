#include "verbs/driver/suspects.hpp"

namespace parley::driver {

std::uint32_t Suspects::patience() const {
  constexpr std::uint32_t kMostPatience = 32;  // a third of the derived bound, beyond which little would be saved
  return patience_ > kMostPatience ? 0 : patience_;
}

void Suspects::add(Suspect suspect) {
  const Cause& look = suspect.example.cause;
  if (confirmed_.contains(look.line())) return void(++repeats_);
  const auto alike =
      std::ranges::find_if(waiting_, [&](const Alike& all) { return all.front().example.cause.covers(look); });
  if (alike != waiting_.end()) {
    suspect.example.present = {};  // only the first is saved
    // A smaller system is cheaper to confirm, and easier to read.
    const auto larger = std::ranges::upper_bound(*alike, suspect.processes, {}, &Suspect::processes);
    return void(alike->insert(larger, std::move(suspect)));
  }
  groups_.keep_early(suspect.example);
  suspect.example.present = {};
  waiting_.emplace_back().push_back(std::move(suspect));
}

// Settling gets at most half of the effort after the search's head start. That is short if the first finding ends the
// campaign, and otherwise the default effort.
bool Suspects::is_due() const {
  constexpr double kShortStart = 1;
  constexpr double kLongStart = 10;
  return !waiting_.empty() && searched_ >= settled_ + (groups_.collects() ? kLongStart : kShortStart);
}

bool Suspects::is_needed(const Alike& alike) const {
  return std::ranges::none_of(journal_.groups, [&](const Group& group) {
    return group.is_new_finding() && group.violated.contains(alike.front().example.cause.property);
  });
}

bool Suspects::is_promising(const Alike& alike) const {
  return !new_needs(alike.front().example.cause).empty();
}

bool Suspects::is_any_needed() const {
  return std::ranges::any_of(waiting_, [this](const Alike& alike) { return is_needed(alike); });
}

bool Suspects::is_any_promising() const {
  return std::ranges::any_of(waiting_, [this](const Alike& alike) { return is_promising(alike); });
}

std::set<std::string> Suspects::new_needs(const Cause& look) const {
  std::set<std::string> needs = look.needs;
  std::erase_if(needs,
                [this](const std::string& need) { return need == kNothingElse || confirmed_needs_.contains(need); });
  return needs;
}

Batch Suspects::settle(const std::function<bool()>& is_over) {
  // Blocked threads say more than messages do. A look with fewer needs is more likely to be one stall alone.
  const auto next = std::ranges::min_element(waiting_, {}, [this](const Alike& alike) {
    return std::tuple(!is_needed(alike), !is_promising(alike), !alike.front().names_places,
                      alike.front().example.cause.needs.size());
  });
  const Suspect& suspect = next->front();
  const Cause look = suspect.example.cause;
  // Shrinking must not turn a new stall into a more common one.
  const std::set<std::string> kept =
      suspect.names_places || groups_.collects() ? new_needs(look) : std::set<std::string>{};
  const auto is_alike = [&](const Cause& shorter) {
    return kept.empty() || std::ranges::any_of(kept, [&](const auto& need) { return shorter.needs.contains(need); });
  };
  Batch batch = suspect.settle(is_alike, is_over);
  settled_ += batch.spent.effort;
  if (batch.ending) return batch;
  if (batch.example && batch.example->cause.property == look.property) {
    confirmed_.insert(look.line());
    confirmed_needs_.insert(batch.example->cause.needs.begin(), batch.example->cause.needs.end());
    if (!suspect.names_places) confirmed_needs_.insert(look.needs.begin(), look.needs.end());
    repeats_ += next->size() - 1;
    next->clear();
  } else {
    patience_ = std::max(patience_, 2 * suspect.patience);
    next->pop_front();
  }
  if (!next->empty()) return batch;
  waiting_.erase(next);
  // A run that was played to its end and is still undecided stays saved.
  if (first_undecided(batch.result.verdicts) == nullptr || batch.example) groups_.drop_undecided(look);
  return batch;
}

void Suspects::drop_needless() {
  std::erase_if(waiting_, [this](const Alike& alike) {
    if (is_needed(alike)) return false;
    groups_.drop_undecided(alike.front().example.cause);
    return true;
  });
}

}  // namespace parley::driver
