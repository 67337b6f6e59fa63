#include "checker/campaign/monitors/healing.hpp"

#include "checker/campaign/monitors/epochs.hpp"
#include "checker/campaign/monitors/healthy_network.hpp"
#include "checker/campaign/monitors/side_run.hpp"
#include "checker/campaign/monitors/standstill.hpp"

namespace parley::faults::campaign {
namespace {

// Counts of epochs grow with what a run without faults needs. Steps count in units of FaultModel::healthy_steps.
constexpr std::uint64_t kManyEpochs = 1024;
constexpr std::uint64_t kFewEpochs = 16;
constexpr std::uint64_t kLeastEpochs = 8;
constexpr std::uint64_t kBaselineMargin = 4;
constexpr std::uint64_t kManyUnits = 100;
constexpr std::uint64_t kMostUnits = 400;
constexpr std::uint64_t kMostHealthySteps = 1U << 30;  // steps are counted in 32 bits
constexpr std::uint64_t kLeastPeriod = 32;             // rounds between two skips of idle time

// Views that only grow meet once they outlast the lag that the faulty phase has left, and some rounds of messages.
std::uint64_t long_enough_timeout(const Execution& run) {
  constexpr std::uint64_t kRounds = 64;
  const Time lag = run.world.now + std::ranges::max(run.world.activity, {}, &Activity::gained).gained;
  return 2 * (lag / kTick) + kRounds * (run.model.healthy_delay / kTick);
}

// While links stay cut, a service is judged by what it owes its clients.
PropertySet owed_after(const Execution& run, const Healing& healing) {
  if (healing.cut_links.empty() || run.space().processes == run.space().n) return run.judged();
  ProcessSet clients;
  for (ProcessId id{run.space().n}; id.value < run.space().processes; ++id.value) clients.insert(id);
  return {run.judged().bits & Erased::problem(run.config().honest, clients).unfulfilled().bits};
}

// A faulty phase that ends with the starts says nothing about the length of a run.
std::uint64_t unit_of(const Execution& run) {
  if (run.model.most_steps > run.space().processes) return run.model.healthy_steps;
  SwarmSpace sized;
  sized.n = run.space().n;
  sized.options.healthy_steps = run.space().options.healthy_steps;
  return sized.healthy_steps();
}

// `stalled_` are the properties that have been unfulfilled since `stall_` began. Each leaves by its own progress. Once
// none is left, a new stall begins with those that are unfulfilled then.
class HealthyPhase {
 public:
  HealthyPhase(Execution& run, const Healing& healing)
      : run_(run), world_(run.world), healing_(healing), network_(run, healing), stall_(run.world) {
    world_.clients.heal(world_.now / kTick);
    // A client behind a slow link is overtaken just like one that waits for a timeout.
    for (const Time delay : healing.delays) world_.clients.note_timer({Ticks{delay / kTick}, Ticks{delay / kTick}});
  }

  Ending run() {
    Standstill standstill(unit_);
    std::size_t shown = SIZE_MAX;  // events that a trace needs
    while (!run_.has_ended() && goes_on()) {
      const bool is_new = play_round();
      if (run_.log() == nullptr) continue;
      standstill.end_round(run_.log()->items.size(), is_new, stalled_);
      if (stall_.epochs() <= kFewEpochs) shown = run_.log()->items.size();
    }
    run_.inspect_all();
    // Skipping time leaves a timed fault model, so what breaks afterwards is no violation.
    ending_.outcome.broken = broken_in_time_.value_or(run_.broken());
    ending_.outcome.witnessed = world_.monitor.witnessed();
    if (!ending_.outcome.broken.empty()) ending_.outcome.unfulfilled = {};
    doubt_shortened_timers(run_, ending_, epochs_in_time_ >= kFewEpochs);
    if (RunLog* log = run_.log(); log != nullptr && !ending_.is_quiet)
      log->recording.surplus = log->items.size() - std::min(shown, standstill.kept(log->items.size(), stalled_));
    return ending_;
  }

