// Carries out a list of events that may not fit: what cannot happen is left out, choices beyond their bound are
// reduced. The shrinker's candidates are such lists.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "checker/campaign/monitors/progress.hpp"
#include "checker/campaign/monitors/standstill.hpp"
#include "checker/campaign/search/cutoff.hpp"
#include "checker/campaign/shrink/case.hpp"
#include "checker/campaign/shrink/record_trace.hpp"
#include "compat/campaign/healthy.hpp"
#include "compat/campaign/run.hpp"
#include "compat/campaign/sent_index.hpp"
#include "net/world/invariant_watch.hpp"
#include "net/world/world.hpp"

namespace parley::faults {

template <Process P>
class Reenactment {
 public:
  using M = Mixed<P>;

  // `config` and `cutoff`, if any, must outlive this object.
  Reenactment(const MixedConfig<P>& config, const Goal& goal, Cutoff* cutoff)
      : config_(config),
        goal_(goal),
        cutoff_(cutoff),
        world_(config, M::correct(config)),
        index_(world_),
        never_up_(gone(config.plan)),
        correct_(M::correct(config)),
        share_(config.plan),
        standstill_(goal.completion_steps),
        watch_(config, goal.failure ? PropertySet{} : PropertySet::of(goal.property)) {
    progress_.reset(config.plan, world_.size());
    for (const ByzantineFault& fault : config.plan.byzantine) deaf_.insert(fault.process);
  }
  Reenactment(const Reenactment&) = delete;
  Reenactment& operator=(const Reenactment&) = delete;

  // The events that could be carried out, with exact keys and choices, up to the violation; none when it did not
  // happen, or not before the cutoff. For `eventually` the run is completed first: everybody starts, everything but
  // `losses` arrives.
  //
  // With `in_rounds` all of it is such a completion, and `items` only say what steps choose: a run from which single
  // deliveries were left out would show what a protocol does without the synchrony that it counts on.
  std::optional<Case> run(const std::vector<Item>& items, const std::vector<LostItem>& losses) {
    if (goal_.in_rounds) return run_in_rounds(items, losses);
    for (const Item& item : items) {
      if (is_cut()) return std::nullopt;
      if (!attempt(item)) continue;
      if (breaks_what_was_intact()) return std::nullopt;
      if (goal_.kind == PropertyKind::kAlways && is_broken()) return found(losses, done_.size());
    }
    if (goal_.kind == PropertyKind::kAlways) return std::nullopt;
    const std::size_t prefix = done_.size();
    const bool is_quiet = complete(losses);
    if (!is_quiet && progress_.is_advancing(goal_.completion_steps)) return std::nullopt;
    if (is_cut_ || breaks_what_was_intact() || !world_.monitor().unfulfilled().contains(goal_.property))
      return std::nullopt;
    if (!is_quiet) done_.resize(standstill_.kept(done_.size(), world_.monitor().unfulfilled()));
    return found(losses, prefix);
  }

  std::optional<Case> run_in_rounds(const std::vector<Item>& items, const std::vector<LostItem>& losses) {
    script_ = items;
    complete(losses);
    if (is_cut_ || breaks_what_was_intact() || !is_broken()) return std::nullopt;
    return found(losses, done_.size());
  }

  // Carries out `item` when it is possible; adds it to the events done.
  bool attempt(const Item& item) {
    if (item.process.value >= world_.size()) return false;
    Item done = item;
    if (item.kind == world::EventKind::kDeliver) {
      const std::optional<std::uint32_t> sequence = index_.find(item);
      if (!sequence) return false;
      done.key.sequence = *sequence;
      done.message = identity(done.key, item.process);
    }
    const std::optional<world::Event<M>> event = event_of(world_, done);
    if (!event || world_.refusal(*event) != world::Refusal::kNone) return false;
    choices_ = Choices::lenient(goal_.in_rounds ? scripted_choices(item) : item.choices);
    done_.push_back(std::move(done));
    ++begun_;
    note(item.process, watch_.apply(world_, *event, choices_));
    if (item.kind == world::EventKind::kCrash) deaf_.insert(item.process);
    keep_choices();
    return true;
  }

  // After run() has ended in `failure`: the events up to the failed one, if that is the goal.
  std::optional<Case> failed(const Failure& failure) {
    if (!goal_.failure || goal_.failure->text != failure.text || done_.empty()) return std::nullopt;
    if (config_.liars.contains(done_.back().process)) return std::nullopt;
    keep_choices();
    return found({}, done_.size());
  }
  const std::uint32_t& steps_begun() const { return begun_; }

