#include "checker/campaign/monitors/flapping.hpp"

namespace parley::faults::campaign {

std::optional<Ending> Flapping::end_round(const DeclaredBounds& declared, DerivedBound& derived,
                                          std::uint64_t own_steps) {
  constexpr std::uint64_t kLeastRelapses = 8;
  if (settling_.empty()) return std::nullopt;
  const Snapshot& world = run_.world;
  if (phase_.end_round(run_) && recurrence_) recurrence_->end_epoch();
  PropertySet relapsed = settling_.take_relapsed(kLeastRelapses);
  if (relapsed.empty() || run_.has_ended()) return std::nullopt;
  const bool is_first = !recurrence_;
  if (!recurrence_) recurrence_.emplace(run_, enough_);
  Ending ending;
  ending.cycle_steps = recurrence_->cycle();
  ending.liveness = ending.cycle_steps != 0 ? Liveness::kCycle : Liveness::kStall;
  if (ending.liveness == Liveness::kStall) {
    const Time waited = world.now - healed_at_;
    const PropertySet in_time = declared.bounded().without(declared.shorter_than(waited));
    const bool may_back_off = is_first || recurrence_->is_backing_off();
    relapsed = derived.missed_by_relapses(healing_.is_hasty ? relapsed : relapsed.without(in_time), settling_,
                                          {phase_.epochs(), phase_.steps(world), own_steps, may_back_off});
    if (relapsed.empty()) return std::nullopt;
    ending.missed = {MissedBound::Kind::kUnsettled, waited / kTick};
  }
  ending.outcome.unfulfilled = relapsed;
  ending.is_quiet = false;
  ending.is_flapping = true;
  ending.stalled_epochs = std::max<std::uint64_t>(1, phase_.epochs());
  return ending;
}

}  // namespace parley::faults::campaign