  Baseline as_baseline() const {
    Baseline baseline = longest_;
    baseline.steps = steps();
    for (std::size_t index = 0; index < last_open_.size(); ++index)
      if (2 * last_open_[index] <= steps()) baseline.settled.insert(index);
    return baseline;
  }

 private:
  std::uint64_t steps() const { return world_.steps - first_step_; }
  PropertySet judged_open() const { return {open_.bits & owed_.bits}; }
  bool can_copy() const { return run_.space().options.copies_worlds; }

  // Returns whether a new stall begins.
  bool play_round() {
    const bool was_stalled = !stalled_.empty();
    network_.play_round(stalled_, recurrence_ ? &*recurrence_ : nullptr);
    const bool is_answered = world_.clients.end_round(steps(), world_.now / kTick);
    const PropertySet before = std::exchange(open_, world_.monitor.unfulfilled());
    for (std::uint32_t opened = open_.bits & ~before.bits; opened != 0; opened &= opened - 1)
      opened_at_[static_cast<std::size_t>(std::countr_zero(opened))] = steps();
    if (is_answered) stalled_.bits &= beside_workload_.bits;
    for (std::size_t index = 0; healing_.is_baseline && index < last_open_.size(); ++index)
      if (open_.contains(index)) last_open_[index] = steps();
    const bool has_new_epoch = stall_.end_round(run_);
    if (!world_.has_fired_shortened) epochs_in_time_ = stall_.epochs();
    if (stall_.epochs() <= 2) has_room_in_time_ = world_.now < kLastTime / kManyEpochs;
    if (was_stalled)
      longest_ = {true, std::max(longest_.rounds, stall_.rounds()), std::max(longest_.epochs, stall_.epochs())};
    if (!stalled_.empty() && has_new_epoch) watch_recurrence();
    // While nothing is owed, other progress keeps the run going, for the sake of safety.
    const bool is_active = is_answered || (before != open_ && steps() < unit_);
    if (!stalled_.empty() || (!was_stalled && judged_open().empty() && !is_active)) return false;
    stalled_ = judged_open();
    stall_ = Epochs(world_);
    epochs_in_time_ = 0;
    stalls_ += was_stalled && !is_answered ? 1U : 0U;
    own_steps_before_ = network_.own_steps();
    recurrence_.reset();
    is_refuted_ = false;
    return true;
  }

  // Most stalls end soon, and are not worth the hashing. The state of another program cannot be seen.
  void watch_recurrence() {
    if (recurrence_) return recurrence_->end_epoch();
    if (can_copy() && (stall_.epochs() >= kFewEpochs || stall_.steps(world_) >= unit_ / 2))
      recurrence_.emplace(run_, long_enough_);
  }

  bool goes_on() {
    ending_.is_quiet = world_.in_flight.empty() && (world_.timers.empty() || open_.empty());
    const bool is_long = stall_.steps(world_) >= unit_ || stall_.epochs() >= kFewEpochs;
    Liveness liveness = classify(progress(), patience(is_long && !stalled_.empty()));
    if (liveness == Liveness::kSatisfied) return lingers();
    if (liveness != Liveness::kDeadlock && is_long && !healing_.is_hasty && progresses_without_idle_time(liveness))
      return false;
    if ((liveness == Liveness::kStall && is_short_of_time()) || (is_undecided(liveness) && world_.now >= kLastTime))
      liveness = Liveness::kBeyondTime;
    if (liveness == Liveness::kStall) liveness = confirm_stall();
    if (liveness == Liveness::kStarved && !is_starvation_confirmed()) return goes_on();
    if (liveness == Liveness::kKeepRunning) return !is_out_of_budget() && !keeps_progressing();
    ending_.liveness = liveness;
    if (liveness == Liveness::kDeadlock) stalled_ = judged_open();
    if (is_undecided(liveness)) stalled_ = stalled_ | long_unfulfilled();
    (is_violation(liveness) ? ending_.outcome.unfulfilled : ending_.undecided) = stalled_;
    if (liveness == Liveness::kCycle && recurrence_) ending_.cycle_steps = recurrence_->cycle();
    if (liveness == Liveness::kCycle || liveness == Liveness::kStall)
      ending_.stalled_epochs = std::max<std::uint64_t>(1, stall_.epochs());
    return false;
  }

