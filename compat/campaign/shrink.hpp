// Makes a violating run small (shrink_core.hpp): the part that knows the protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "checker/campaign/model/recording.hpp"
#include "checker/campaign/shrink/shrink_core.hpp"
#include "compat/campaign/reenact.hpp"
#include "support/check.hpp"

namespace parley::faults {

template <Process P>
class Shrinker final : public ShrinkerCore {
 public:
  using M = Mixed<P>;

  // `config` must outlive this object.
  Shrinker(const typename P::Config& config, const Goal& goal, std::uint32_t budget, Cutoff* cutoff = nullptr)
      : ShrinkerCore(process_count(config), budget, cutoff), config_(config), goal_(goal) {}

  // The recording as a case, unshrunk; none when the reference semantics does not show the violation. As it is,
  // unchecked, when the cutoff comes before the check is done.
  std::optional<Case> adopt(const FaultPlan& plan, const Recording<M>& recording) {
    const MixedConfig<P> config(config_, plan);
    Goal as_it_happened = goal_;
    as_it_happened.in_rounds = false;
    Reenactment<P> exact(config, as_it_happened, cutoff_);
    std::vector<Item> items;
    for (const world::Event<M>& event : recording.events) {
      Item item = item_of(event);
      if (event.kind == world::EventKind::kDeliver) {
        item.message = exact.identity(event.key, event.process);
        item.again = exact.has_arrived(event.key, event.process);
      }
      if (exact.is_cut()) return as_recorded(plan, recording);
      const bool fails = goal_.failure && &event == &recording.events.back();
      check(fails || exact.attempt(item),
            "a recorded event is impossible in the world: the campaign's queues are wrong");
      items.push_back(std::move(item));
    }
    if (goal_.in_rounds) {
      if (std::optional<Case> found = attempt(plan, items, {})) return found;
      goal_.in_rounds = false;  // what was late or lost has a part in it
    }
    std::vector<LostItem> losses;
    const bool is_liveness = parley::is_liveness(goal_.kind);
    for (const Loss& loss : recording.losses)  // the events may have been cut before some of these were sent
      if (is_liveness && loss.key.sequence < exact.world().sent(loss.key.from).size())
        losses.push_back({loss.key.from, loss.to, exact.identity(loss.key, loss.to)});
    const std::size_t least = is_liveness ? recording.healthy_from : items.size();
    if (std::optional<Case> found = attempt_prefixes(plan, items, losses, least)) return found;
    const bool is_cut = cutoff_ != nullptr && cutoff_->ask();
    // Only the run's own healthy phase shows it.
    const bool happened = is_liveness && exact.world().monitor().unfulfilled().contains(goal_.property);
    return is_cut || happened || goal_.failure ? std::optional(as_recorded(plan, recording)) : std::nullopt;
  }

 private:
  // Whole, and not to be shrunk.
  Case as_recorded(const FaultPlan& plan, const Recording<M>& recording) {
    give_up();
    Case whole{plan, {}, {}, recording.events.size()};
    for (const world::Event<M>& event : recording.events) whole.items.push_back(item_of(event));
    return whole;
  }

  std::optional<Case> reenact(const FaultPlan& plan, const std::vector<Item>& items,
                              const std::vector<LostItem>& losses, std::uint64_t& steps) override {
    const MixedConfig<P> config(config_, plan);
    goal_.is_hasty = is_hasty() && parley::is_liveness(goal_.kind);
    auto reenactment = std::make_unique<Reenactment<P>>(config, goal_, cutoff_);
    // A handler that was seen to hang gets less time from then on.
    const bool hangs = goal_.failure && goal_.failure->kind == Failure::Kind::kHang;
    std::optional<Case> found;
    const std::optional<Failure> failure = contain([&] { found = reenactment->run(items, losses); },
                                                   reenactment->steps_begun(), kHangSeconds / (hangs ? 50 : 1));
    steps += reenactment->steps_begun();
    if (!failure) return found;
    found = reenactment->failed(*failure);
    discard(reenactment, *failure);
    return found;
  }

  const typename P::Config& config_;
  Goal goal_;
};

}  // namespace parley::faults
