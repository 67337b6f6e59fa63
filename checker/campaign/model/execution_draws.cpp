// The random choices in the steps of an Execution.
#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/execution.hpp"
#include "faults/value_parts.hpp"
#include "protocols/core/scratch.hpp"

parley::faults::ScheduleOffer& parley::faults::schedule_offer() {
  return thread_scratch<ScheduleOffer>();
}

namespace parley::faults::campaign {
namespace {

// Small ranges reach their ends by themselves, and those beyond 32 bits serve as unique names. With Byzantine processes
// any range may be a secret, which an end would give away.
std::uint64_t at_an_end(Rng& /*rng*/, std::uint64_t drawn, std::uint64_t bound) {
  constexpr std::uint64_t kSmall = 64;
  if (bound <= kSmall || bound > std::uint64_t{1} << 32) return drawn;
  return drawn % 2 == 0 ? 0 : bound - 1;
}

// Fairness needs a draw in every step. Among faults, a stretch of a run varies no steps, a few, or most.
ScheduleLevel level_of_step(const Controls& controls, std::uint64_t drawn) {
  constexpr std::array<std::uint64_t, 4> kSixteenths{0, 1, 4, 12};
  if (controls.schedules < ScheduleLevel::kThreads) return controls.schedules;
  if (drawn % 16 >= kSixteenths[controls.lie_seed % kSixteenths.size()]) return ScheduleLevel::kFixed;
  return drawn / 16 % 4 == 0 ? ScheduleLevel::kThreads : controls.schedules;
}

}  // namespace

Choices& Execution::prepare_choices() {
  const Lies lies = is_in_a_liars_step() ? controls.lies : Lies::kFresh;
  if (controls.script != nullptr || lies == Lies::kNone) {
    taped_ = Choices::lenient(controls.script != nullptr ? controls.script->choices : std::vector<std::uint64_t>{});
    choices_ = &taped_;
  } else if (lies == Lies::kRepeated) {
    lie_rng_ = Rng(controls.lie_seed);
    choices_ = &repeated_;
  } else if (controls.reuses_seed) {
    // Keys and nonces must equal neither each other nor what the adversary draws.
    lie_rng_ = Rng::stream(controls.lie_seed, ~std::uint64_t{world.honest_draws});
    choices_ = &repeated_;
  } else {
    choices_ = &drawn_;
    drawn_.set_skew(world.steps == world.extreme_step && !has_adversary() ? at_an_end : nullptr);
  }
  if (table_of_hosted_protocol != nullptr)
    schedule_offer() = {choices_ == &taped_ || is_in_a_liars_step() ? nullptr : choices_,
                        level_of_step(controls, jitter_ >> 32), static_cast<std::uint16_t>(jitter_ >> 16)};
  choices_->set_coins(&coins_);
  tosses_ = coins_.tosses;
  choices_->set_clock(this, [](const void* source) {
    const auto& run = *static_cast<const Execution*>(source);
    ++run.clock_reads_;
    return run.clock_of(run.stepping_);
  });
  return *choices_;
}

// The choices of a step also hold its readings of the clock, and its coins.
void Execution::count_draws(ProcessId self) {
  const std::uint32_t readings = std::exchange(clock_reads_, 0);
  world.activity[self.value].clock_readings += readings > 0 ? 1U : 0U;
  world.draws += readings > 0 || choices_ != &taped_ ? 1U : 0U;
  if (choices_->used() == readings || is_in_a_liars_step()) return;
  ++world.honest_draws;
  world.has_chosen = true;
  if (!has_adversary() || !space_.options.copies_worlds || coins_.tosses != tosses_) return;
  const auto is_large = [&](std::uint64_t drawn) { return drawn >= kLeastHash && drawn != clock_of(self); };
  if (std::ranges::any_of(choices_->taken(), is_large))
    world.secrets.add(std::as_const(world.locals[self.value].state.honest).ref());
}

}  // namespace parley::faults::campaign