  // Includes those that came due during the stall of others, and so never had a stall of their own.
  PropertySet long_unfulfilled() const {
    PropertySet waiting;
    for (std::size_t index = 0; index < opened_at_.size(); ++index)
      if (judged_open().contains(index) && steps() - opened_at_[index] >= unit_) waiting.insert(index);
    return waiting;
  }

  bool is_out_of_budget() const {
    return steps() >= std::min(kMostUnits * unit_, kMostHealthySteps) || world_.now >= kLastTime;
  }

  // Timeouts that grow until time runs out show a stall. Those that were that long from the start do not.
  bool is_short_of_time() const {
    return !healing_.is_hasty && world_.now >= kLastTime && stall_.epochs() < kManyEpochs && !has_room_in_time_;
  }

  ProgressSoFar progress() const {
    const bool is_watched = recurrence_ && !healing_.is_hasty;
    return {.is_open = !stalled_.empty(),
            .is_quiet = network_.is_quiet(),
            .is_cyclic = recurrence_ && recurrence_->cycle() != 0 && !ending_.has_skipped_time,
            .client_starves = world_.clients.standing(unit_) == ClientProgress::Standing::kOneStarves,
            .epochs = stall_.epochs(),
            .steps = healing_.is_hasty ? stall_.steps(world_) : network_.own_steps() - own_steps_before_,
            .is_counting = is_watched && recurrence_->is_counting(),
            .is_backing_off = is_watched && recurrence_->is_backing_off(),
            .is_out_of_budget = is_out_of_budget()};
  }

  // When time has run out, no more steps can be asked for.
  Patience patience(bool needs_baseline) {
    if (healing_.is_hasty) return {kFewEpochs, 0, unit_};
    const std::uint64_t margin = needs_baseline ? kBaselineMargin * baseline_of(run_).epochs : 0;
    return {kManyEpochs + margin, kLeastEpochs + run_.space().n + margin,
            world_.now >= kLastTime ? 0 : kManyUnits * unit_};
  }

  // Nothing is owed, but a later step may still violate safety.
  bool lingers() const {
    if (network_.is_quiet() || is_out_of_budget()) return false;
    if (steps() < healing_.linger) return true;
    if (ending_.is_quiet || is_served()) return false;
    // Other programs and their clients may never be quiet, and their steps are expensive.
    const std::uint64_t units = run_.space().options.spares_clients ? kManyUnits : 1;  // for their final reads
    const bool is_long = stall_.steps(world_) >= units * unit_ || (!can_copy() && open_.empty());
    return !is_long || stall_.rounds() < kFewEpochs;
  }

  bool is_served() const {
    if (healing_.ends_when_served && world_.clients.standing(unit_) == ClientProgress::Standing::kAllServed)
      return true;
    return steps() >= kManyUnits * unit_ && world_.clients.is_advancing(unit_);
  }

  // A long workload is left unfinished. But answers to clients are no progress for a property that does not wait for
  // them.
  bool keeps_progressing() {
    const bool recurs =
        stalls_ >= kFewEpochs && stall_.steps(world_) == 0 && steps() >= std::max(unit_, healing_.linger);
    if (!is_served()) return recurs && !world_.clients.is_advancing(unit_);
    beside_workload_ = baseline_of(run_).settled;
    return ending_.leaves_workload = (judged_open().bits & beside_workload_.bits) == 0;
  }