  const world::World<M>& world() const { return world_; }
  MessageIdentity identity(world::MessageKey key, ProcessId to) const { return index_.identity(key, to); }
  bool has_arrived(world::MessageKey key, ProcessId to) const { return index_.has_arrived(key, to); }
  std::uint64_t steps() const { return done_.size(); }
  bool is_cut() { return is_cut_ = is_cut_ || (cutoff_ != nullptr && cutoff_->has_passed()); }

 private:
  bool is_broken() const {
    return !goal_.failure && (world_.monitor().broken() | watch_.broken()).contains(goal_.property);
  }
  void keep_choices() {
    done_.back().choices = choices_.taken();
    done_.back().choices.resize(choices_.used());
  }
  // Of the first step in the script that does the same; each is taken once.
  std::vector<std::uint64_t> scripted_choices(const Item& item) {
    const auto same = std::find_if(script_.begin(), script_.end(), [&](const Item& other) {
      return other.kind == item.kind && other.process == item.process && other.key.from == item.key.from &&
             other.message == item.message && other.timer == item.timer;
    });
    if (same == script_.end()) return {};
    std::vector<std::uint64_t> choices = std::move(same->choices);
    script_.erase(same);
    return choices;
  }

  bool breaks_what_was_intact() const { return (world_.monitor().broken().bits & goal_.intact.bits) != 0; }

  Case found(const std::vector<LostItem>& losses, std::size_t prefix) {
    return {config_.plan, std::move(done_), losses, prefix, is_tentative_};
  }

  struct InFlight {
    ProcessId to;
    world::MessageKey key;

    friend auto operator<=>(const InFlight&, const InFlight&) = default;
  };

  struct Due {
    ProcessId process;
    std::uint64_t timer;  // its hash
    std::uint64_t tick;
  };

  static ProcessSet gone(const FaultPlan& plan) {
    ProcessSet gone;
    for (const CrashFault& crash : plan.crashes)
      if (!crash.restart_at_tick) gone.insert(crash.process);
    return gone;
  }

  void note(ProcessId self, const Effects<M>& effects) {
    const std::size_t known = index_.note_sent(self);
    if (goal_.kind == PropertyKind::kAlways && !goal_.in_rounds) return;
    if (completing_) put_in_flight(self, known);
    for (const Effect<M>& effect : effects) {
      if (const auto* set = std::get_if<SetTimer<M>>(&effect)) arm(self, *set);
      if (const auto* emit = std::get_if<Emit<M>>(&effect); emit != nullptr && correct_.contains(self))
        progress_.observe<typename P::Problem>(self, emit->output);
    }
  }

  // Ends of the range in turn, so that timers with a jitter do not go off together for ever.
  void arm(ProcessId self, const SetTimer<M>& set) {
    progress_.note_timer(set.after);
    const std::uint64_t spread = set.after.most.count - set.after.least.count;
    const std::uint64_t jitter = spread == 0 ? 0 : jitter_.below(spread + 1);
    const std::uint64_t timer = hash64(set.timer);
    std::erase_if(due_, [&](const Due& due) { return due.process == self && due.timer == timer; });
    due_.push_back({self, timer, now_ + set.after.least.count + jitter});
  }

  // --- completion: rounds of a synchronous network, as in CampaignRun::healthy_phase ------------------------------

  // Returns whether nothing more can happen.
  bool complete(const std::vector<LostItem>& losses) {
    for (std::uint32_t id = 0; id < world_.size(); ++id)
      if (!world_.local(ProcessId{id}).up && !never_up_.contains(ProcessId{id}))
        attempt({was_up(ProcessId{id}) ? world::EventKind::kRestart : world::EventKind::kStart, ProcessId{id}});
    for (std::uint32_t id = 0; id < world_.size(); ++id) put_in_flight(ProcessId{id}, 0);
    completing_ = true;
    progress_.heal(now_);
    HealthyLimit limit(goal_.completion_steps, now_, latest_due());
    while (!is_over(limit)) {
      const bool delivered = deliver_round(losses, limit);
      const bool is_answered = progress_.end_round(share_.steps(), now_);
      limit.end_round(share_.steps(), now_, is_answered);
      standstill_.end_round(done_.size(), is_answered, world_.monitor().unfulfilled());
      const ClientProgress::Standing standing = progress_.standing(goal_.completion_steps);
      if (is_liveness(goal_.kind) &&
          (standing != ClientProgress::Standing::kOpen || world_.monitor().unfulfilled().empty()))
        return false;
      ++now_;
      const bool fired = fire_due(limit);
      if (delivered || fired) continue;
      if (due_.empty() || world_.monitor().unfulfilled().bits == 0) return true;
      now_ = std::max(now_, std::min_element(due_.begin(), due_.end(), sooner)->tick - 1);
    }
    return false;
  }

