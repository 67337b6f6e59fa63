#include "checker/campaign/search/livelock.hpp"

#include <fmt/format.h>

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/monitors/healthy_network.hpp"
#include "checker/campaign/monitors/side_run.hpp"
#include "checker/campaign/moves/tactic.hpp"
#include "checker/campaign/search/effort.hpp"
#include "checker/campaign/shrink/finding.hpp"

namespace parley::faults::campaign {
namespace {

constexpr std::uint32_t kShownEpochs = 128;
constexpr std::uint32_t kFurtherEpochs = 1024;  // as many as a stall needs
constexpr std::uint32_t kRotations = 16;        // of a leader that changes once per epoch
constexpr std::uint32_t kSlowdown = 64;         // against the time that progress takes once the adversary gives up
constexpr std::uint64_t kDelaysInTimeout = 64;  // a growing timeout may be too short until it covers so many

// Nothing is lost or late, and no correct process fails.
SwarmSpace timely_space(const CampaignInstance& instance) {
  CampaignOptions options = instance.space.options;
  const auto odds = std::make_shared<Odds>(odds_of(options));
  odds->setup.twins = odds->plans.fewer_faulty = 0;
  odds->setup.unconstrained_plan = 1;
  options.odds = odds;
  options.timed = true;
  options.delta = options.delta.value_or(1);
  options.gst = options.restarts = options.faulty_clients = 0;
  options.network.loss = options.network.duplication = options.clock_drift = false;
  return swarm_space<Erased>(std::move(options), instance.config);
}

// An epoch counts only if these stay the same: the search must neither pick lucky draws nor overlook slow progress.
std::uint64_t outputs_and_draws(const Snapshot& world) {
  std::uint64_t count = world.honest_draws;
  for (const Activity& activity : world.activity) count += activity.outputs;
  return count;
}

class LivelockSearch {
 public:
  LivelockSearch(const CampaignInstance& instance, Cutoff& cutoff, Coverage& coverage)
      : space_(timely_space(instance)), run_(instance.config, space_, instance.judged), rng_(space_.options.seed) {
    run_.observe({.coverage = &coverage, .cutoff = &cutoff, .inspection = Inspection::kNone, .heartbeat = &heartbeat});
  }

  // Returns whether the last world shows a livelock or breaks a safety property.
  bool run(double usual_effort, double most_effort) {
    const std::size_t promising = 2 * std::size_t{space_.n};
    const std::size_t shown = std::max(kShownEpochs, kRotations * space_.n);
    // What has come that far is followed to its end, whatever the effort.
    while (levels_.size() > shown ||
           effort_of(run_.coverage()) < (levels_.size() > promising ? most_effort : usual_effort)) {
      if (++fruitless_ > odds_.patience * std::min(levels_.size(), 2 * promising)) levels_.clear();
      extend();
      if (run_.has_ended()) return !run_.is_cut_off() && !run_.is_beyond_time();
      if (fruitless_ == 0 && levels_.size() == 2 * promising && !progresses_within(run_.world.now)) levels_.clear();
      if (levels_.size() <= kFurtherEpochs + shown) continue;
      if (is_confirmed()) {
        if (is_anybody_counting()) return postponed = open(), false;
        return seeds_.resize(seeds_.size() - kFurtherEpochs), true;
      }
      levels_.clear();
    }
    return false;
  }

  RecordedRun record() {
    RecordedRun recorded;
    run_.observe({.log = &recorded.log, .inspection = Inspection::kNone, .heartbeat = &heartbeat});
    replay([] {});
    recorded.setup = *run_.world.setup;
    recorded.log.recording.healthy_from = recorded.log.items.size();
    recorded.ending.outcome.broken = run_.broken();
    if (!run_.broken().empty()) return recorded;
    recorded.ending.outcome.unfulfilled = open();
    recorded.ending.liveness = Liveness::kLivelock;
    return recorded;
  }

