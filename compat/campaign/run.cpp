#include "compat/campaign/run.hpp"

#include "checker/campaign/monitors/healing.hpp"
#include "checker/campaign/moves/scheduled.hpp"

namespace parley::faults {

struct ScheduledRun::Engine {
  Engine(const SwarmSpace& space, const ErasedConfig& config, PropertySet judged) : run(config, space, judged) {}

  campaign::Execution run;
  campaign::RunLog log;
};

ScheduledRun::ScheduledRun(const SwarmSpace& space, const ErasedConfig& config, PropertySet judged)
    : engine_(std::make_unique<Engine>(space, config, judged)) {}

ScheduledRun::~ScheduledRun() = default;

bool ScheduledRun::is_in_a_liars_step() const {
  return engine_->run.is_in_a_liars_step();
}
const ProcessSet& ScheduledRun::correct() const {
  return engine_->run.correct();
}
const Recording<Mixed<Erased>>& ScheduledRun::erased_recording() const {
  return engine_->log.recording;
}
const ErasedProblem& ScheduledRun::erased_monitor() const {
  return engine_->run.world.monitor;
}
const std::vector<world::LocalState<Mixed<Erased>>>& ScheduledRun::erased_locals() const {
  return engine_->run.world.locals;
}
void ScheduledRun::complete_last_event() {
  if (!engine_->log.items.empty()) engine_->run.record_choices();
}

bool ScheduledRun::violates(std::uint64_t seed, const Lineage& lineage, Coverage& coverage) {
  return !play(nullptr, seed, lineage, coverage, false).violated().empty();
}

void ScheduledRun::count_run(Coverage& coverage) {
  count_mix(mix_, is_guided_, coverage);
}

Outcome ScheduledRun::play(const Mix* given, std::uint64_t seed, const Lineage& lineage, Coverage& coverage,
                           bool records) {
  step_ = 0;
  auto& run = engine_->run;
  engine_->log = {};
  is_guided_ = lineage.size() > 1;
  run.observe(
      {.coverage = &coverage, .log = records ? &engine_->log : nullptr, .cutoff = cutoff_, .heartbeat = &step_});
  run.rng = given != nullptr ? Rng(seed) : Rng::stream(seed, lineage.front().stream);
  if (given != nullptr) {
    mix_ = *given;
  } else {
    choose_mix(run.rng, run.space(), lineage.front().stream, mix_);
  }
  std::size_t next = 1;
  campaign::follow_schedule(run, mix_, [&] {
    if (next < lineage.size() && step_ >= lineage[next].from_step) run.rng = Rng::stream(seed, lineage[next++].stream);
  });
  const campaign::Ending ending = campaign::heal(run, {.linger = run.model.timed ? run.model.usual_steps : 0,
                                                       .ends_when_served = run.space().options.ends_when_served});
  if (run.is_cut_off()) return {};
  count_run(coverage);
  campaign::count_ending(run, ending);
  return ending.outcome;
}

}  // namespace parley::faults
