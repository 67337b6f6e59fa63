// Carries out single steps on a world. Moves, the healthy phase and the shrinker only choose the steps. Processes step
// by the same Stepper as in the reference interpreter, in which every finding is replayed. The rest of the folder
// describes a run: its allowed faults (fault_model.hpp), its odds (odds.hpp) and its state (snapshot.hpp).
//
// Not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "checker/campaign/coverage.hpp"
#include "checker/campaign/model/inner_schedule.hpp"
#include "checker/campaign/model/recording.hpp"
#include "checker/campaign/model/snapshot.hpp"
#include "checker/campaign/search/cutoff.hpp"
#include "checker/campaign/search/hosted_calls.hpp"
#include "checker/campaign/shrink/case.hpp"
#include "net/world/invariant_watch.hpp"

namespace parley::faults::campaign {

struct RunLog {
  Recording<Faulty> recording;
  std::vector<Item> items;  // the same events, with messages named by content
  std::vector<LostItem> losses;
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::uint64_t>, std::uint32_t> sent;  // by link and content
  Pauses pauses = {};
};

// What a step has sent and output: a bit for each kind, modulo 32.
struct Milestones {
  std::uint32_t sent = 0;
  std::uint32_t output = 0;

  static constexpr std::uint32_t bit_of(std::size_t kind) { return std::uint32_t{1} << (kind % 32); }
};

// What a faulty process draws in its steps.
enum class Lies : std::uint8_t {
  kNone,      // choice 0, the harmless one
  kFresh,     // other choices in each step
  kRepeated,  // the same in each step, so that its lies agree
};

enum class Inspection : std::uint8_t { kNone, kSampled, kEveryStep };

// How the next steps are made.
struct Controls {
  Lies lies = Lies::kFresh;
  std::uint64_t lie_seed = 0;    // of kRepeated
  parley::world::Cut cut = {};   // of the next step of a server that has such a point
  const Item* script = nullptr;  // gives the choices and the jitter
  // The chances that a step is cut at a drawn point, where the fault model allows that.
  double restart_cut = 0;
  double stop_cut = 0;
  bool cuts_before_writes = false;  // restart_cut strikes only before a write that follows another effect
  bool reuses_seed = false;         // lie_seed also seeds the adversary, here and in other steps of the run
  ScheduleLevel schedules = ScheduleLevel::kFixed;
  // While restarts are left, each step that sends or outputs something before its first write is cut there.
  bool cuts_late_writes = false;
};

struct Observers {
  Coverage* coverage = nullptr;
  RunLog* log = nullptr;
  Cutoff* cutoff = nullptr;
  Inspection inspection = Inspection::kSampled;
  std::uint32_t* heartbeat = nullptr;  // counts steps, for contain()
  std::vector<std::pair<ProcessId, Erased::Output>>* outputs = nullptr;
  std::vector<std::pair<ProcessId, Effect<Faulty>>>* effects = nullptr;
  std::vector<HostedCall>* hosted_calls = nullptr;
};

// The longest wait for progress in a run without faults (monitors/healing.hpp).
struct Baseline {
  bool makes_progress = true;
  std::uint64_t rounds = 0;
  std::uint64_t epochs = 0;
  std::uint64_t steps = 0;             // of the whole run
  PropertySet settled = {};            // fulfilled throughout its second half
  PropertySet beside_operations = {};  // fulfilled at some time while a client waited
};

// What a process would do with a message.
struct Reaction {
  std::uint64_t answer = 0;  // the hash of its messages and outputs; 0: there are none
  bool changes_state = false;
  bool changes_timers = false;
};

// Whether the process follows the protocol whenever it runs, and can only stop or lose power.
bool can_only_stop(const ByzantineFault& fault);

class Execution {
 public:
  // `space` must outlive this object. Only properties in `judged` can be violated.
  Execution(const ErasedConfig& config, const SwarmSpace& space, PropertySet judged);
  Execution(const Execution&) = delete;
  Execution& operator=(const Execution&) = delete;
  ~Execution();

  // Everybody is down, with nothing durable.
  void reset(Setup setup);
  void restore(const Snapshot& saved);
  void observe(const Observers& observers);