  std::uint32_t heartbeat = 0;
  std::size_t most_epochs = 0;
  PropertySet postponed;  // by a livelock that a deadline may yet end

 private:
  struct Survivor {
    Snapshot world;
    std::vector<std::uint64_t> seeds;  // of its segments
  };

  PropertySet open() const { return {run_.world.monitor.unfulfilled().bits & run_.judged().bits}; }

  // Returns whether a whole epoch has passed with a property unfulfilled.
  bool play_epoch(std::uint64_t seed, bool is_first) {
    const Snapshot& world = run_.world;
    begin_leg(run_, seed, is_first);
    const std::uint32_t first = world.steps;
    const Time arrived = world.now + run_.model.delta.value_or(0);
    const auto is_old = [&](const ArmedTimer& armed) {
      return armed.armed_at <= first && !run_.is_faulty(armed.process);
    };
    Tactic tactic(run_, seed);
    if (is_first) {
      run_.start_all();
      run_.doomed().for_each([&](ProcessId id) { run_.crash(id); });  // as the monitor has been told
      return true;
    }
    while (world.steps - first < run_.model.usual_steps && world.now < kLastTime && tactic.play_instant()) {
      if (run_.has_ended() || open().empty()) return false;
      for (const Packet& packet : world.in_flight)
        if (recurrence_) recurrence_->see(packet);
      if (world.now >= arrived && std::ranges::none_of(world.timers, is_old)) return true;
    }
    return false;
  }

  void replay(FunctionRef<void()> after_epoch) {
    for (const std::uint64_t& seed : seeds_) {
      play_epoch(seed, &seed == seeds_.data());
      after_epoch();
    }
  }

  void extend() {
    ++run_.coverage().excursions;
    std::size_t level = levels_.size();
    while (level > 0 && (level == 1 || !levels_[level - 2].empty()) && rng_.chance(odds_.step_back)) --level;
    seeds_.clear();
    if (level > 0) {
      const Survivor& from = levels_[level - 1][rng_.below(levels_[level - 1].size())];
      run_.restore(from.world);
      seeds_ = from.seeds;
    }
    const std::uint64_t before = outputs_and_draws(run_.world);
    seeds_.push_back(level > space_.n && rng_.chance(odds_.repeat) ? seeds_[rng_.below(seeds_.size())] : rng_.next());
    if (!play_epoch(seeds_.back(), level == 0)) return;
    if (outputs_and_draws(run_.world) != before) level = 0;
    if (level > 0 || seeds_.size() < kShownEpochs) keep(level);
  }

  void keep(std::size_t level) {
    constexpr std::size_t kKeptLevels = 24;
    if (level == levels_.size()) {
      levels_.emplace_back();
      fruitless_ = 0;
      most_epochs = std::max(most_epochs, level);
      if (level >= kKeptLevels) levels_[level - kKeptLevels] = {};
    }
    std::vector<Survivor>& kept = levels_[level];
    (kept.size() < odds_.width ? kept.emplace_back() : kept[rng_.below(kept.size())]) = {run_.world, seeds_};
  }

  // A protocol that is only slow, or whose timeouts have yet to outgrow the delays, is in no livelock.
  bool is_confirmed() {
    std::vector<Time> times;
    std::vector<Timeouts> timeouts;
    replay([&] {
      times.push_back(run_.world.now);
      timeouts.push_back(run_.world.timeouts);
    });
    const std::size_t first = seeds_.size() - levels_.size();
    for (std::size_t kind = 0; kind < timeouts.back().size(); ++kind)
      if (const std::uint64_t last = timeouts.back()[kind]; last > timeouts[first + levels_.size() / 4][kind] &&
                                                            last < kDelaysInTimeout * space_.options.delta.value_or(1))
        return false;
    const Time soon = (times.back() - times[first]) / kSlowdown;
    bool needs_adversary = true;
    std::size_t epoch = 0;
    replay([&] { needs_adversary = needs_adversary && (epoch++ < first || progresses_within(soon)); });
    return needs_adversary && !run_.is_cut_off();
  }