  // Frequent timers can use up any number of steps before a long timeout ends. A run that skips the time in between can
  // show progress, but only the real one can show a stall. Another program cannot be copied, so it first gets all the
  // patience that a stall needs.
  bool progresses_without_idle_time(Liveness liveness) {
    if (liveness == Liveness::kCycle || liveness == Liveness::kStarved || is_refuted_) return false;
    const bool has_waited = stall_.steps(world_) >= kManyUnits * unit_;
    if (healing_.skips_idle_time || (!can_copy() && has_waited)) {
      const std::uint64_t period = kLeastPeriod + 2 * (run_.space().processes + baseline_of(run_).rounds);
      ending_.has_skipped_time |= stall_.skip_idle_time(world_, period);
      if (ending_.has_skipped_time && run_.model.timed && !broken_in_time_) broken_in_time_ = run_.broken();
      return false;
    }
    const bool is_idle = !run_.model.timed && stall_.epoch_steps(world_) >= unit_ && stall_.rounds() >= kLeastPeriod;
    const bool is_slow = has_waited && stall_.epochs() < kManyEpochs;
    if (!can_copy() || !(is_idle || is_slow) || std::exchange(has_looked_ahead_, true)) return false;
    Healing hurried = healing_;
    hurried.skips_idle_time = true;
    hurried.linger = hurried.doubted_stalls = 0;
    bool progresses = false;
    with_side_run(run_, [&](Execution& side) {
      const Ending ending = heal(side, hurried);
      progresses = ending.liveness == Liveness::kSatisfied && ending.has_skipped_time;
      run_.coverage().steps += side.coverage().steps;
      run_.coverage().tested = run_.coverage().tested | PropertySet{side.coverage().tested.bits & side.judged().bits};
    });
    return ending_.has_skipped_time = progresses;
  }

  // A refuted stall goes on until its progress comes.
  Liveness confirm_stall() {
    Counters counters;
    is_refuted_ = is_refuted_ || (has_doubts() && !narrow_stall_to(still_stalled(run_, healing_, stalled_, counters)));
    if (is_refuted_) return Liveness::kKeepRunning;
    if (has_doubts() && !narrow_stall_to(stalled_past_deadlines(run_, healing_, stalled_, counters)))
      return Liveness::kCounting;
    return has_doubts() && progresses_with_luck(run_, healing_, stalled_) ? Liveness::kUnlucky : Liveness::kStall;
  }

  bool is_starvation_confirmed() {
    const std::optional<ProcessId> client = world_.clients.starving(unit_);
    if (!client || !has_doubts() || narrow_stall_to(still_starved(run_, healing_, stalled_, *client))) return true;
    world_.clients.excuse(*client);
    return false;
  }

  bool has_doubts() const { return can_copy() && ending_.refuted_stalls < healing_.doubted_stalls; }

  // Returns whether a longer run has confirmed any property.
  bool narrow_stall_to(PropertySet left) {
    ending_.refuted_stalls += left != stalled_ ? 1U : 0U;
    if (left.empty() || (run_.cutoff() != nullptr && run_.cutoff()->has_passed())) return false;
    stalled_ = left;
    return true;
  }