  void start(ProcessId self);
  // Everybody who is down and not gone for good, in drawn order.
  void start_all(const ProcessSet& staying_down = {});
  // A packet for a process that is down is lost. REQUIRES: !must_wait(packet), and it does not lie in `world`.
  void deliver(const Packet& packet);
  // A message that a Byzantine process makes up arrives at once. REQUIRES: `to` is up.
  void inject(ProcessId from, ProcessId to, const std::shared_ptr<const Erased::Message>& message);
  // Tries that on `copy`, which equals the receiver before and after. Only a handler that fails leaves an event.
  Reaction rehearse(ProcessId from, ProcessId to, parley::world::LocalState<Faulty>& copy,
                    const std::shared_ptr<const Erased::Message>& message, std::uint64_t* state_hash = nullptr);
  // The next steps take their handlers from another build of the protocol. Returns the present one.
  const ProtocolTable& use_handlers(const ProtocolTable& table) {
    return *std::exchange(config_.honest.protocol, &table);
  }
  void lose(const Packet& packet);
  template <class Predicate>
  void lose_if(std::vector<Packet>& packets, const Predicate& is_lost) {
    std::erase_if(packets, [&](const Packet& packet) { return is_lost(packet) && (lose(packet), true); });
  }
  void fire(std::size_t timer);
  void fire_due_timers();
  // Does nothing unless may_crash(self).
  void crash(ProcessId self);
  // The record shows a crash. The process goes on off the record, so its state may be changed at will, and its messages
  // count as made up. REQUIRES: it is up, and it is Byzantine or may_corrupt(self).
  void take_over(ProcessId self);
  // As far as the fault model allows. REQUIRES: `from` is not in the past.
  void pause(ProcessId self, Time from, Time length);
  void end_pauses();
  void inspect_all();
  // Completes the last event of the log, also if its handler has failed.
  void record_choices();

  // Whether it has not been under way for a tick, its receiver is paused, or it would overtake a message on a reliable
  // ordered link.
  bool must_wait(const Packet& packet) const;
  // When it has arrived at the latest, if at all.
  Time deadline(const Packet& packet) const;
  // REQUIRES: a timer is armed.
  std::size_t earliest_timer() const;
  Time next_due() const { return world.timers.empty() ? kNever : world.timers[earliest_timer()].due; }
  bool is_up(ProcessId id) const { return world.locals[id.value].up; }
  bool is_paused(ProcessId id) const { return world.pauses.awake_at(id, world.now) != world.now; }
  bool may_crash(ProcessId id) const { return !world.awaits_event || !is_gone(id); }
  bool may_corrupt(ProcessId id) const;
  bool is_rewound(ProcessId id) const { return setup_->rewinds && config_.liars.contains(id); }
  // A Byzantine process takes it from its own memory, so no rule of the network applies.
  bool is_reread(const Packet& packet) const { return packet.is_duplicate && is_rewound(ProcessId{packet.to}); }
  bool is_spared(ProcessId id) const { return space_.options.spares_clients && id.value >= space_.n; }
  bool is_spared(const Packet& packet) const { return is_spared(ProcessId{std::max(packet.from, packet.to)}); }
  bool is_gone(ProcessId id) const;
  ProcessSet doomed() const;                                           // those that have yet to stop for good
  bool is_faulty(ProcessId id) const { return faulty_.contains(id); }  // it has a strategy
  std::uint64_t clock_of(ProcessId id) const;
  const CoinSource& coins() const { return coins_; }
  // What breaks from now on is no violation, because a timer has fired too early.
  bool is_beyond_time() const { return model.timed && world.has_fired_shortened; }
  bool is_cut_off() const { return is_cut_off_; }
  bool has_ended() const { return !broken_.empty() || is_cut_off_; }
  PropertySet broken() const { return broken_ | watch_.broken(); }
  // As the monitor says, unless that is only because a process that can only stop, and still runs, counts as faulty.
  PropertySet unfulfilled() const;
  bool is_in_a_liars_step() const { return config_.liars.contains(stepping_); }
  Milestones last_step() const { return last_step_; }