  bool is_anybody_counting() {
    Recurrence& recurrence = recurrence_.emplace(run_, 0);
    replay([&] { recurrence.end_epoch(); });
    const bool is_counting = recurrence.is_counting();
    recurrence_.reset();
    return is_counting;
  }

  bool progresses_within(Time length) {
    PropertySet left = open();
    with_side_run(run_, [&](Execution& side) {
      const Healing healing{.silences_liars = true};
      HealthyNetwork network(side, healing);
      while (!left.empty() && !network.is_quiet() && !side.has_ended() && side.world.now < run_.world.now + length &&
             side.world.steps - run_.world.steps < run_.odds.run.confirming_steps)
        network.play_round(left, nullptr);
    });
    return left.empty();
  }

  SwarmSpace space_;
  Execution run_;
  const Odds::OfLivelock& odds_ = run_.odds.livelock;
  Rng rng_;
  std::vector<std::vector<Survivor>> levels_;  // by the epochs that they have gone without progress
  std::vector<std::uint64_t> seeds_;           // of the present world
  std::size_t fruitless_ = 0;
  std::optional<Recurrence> recurrence_;
};

bool may_livelock(const CampaignInstance& instance) {
  const CampaignOptions& options = instance.space.options;
  const std::span<const PropertyInfo> properties = instance.config.table().facts.properties;
  bool has_liveness = false;
  for (std::size_t index = 0; index < properties.size(); ++index)
    has_liveness |= instance.judged.contains(index) && properties[index].kind == PropertyKind::kEventually;
  return has_liveness && instance.space.has_timers && !instance.space.is_synchronous() && options.copies_worlds &&
         !options.opening && !options.plan && options.twins_scenes == 0;
}

}  // namespace

void seek_livelock(const CampaignInstance& instance, double effort, Cutoff& cutoff, CampaignResult& result) {
  if (!may_livelock(instance)) return;
  const CampaignOptions& options = instance.space.options;
  // A step here costs as much as one of the campaign.
  Coverage coverage;
  coverage.probed_steps = result.coverage.probed_steps;
  coverage.branches_taken = result.coverage.branches_taken;
  coverage.resize(instance.space.kinds.size(), 0);
  auto search = std::make_unique<LivelockSearch>(instance, cutoff, coverage);
  std::optional<RecordedRun> recorded;
  const auto work = [&] {
    if (search->run(odds_of(options).livelock.share * effort, effort)) recorded = search->record();
  };
  const std::optional<Failure> failure = contain(work, search->heartbeat);
  result.coverage.steps += coverage.steps;
  result.scope.limit("livelock", !recorded,
                     effort == 0
                         ? "no search for livelocks without --effort"
                         : fmt::format("the search for livelocks delayed progress by up to {} epochs{}",
                                       search->most_epochs, failure ? ", until a handler " + failure->text : ""));
  if (!search->postponed.empty()) {
    result.coverage.runs = ++result.runs;
    ++result.coverage.undecided_runs;
    result.coverage.undecided = result.coverage.undecided | search->postponed;
    result.coverage.why_undecided |= 1U << static_cast<unsigned>(Liveness::kPostponed);
  }
  if (failure) discard(search, *failure);
  if (!recorded) return;
  const RunLog& log = recorded->log;
  result.finding = recorded->ending.liveness == Liveness::kLivelock
                       ? describe_case(instance, instance.config, *recorded,
                                       {recorded->setup.plan, log.items, log.losses, log.items.size()})
                       : shrunk_finding(options, instance, instance.config, *recorded, cutoff);
  check(result.finding.has_value(), "the reference interpreter repeats a livelock");
  result.finding->run = result.runs;
  result.coverage.runs = ++result.runs;
  count_runs(recorded->ending.outcome.violated(), result.coverage.violations);
}

}  // namespace parley::faults::campaign