  bool was_up(ProcessId id) const {
    return std::any_of(done_.begin(), done_.end(), [&](const Item& item) { return item.process == id; });
  }

  // Once true, it stays so: the rest of that round's messages is gone.
  bool is_over(HealthyLimit& limit) {
    if (is_over_) return true;
    is_over_ = is_cut() || (goal_.in_rounds && is_broken()) || (limit.over(share_.steps(), now_) && !extend(limit));
    is_tentative_ = !is_over_ && goal_.is_hasty && limit.has_lasted(share_.steps());
    return is_over_ = is_over_ || is_tentative_;
  }

  bool extend(HealthyLimit& limit) {
    if (goal_.in_rounds || progress_.is_advancing(goal_.completion_steps)) return false;
    std::vector<std::uint64_t*> dues;
    for (Due& due : due_) dues.push_back(&due.tick);
    return limit.extend(share_.steps(), now_, dues);
  }

  // What `from` has sent, beginning with number `first`, and has not arrived.
  void put_in_flight(ProcessId from, std::size_t first) {
    for (std::size_t sequence = first; sequence < world_.sent(from).size(); ++sequence)
      for (std::uint32_t to = 0; to < world_.size(); ++to)
        if (index_.is_addressed(from, sequence, ProcessId{to}) &&
            !world_.sent(from)[sequence].delivered.contains(ProcessId{to}))
          in_flight_.push_back({ProcessId{to}, {from, static_cast<std::uint32_t>(sequence)}});
  }

  static bool sooner(const Due& a, const Due& b) { return a.tick < b.tick; }

  bool lost(const std::vector<LostItem>& losses, world::MessageKey key, ProcessId to) const {
    if (losses.empty() || !(goal_.may_lose || deaf_.contains(to))) return false;
    const LostItem message{key.from, to, identity(key, to)};
    return std::find(losses.begin(), losses.end(), message) != losses.end();
  }

  std::uint64_t latest_due() const {
    std::uint64_t latest = 0;
    for (const Due& due : due_) latest = std::max(latest, due.tick);
    return latest;
  }

  bool deliver_round(const std::vector<LostItem>& losses, HealthyLimit& limit) {
    batch_.clear();
    std::swap(batch_, in_flight_);
    std::sort(batch_.begin(), batch_.end());
    bool any = false;
    for (const InFlight& flight : batch_) {
      if (is_over(limit)) break;
      if (lost(losses, flight.key, flight.to) || !share_.grants(flight.to, flight.key.from)) continue;
      any |= attempt({world::EventKind::kDeliver, flight.to, flight.key, identity(flight.key, flight.to)});
    }
    return any;
  }

  bool fire_due(HealthyLimit& limit) {
    bool any = false;
    while (!due_.empty() && !is_over(limit)) {
      const auto first = std::min_element(due_.begin(), due_.end(), sooner);
      if (first->tick > now_) break;
      const Due due = *first;
      due_.erase(first);
      if (!share_.grants(due.process, std::nullopt)) continue;
      any |= attempt({world::EventKind::kTimer, due.process, {}, {}, due.timer});
    }
    return any;
  }

  const MixedConfig<P>& config_;
  Goal goal_;
  Cutoff* cutoff_;
  bool is_cut_ = false;
  bool is_over_ = false;
  bool is_tentative_ = false;
  world::World<M> world_;
  SentIndex<M> index_;
  ProcessSet never_up_;
  ProcessSet correct_;
  ProcessSet deaf_;  // liars, and who has crashed: no network owes them anything
  HealthyShare share_;
  Standstill standstill_;
  world::InvariantWatch<M> watch_;
  ClientProgress progress_;
  Choices choices_;  // of the latest step
  std::uint32_t begun_ = 0;
  std::vector<Item> done_;
  std::vector<Item> script_;  // in rounds: steps that have not come yet
  bool completing_ = false;
  std::vector<InFlight> in_flight_;  // while completing
  std::vector<InFlight> batch_;
  std::vector<Due> due_;
  std::uint64_t now_ = 0;
  Rng jitter_{1};
};

}  // namespace parley::faults