  const MixedConfig<Erased>& config() const { return config_; }
  const ProcessSet& correct() const { return correct_; }
  const SwarmSpace& space() const { return space_; }
  PropertySet judged() const { return judged_; }
  Coverage& coverage() const { return *observers_.coverage; }
  RunLog* log() const { return observers_.log; }
  Cutoff* cutoff() const { return observers_.cutoff; }

  const Odds& odds;
  FaultModel model;
  Snapshot world;
  Rng rng{0};
  Controls controls;
  bool watches_probe = false;                // Byzantine processes learn what compiled handlers compare
  std::optional<Baseline> baseline;          // measured when it is first needed
  std::optional<PropertySet> tested_lately;  // given: outputs add the properties that they test

 private:
  struct SecondMonitor {
    ProcessSet survivors;
    ProcessSet observed;
    ErasedProblem monitor;
    std::size_t outputs = 0;  // of the world, that it has been given
  };

  void adopt(const std::shared_ptr<const Setup>& setup);
  void assign_roles();
  void corrupt(ProcessId self);
  void pass_on(ProcessId author, ProcessId receiver, const Erased::Message& message);
  void start_gossip(Packet gossip);
  bool has_heard(const Packet& gossip) const;
  bool has_adversary() const { return !config_.liars.empty() || model.corrupts; }
  bool is_recorded(ProcessId id) const { return log() != nullptr && !world.taken_over.contains(id); }
  Item& record(parley::world::EventKind kind, ProcessId self, parley::world::MessageKey key = {});
  Effects<Faulty>& begin_injection(ProcessId from, ProcessId to, parley::world::LocalState<Faulty>& local,
                                   const std::shared_ptr<const Erased::Message>& message);
  Choices& begin_step(ProcessId self, std::optional<std::size_t> kind);
  template <class Q>
  void end_step(ProcessId self, Effects<Q>& effects);
  std::shared_ptr<const Payload> store(ProcessId self, Erased::Message&& message);
  std::uint32_t kind_of(const Erased::Message& message) const;
  void send(const std::shared_ptr<const Payload>& payload, std::uint32_t to);
  void output(ProcessId self, const Erased::Output& value);
  void arm(ProcessId self, Faulty::Timer timer, TickRange after);
  void disarm(ProcessId self, const Faulty::Timer& timer);
  double tick_of(ProcessId id) const { return setup_->clocks.empty() ? kTick : setup_->clocks[id.value]; }
  Choices& prepare_choices();
  void count_draws(ProcessId self);
  void prepare_cut(ProcessId self);
  void aim_at_late_write(ProcessId self);
  std::size_t link_of(const Packet& packet) const { return packet.from * world.locals.size() + packet.to; }

  const SwarmSpace& space_;
  PropertySet judged_;
  PropertySet event_;  // that corruption must wait for
  MixedConfig<Erased> config_;
  std::shared_ptr<const Setup> setup_;
  ProcessSet correct_;
  ProcessSet faulty_;
  bool may_have_survivors_ = false;
  mutable std::optional<SecondMonitor> second_monitor_;
  CoinSource coins_;
  parley::world::Stepper<Faulty> stepper_;
  parley::world::InvariantWatch<Faulty> watch_;
  Observers observers_;
  Coverage uncounted_;
  Rng lie_rng_{0};
  Choices drawn_{rng};
  Choices repeated_{lie_rng_};
  Choices taped_;
  Choices* choices_ = &drawn_;
  std::uint64_t jitter_ = 0;
  double rest_ = 0;                        // of the timer that is firing
  mutable std::uint32_t clock_reads_ = 0;  // in this step
  std::uint64_t tosses_ = 0;               // of coins, before this step
  PropertySet broken_;
  Milestones last_step_;
  ProcessId stepping_ = {};
  bool inspects_ = false;
  bool is_cut_off_ = false;
};

// Scatters the bits of two numbers.
constexpr std::uint64_t blend(std::uint64_t first, std::uint64_t second) {
  const std::uint64_t product = (first + 0x9e3779b97f4a7c15 * (second + 1)) * 0xbf58476d1ce4e5b9;
  return product ^ (product >> 29);
}

}  // namespace parley::faults::campaign
