// The faulty phase of a run, one move at a time. A move acts on a whole round or link: bugs that span views need
// messages to share a fate, which independent draws seldom give them. The moves are in network_moves.cpp,
// crash_moves.cpp, time_moves.cpp and lie_moves.cpp. forgery.hpp makes Byzantine messages, and drill.hpp plans runs
// with a single disaster.
#pragma once

#include <vector>

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

template <class Strategy>
bool may_draw(const SwarmSpace& space) {
  return std::ranges::count(space.strategies, StrategySpec(std::in_place_type<Strategy>).index()) > 0;
}

bool checks_liveness(const Execution& run);

// Who is faulty and how, and how the clocks run.
Setup draw_setup(Rng& rng, const SwarmSpace& space);

// All draws come from `run.rng`, so a world, a seed and a number of moves determine the next world.
class Moves {
 public:
  explicit Moves(Execution& run);

  // Returns false, without a move, once the faulty phase cannot go on.
  bool next();
  ScheduleKind order() const { return profile_.order; }
  bool has_partitioned() const { return has_partitioned_; }

 private:
  // The odds of the present stretch of moves (odds.hpp).
  struct FaultProfile {
    ScheduleKind order = ScheduleKind::kRounds;
    Lies lies = Lies::kFresh;
    double bad_round = 0;
    double new_partition = 0;
    double early_timer = 0;
    double untimely_timer = 0;
    double release = 0;
    double duplicate = 0;
    double crash = 0;
    double lie = 0;
    double rewind = 0;
    std::optional<std::uint32_t> fatal_kind = {};  // a kind of message
    bool has_outages = false;
    bool isolates_most_advanced = false;
    std::optional<std::uint64_t> bare_quorums = {};  // their seed
    double replace = 0;
    double add = 0;
    bool echoes_votes = false;
    bool echoes_to_author = false;
    std::uint32_t calm_in = 0;  // moves; 0: never
    double stop = 0;
    double invent = 0;
    bool keeps_story = false;
    bool rushes = false;
    Barrier lag = {};
    std::optional<std::uint64_t> lagging_topic = {};  // given: only messages about it lag
    bool deserts = false;
    bool ambushes = false;
    bool cuts_late_writes = false;
    std::uint64_t hasty_timers = 0;  // their kinds, a bit each
    std::uint32_t chase_period = 0;  // in broadcasts of a leader; 0: none is cut off
    std::uint32_t chase_in = 0;
  };

  void draw_profile();
  void draw_byzantine_profile();
  void calm_down();
  bool may_fail_at_rest();

  // time_moves.cpp
  void fire_timers();
  void fire_hasty_timer(ProcessId process);
  void pass_time(bool waits);
  void fire_tied_timers();
  void leap();
  void pause();
  bool wants_to_wait();
  std::uint64_t draw_wait_length();
  std::optional<Time> draw_awaited_moment();
  void wait();
  const Packet* draw_straggler();
  void repeat_straggler(Packet straggler);
  void pass_steps(std::uint64_t length, FunctionRef<bool()> goes_on);
  void play_timely_round();

  // network_moves.cpp
  Barrier draw_barrier();
  void change_partitions();
  std::uint64_t rank_of(const Packet& packet) const;
  void take_batch();
  void hold_beyond_quorums();
  void play_round();
  const Packet* draw_release(bool is_forced);
  void release(const Packet& example);
  void draw_lag();
  bool lags(const Packet& packet) const;
  bool deliver_lagging();
  bool ambush(ProcessId process);
  void meet_deadlines();
  void rush_ahead_of(const Packet& packet);
  void deliver(Packet packet);
  void hold(Packet packet);
  void hold_all(const Barrier& barrier);
  void thin_out_held();

  // lie_moves.cpp
  bool is_byzantine(std::uint32_t id) const { return run_.config().liars.contains({id}); }
  void tell(ProcessId liar, ProcessId to, const std::shared_ptr<const Erased::Message>& message);
  void prepare_echoes(bool is_selective);
  void echo_vote(const Packet& packet, std::uint32_t to);
  bool replace_message();
  void desert();
  void split_receivers(const Packet& truth);
  void carry_through();
  void adopt_story(ProcessId liar, Story story);
  void add_message();
  bool may_invent() const;
  void invent_messages();
  void plan_story(const Packet& commitment);
  bool retell(const Packet& packet);
  Barrier spread(ProcessId liar, ProcessId first, const std::shared_ptr<const Erased::Message>& lie);

  // chase.cpp
  void draw_chase();
  void chase_leader();

  // stable_period.cpp
  bool wants_stable_period();
  void stable_period();
  ProcessId draw_paused();
  void read_backlog(ProcessId process);

  // crash_moves.cpp
  void plan_cuts();
  bool is_anybody_down() const;
  void crash_and_restart();
  void crash_counted(ProcessId victim);
  void restart(ProcessId id);
  void crash_loop(ProcessId victim);
  void crash_after_send();
  void restart_all();
  void rewind();
  void follow_plan();

  Execution& run_;
  Snapshot& world_;
  Rng& rng_;
  const FaultModel& model_;
  const Odds& odds_ = run_.odds;
  FaultProfile profile_;
  std::uint64_t priorities_ = 0;
  std::uint32_t timed_out_at_ = 0;  // the packets of the run when timers last fired
  std::vector<Packet> batch_;
  std::vector<std::shared_ptr<const Payload>> overheard_;  // what correct servers tell a liar in this round
  std::vector<std::uint64_t> echoed_;                      // by kind, the receivers that get no further vote in it
  bool is_continuation_ = world_.steps > 0 && run_.space().options.copies_worlds;
  bool is_first_ = true;  // of the segment, or of a fault profile in a continuation
  bool has_partitioned_ = false;
};

}  // namespace parley::faults::campaign
