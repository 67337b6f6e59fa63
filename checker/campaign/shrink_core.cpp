#include "checker/campaign/shrink_core.hpp"

#include <algorithm>
#include <utility>

#include "checker/campaign/simpler.hpp"

namespace parley::faults {

std::optional<Case> ShrinkerCore::attempt(const FaultPlan& plan, const std::vector<Item>& items,
                                          const std::vector<LostItem>& losses) {
  ++tried_;
  return reenact(plan, items, losses, steps_);
}

Case ShrinkerCore::shrink(Case best) {
  best_ = std::move(best);
  std::uint64_t before = 0;
  do {
    if (is_spent()) break;
    before = weight();
    fewer_faults();
    simpler_faults();
    fewer_processes();
    fewer_events();
    fewer_losses();
    smaller_choices();
  } while (weight() < before);
  return std::move(best_);
}

// Asked for in every loop over candidates: making one of a long run costs much, even if it is not tried.
bool ShrinkerCore::is_spent() {
  if (steps_ >= most_steps_ || (cutoff_ != nullptr && cutoff_->ask())) left_ = 0;
  return left_ == 0;
}

// Whether the candidate fails too; then it is the best.
bool ShrinkerCore::accept(const FaultPlan& plan, const std::vector<Item>& items, const std::vector<LostItem>& losses) {
  if (is_spent()) return false;
  --left_;
  std::optional<Case> smaller = attempt(plan, items, losses);
  if (!smaller) return false;
  best_ = *std::move(smaller);
  return true;
}

std::vector<Item> ShrinkerCore::prefix() const {
  return {best_.items.begin(), best_.items.begin() + static_cast<std::ptrdiff_t>(best_.completion_from)};
}

std::uint64_t ShrinkerCore::weight() const {
  std::uint64_t sum = best_.completion_from + best_.losses.size();
  for (const ByzantineFault& fault : best_.plan.byzantine) sum += 1 + fault.strategies.size();
  for (const Item& item : best_.items)
    for (const std::uint64_t choice : item.choices) sum += choice != 0 ? 1 : 0;
  return sum;
}

void ShrinkerCore::fewer_faults() {
  for (std::size_t fault = best_.plan.byzantine.size(); fault-- > 0;) {
    FaultPlan without = best_.plan;
    without.byzantine.erase(without.byzantine.begin() + static_cast<std::ptrdiff_t>(fault));
    if (!accept(without, prefix(), best_.losses)) fewer_strategies(fault);
  }
  for (std::size_t crash = best_.plan.crashes.size(); crash-- > 0;) {
    FaultPlan without = best_.plan;
    without.crashes.erase(without.crashes.begin() + static_cast<std::ptrdiff_t>(crash));
    accept(without, without_crashes_of(best_.plan.crashes[crash].process), best_.losses);
  }
}

void ShrinkerCore::fewer_strategies(std::size_t fault) {
  for (std::size_t index = best_.plan.byzantine[fault].strategies.size(); index-- > 0;) {
    FaultPlan without = best_.plan;
    auto& strategies = without.byzantine[fault].strategies;
    strategies.erase(strategies.begin() + static_cast<std::ptrdiff_t>(index));
    accept(without, prefix(), best_.losses);
  }
}

// One part of one strategy at a time, as long as that helps.
void ShrinkerCore::simpler_faults() {
  for (std::size_t fault = 0; fault < best_.plan.byzantine.size(); ++fault)
    for (std::size_t index = 0; index < best_.plan.byzantine[fault].strategies.size(); ++index)
      while (simplify(fault, index)) {
      }
}

bool ShrinkerCore::simplify(std::size_t fault, std::size_t index) {
  for (StrategySpec& simpler : simpler_specs(best_.plan.byzantine[fault].strategies[index])) {
    FaultPlan changed = best_.plan;
    changed.byzantine[fault].strategies[index] = std::move(simpler);
    if (accept(changed, prefix(), best_.losses)) return true;
  }
  return false;
}

// Without all that a process does.
void ShrinkerCore::fewer_processes() {
  for (std::uint32_t id = processes_; id-- > 0 && !is_spent();) {
    std::vector<Item> items = prefix();
    std::erase_if(items, [&](const Item& item) { return item.process == ProcessId{id}; });
    if (items.size() < best_.completion_from) accept(best_.plan, items, best_.losses);
  }
}

std::vector<Item> ShrinkerCore::without_crashes_of(ProcessId process) const {
  std::vector<Item> items = prefix();
  std::erase_if(items, [&](const Item& item) {
    return item.process == process &&
           (item.kind == world::EventKind::kCrash || item.kind == world::EventKind::kRestart);
  });
  return items;
}

// Takes away chunks of events, halving them down to single ones; from the end, where most are not needed.
void ShrinkerCore::fewer_events() {
  for (std::size_t chunk = best_.completion_from / 2; chunk > 0; chunk /= 2) {
    std::size_t end = best_.completion_from;
    while (end > 0 && !is_spent()) {
      end = std::min(end, best_.completion_from);
      const std::size_t begin = end > chunk ? end - chunk : 0;
      std::vector<Item> items = prefix();
      items.erase(items.begin() + static_cast<std::ptrdiff_t>(begin), items.begin() + static_cast<std::ptrdiff_t>(end));
      accept(best_.plan, items, best_.losses);
      end = begin;
    }
  }
}

void ShrinkerCore::fewer_losses() {
  for (std::size_t chunk = best_.losses.size(); chunk > 0; chunk /= 2) {
    for (std::size_t end = best_.losses.size(); end > 0 && !is_spent(); end = end > chunk ? end - chunk : 0) {
      if (end > best_.losses.size()) continue;
      const std::size_t begin = end > chunk ? end - chunk : 0;
      std::vector<LostItem> losses = best_.losses;
      losses.erase(losses.begin() + static_cast<std::ptrdiff_t>(begin),
                   losses.begin() + static_cast<std::ptrdiff_t>(end));
      accept(best_.plan, prefix(), losses);
    }
  }
}

// 0 is the harmless choice of every strategy, and the first of an enumeration.
void ShrinkerCore::smaller_choices() {
  for (std::size_t index = 0; index < best_.completion_from && !is_spent(); ++index) {
    const std::vector<std::uint64_t>& choices = best_.items[index].choices;
    if (std::all_of(choices.begin(), choices.end(), [](std::uint64_t choice) { return choice == 0; })) continue;
    if (with_choices(index, std::vector<std::uint64_t>(choices.size(), 0))) continue;
    for (std::size_t place = 0;
         index < best_.completion_from && place < best_.items[index].choices.size() && !is_spent(); ++place) {
      std::vector<std::uint64_t> changed = best_.items[index].choices;
      if (changed[place] == 0) continue;
      changed[place] = 0;
      if (!with_choices(index, std::move(changed))) halve_choice(index, place);
    }
  }
}

void ShrinkerCore::halve_choice(std::size_t index, std::size_t place) {
  while (index < best_.completion_from && place < best_.items[index].choices.size()) {
    std::vector<std::uint64_t> changed = best_.items[index].choices;
    changed[place] /= 2;
    if (changed[place] == 0 || !with_choices(index, std::move(changed))) return;
  }
}

bool ShrinkerCore::with_choices(std::size_t index, std::vector<std::uint64_t> choices) {
  std::vector<Item> items = prefix();
  items[index].choices = std::move(choices);
  return accept(best_.plan, items, best_.losses);
}

}  // namespace parley::faults
