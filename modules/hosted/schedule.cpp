#include "modules/hosted/schedule.hpp"

#include "checker/campaign/model/inner_schedule.hpp"

namespace parley::hosted {
namespace {

constexpr std::uint64_t kScheduleLabel = 7'777'777'777'777'777'777;
constexpr int kScheduleSeedBits = 16;

}  // namespace

bool schedule_matters(const Call& call, const Outcome& outcome) {
  const std::uint64_t level = call.number >> (kProcessBits + kScheduleSeedBits);
  return outcome.failure || (outcome.result && outcome.result->number <= level);
}

StepSchedule::StepSchedule(KeptCall& kept, const Schema& schema) : call_(kept.call) {
  using faults::ScheduleLevel;
  if (!schema.has_schedules) return;
  const Choices& choices = call_.sink->choices;
  const std::span ahead = std::span(choices.taken()).subspan(choices.used());
  const auto label = std::ranges::find(ahead, kScheduleLabel);
  faults::ScheduleOffer offer = std::exchange(faults::schedule_offer(), {});
  // Go promises a fair select, but no order of a map. Drawing that would rule out the proof of a cycle.
  if (offer.level == ScheduleLevel::kTables && kept.history != nullptr && kept.history->step->is_merging)
    offer.level = ScheduleLevel::kSelects;
  is_recorded_ = ahead.end() - label >= 2;
  if (is_recorded_) {
    word_ = label[1];
  } else if (offer.step == &choices && offer.level != ScheduleLevel::kFixed) {
    word_ = static_cast<std::uint64_t>(offer.level) << kScheduleSeedBits | offer.seed;
  }
  kept.call.number |= word_ << kProcessBits;
}

void StepSchedule::record(const Outcome& outcome) const {
  if (word_ != 0 && (is_recorded_ || schedule_matters(call_, outcome))) call_.sink->choices.note(kScheduleLabel, word_);
}

}  // namespace parley::hosted