  Execution& run_;
  Snapshot& world_;
  const Healing& healing_;
  std::uint32_t first_step_ = world_.steps;
  std::uint64_t unit_ = unit_of(run_);
  std::uint64_t long_enough_ = long_enough_timeout(run_);
  HealthyNetwork network_;
  PropertySet owed_ = owed_after(run_, healing_);
  PropertySet open_ = world_.monitor.unfulfilled();
  PropertySet stalled_ = judged_open();
  PropertySet beside_workload_;
  Epochs stall_;
  std::uint64_t stalls_ = 0;  // that have ended because their properties were fulfilled
  std::uint64_t own_steps_before_ = 0;
  std::uint64_t epochs_in_time_ = 0;  // of the stall, before a shortened timer fired
  std::optional<Recurrence> recurrence_;
  bool has_room_in_time_ = false;  // for many epochs, when the stall was young
  bool is_refuted_ = false;
  bool has_looked_ahead_ = false;
  std::optional<PropertySet> broken_in_time_;
  Baseline longest_;
  std::array<std::uint64_t, 32> last_open_{};  // the step, by property
  std::array<std::uint64_t, 32> opened_at_{};
  Ending ending_;
};

}  // namespace

Ending heal(Execution& run, const Healing& healing) {
  return HealthyPhase(run, healing).run();
}

void doubt_shortened_timers(const Execution& run, Ending& ending, bool had_stalled) {
  if (!run.world.has_fired_shortened || ending.outcome.violated().empty()) return;
  const bool is_final = !ending.outcome.broken.empty() || ending.liveness == Liveness::kDeadlock;
  if (is_final ? !run.is_beyond_time() : had_stalled) return;
  ending.undecided = ending.outcome.violated();
  ending.outcome.broken = ending.outcome.unfulfilled = {};
  ending.stalled_epochs = 0;
  ending.liveness = Liveness::kBeyondTime;
}

const Baseline& baseline_of(Execution& run) {
  if (run.baseline) return *run.baseline;
  Baseline& baseline = run.baseline.emplace(Baseline{false});
  if (!run.space().options.copies_worlds) return baseline;  // two runs cannot be under way at once
  with_side_run(run, [&](Execution& side) {
    side.reset({});
    side.rng = Rng(0);
    const Healing healing{.ends_when_served = true, .is_baseline = true, .doubted_stalls = 0};
    HealthyPhase phase(side, healing);
    if (phase.run().liveness == Liveness::kSatisfied) baseline = phase.as_baseline();
  });
  return baseline;
}

CutLinks draw_cut_links(Execution& run) {
  if (!run.model.loses || !is_live_with_quorum<Faulty>(run.config())) return {};
  const std::uint32_t servers = run.space().n;
  const std::uint32_t quorum = declared_quorum<Faulty>(run.config());
  ProcessSet core = ProcessSet::first(servers);
  discounted(run.config().plan, true).for_each([&](ProcessId id) { core.erase(id); });
  if (core.size() != quorum) return {};  // the monitor must expect nothing of those outside
  CutLinks links;
  for (std::uint32_t low = 0; low < servers; ++low)
    for (std::uint32_t high = low + 1; high < servers; ++high)
      if (!(core.contains(ProcessId{low}) && core.contains(ProcessId{high})) && run.rng.below(3) != 0)
        links.emplace_back(low, high);
  return links;
}

void count_ending(Execution& run, const Ending& ending) {
  Coverage& coverage = run.coverage();
  coverage.longest_run = std::max<std::uint64_t>(coverage.longest_run, run.world.steps);
  coverage.latest_tick = std::max(coverage.latest_tick, run.world.now / kTick);
  coverage.ticks += run.world.now / kTick;
  coverage.unfinished_runs += ending.is_quiet || !ending.outcome.broken.empty() ? 0U : 1U;
  coverage.undecided_runs += ending.undecided.empty() ? 0U : 1U;
  coverage.undecided = coverage.undecided | ending.undecided;
  coverage.why_undecided |= is_undecided(ending.liveness) ? 1U << static_cast<unsigned>(ending.liveness) : 0;
  coverage.serving_runs += ending.leaves_workload ? 1U : 0U;
  for (const Activity& activity : run.world.activity) coverage.clock_readings += activity.clock_readings;
  coverage.skipping_runs += ending.has_skipped_time ? 1U : 0U;
  coverage.fulfilled = coverage.fulfilled | PropertySet{~(ending.undecided | ending.outcome.unfulfilled).bits};
  count_runs(ending.outcome.witnessed, coverage.witnessed);
  count_runs(ending.outcome.violated(), coverage.violations);
}

}  // namespace parley::faults::campaign
