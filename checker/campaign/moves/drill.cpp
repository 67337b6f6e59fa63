#include "checker/campaign/moves/drill.hpp"

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/drill_lies.hpp"
#include "checker/campaign/moves/forgery.hpp"
#include "checker/campaign/moves/laggard.hpp"
#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/moves/packets.hpp"

namespace parley::faults::campaign {
namespace {

bool has_byzantine_servers(const SwarmSpace& space) {
  return space.stands_liars && space.options.faulty > 0 && may_draw<Craft>(space);
}

// Its Byzantine servers follow the protocol unless a move makes them lie. For safety, no other server need stop,
// since it may be slow.
Setup setup_of_drill(Execution& run, bool has_stop) {
  constexpr int kMostDraws = 8;  // about every second one suits
  if (!has_byzantine_servers(run.space())) {
    Setup setup{.plan = {}, .times_crashes = false};
    setup.coins.seed = run.rng.next();
    const std::vector<ProcessId> fallible = corruptible(run.space(), {});
    if (has_stop && may_draw<Crash>(run.space()) && !fallible.empty() && !run.model.corrupts)
      setup.plan.crashes.push_back({fallible[run.rng.below(fallible.size())], {}, std::nullopt});
    return setup;
  }
  Setup setup = draw_setup(run.rng, run.space());
  for (int drawn = 1; drawn < kMostDraws && !setup.rewinds; ++drawn) setup = draw_setup(run.rng, run.space());
  return setup;
}

class Drill {
 public:
  explicit Drill(Execution& run) : run_(run) {}

  void lose_a_decision() {
    const bool has_liars = !run_.config().liars.empty();
    will_deceive_ = has_liars && rng_.chance(odds_.equivocate);
    awaits_decision_ = coin(rng_);
    for (std::uint64_t left = will_deceive_ ? 0 : rng_.below(odds_.most_attempts + 1); left > 0; --left)
      abandon_an_attempt();
    awaits_decision_ = !decider_;
    play_until([&, begin = world_.steps] { return decider_ || has_stopped_deciding(begin); });
    if (!decider_) return;
    failing_leaders_ = below32(rng_, odds_.most_failed_leaders + 1);
    if (has_liars && !deceived_ && rng_.chance(odds_.overturn)) {
      failing_leaders_ = servers() - 1;  // until it is the turn of a Byzantine one
      overturns_ = odds_.most_overturns;
    } else if (deceived_ || coin(rng_)) {
      forget_locks();
    }
    if (run_.space().durable && run_.model.restarts > 0 && coin(rng_)) {
      run_.controls.restart_cut = kEven;
      run_.controls.cuts_before_writes = true;
    }
    const auto has_caught_up = [&] { return most_outputs_of_others(*decider_) >= outputs_of(*decider_); };
    // In a log, a Byzantine leader may also fork what the others have learned meanwhile.
    const bool awaits_overturn = overturns_ > 0 && coin(rng_);
    play_until([&] { return awaits_overturn ? overturns_ == 0 : has_caught_up(); });
    if (awaits_overturn && deceived_)
      play_until(
          [&, begin = world_.steps] { return has_caught_up() && (output_at_ > begin || has_stopped_deciding(begin)); });
  }

  // The servers are left as far apart as a few attempts can drive them, and then need each other for a quorum.
  void leave_a_bare_quorum() {
    for (std::uint64_t left = 1 + rng_.below(odds_.most_attempts + 1); left > 0; --left) abandon_an_attempt();
    run_.doomed().for_each([&](ProcessId id) {
      if (run_.is_up(id) && !run_.has_ended()) run_.crash(id);
    });
  }

  // Mostly just after a timeout: what the servers then know of each other is in no certificate yet.
  void black_out() {
    constexpr std::uint64_t kMostRounds = 32;
    std::uint64_t rounds = any_magnitude(rng_, kMostRounds) - 1;
    const bool awaits_timeout = rng_.chance(run_.odds.network.aimed);
    if (!awaits_timeout || coin(rng_)) play_until([&] { return rounds-- == 0; });
    run_.config().liars.for_each([&](ProcessId liar) { silent_ |= Barrier::bit(liar.value); });
    has_timed_out_ = false;
    if (awaits_timeout) play_until([&] { return has_timed_out_; });
    const std::uint32_t first = below32(rng_, servers());
    for (std::uint32_t step = 0; step < servers(); ++step) restart({(first + step) % servers()});
  }

 private:
  std::uint32_t servers() const { return run_.space().n; }
  bool is_byzantine(std::uint32_t id) const { return run_.config().liars.contains({id}); }
  bool is_correct(std::uint32_t id) const { return id < servers() && run_.correct().contains({id}); }
  bool listens(std::uint32_t id) const { return is_correct(id) && id != hermit_ && run_.is_up({id}); }
  std::uint32_t outputs_of(std::uint32_t id) const { return world_.activity[id].outputs; }
  std::uint32_t most_outputs_of_others(std::uint32_t id) const {
    std::uint32_t most = 0;
    for (std::uint32_t other = 0; other < servers(); ++other)
      most = std::max(most, other == id ? 0 : outputs_of(other));
    return most;
  }

  // A protocol that decides only once would otherwise go on changing views until the phase ends.
  bool has_stopped_deciding(std::uint32_t since) const {
    const std::uint32_t patience = std::max(2 * first_output_at_, run_.model.usual_steps / 5);
    return output_at_ > 0 && world_.steps > std::max(since, output_at_) + patience;
  }

  void restart(ProcessId victim) {
    if (world_.restarts >= run_.model.restarts || run_.has_ended()) return;
    if (!is_correct(victim.value) || !run_.is_up(victim) || run_.is_gone(victim)) return;
    ++world_.restarts;
    run_.crash(victim);
    run_.start(victim);
  }

  // At a drawn round, one kind of message reaches nobody, or only a server that is then cut off, or its sender is cut
  // off. So that server alone may hold a certificate or an entry, which the others later contradict.
  void abandon_an_attempt() {
    const auto is_open = [&](const Packet& packet) {
      return std::max(packet.from, packet.to) < servers() && packet.from != packet.to && !is_cut_off(packet);
    };
    std::uint64_t rounds = rng_.below(odds_.most_rounds);
    play_until([&] { return decider_ || (std::ranges::any_of(world_.in_flight, is_open) && rounds-- == 0); });
    const Packet* drawn = draw_by_kind(rng_, world_.in_flight, is_open);
    if (decider_ || drawn == nullptr || run_.has_ended()) return;
    const Packet example = *drawn;
    if (coin(rng_)) {
      hold(world_.in_flight, [&](const Packet& packet) { return is_cut_off(packet); });
      return isolate(example.from, 0);
    }
    const std::optional<std::uint32_t> witness = rng_.below(3) == 0 ? std::nullopt : std::optional(example.to);
    hold(world_.in_flight, [&](const Packet& one) { return one.kind == example.kind && one.to != witness; });
    play_round();
    if (decider_) return;
    if (coin(rng_)) restart({example.from});
    isolate(witness, Barrier::bit(example.kind));
  }

  // The previous hermit returns. The messages that were held may arrive now, but for the latest ones of these kinds.
  void isolate(std::optional<std::uint32_t> server, std::uint64_t kinds) {
    const std::optional<std::uint32_t> previous = std::exchange(hermit_, server);
    const std::uint32_t before = std::exchange(isolated_at_, world_.packets);
    first_sender_ = below32(rng_, servers());
    if (coin(rng_)) return;
    const bool catches_up = coin(rng_);
    move_packets(world_.held, world_.in_flight, [&](const Packet& packet) {
      const bool is_of_kinds = (kinds & Barrier::bit(packet.kind)) != 0;
      return packet.serial < before || (packet.from == previous && !is_of_kinds) || (catches_up && !is_of_kinds);
    });
  }

  template <class Predicate>
  void hold(std::vector<Packet>& packets, const Predicate& is_held) {
    move_packets(packets, world_.held,
                 [&](const Packet& packet) { return !run_.is_spared(packet) && is_held(packet); });
  }

  void play_until(FunctionRef<bool()> is_done) {
    const std::uint32_t last_step = std::min(world_.steps + run_.model.usual_steps, run_.model.most_steps);
    while (!run_.has_ended() && world_.steps < last_step && world_.now < kLastFault && !is_done()) {
      if (world_.in_flight.empty() && world_.timers.empty()) return;
      world_.in_flight.empty() ? time_out() : play_round();
      run_.start_all();  // whoever has crashed within a step
    }
  }

  // Timers that were set within a few rounds of each other fire together.
  void time_out() {
    constexpr Time kSpread = 3 * kTick;
    world_.now = std::max(world_.now, run_.next_due()) + kSpread;
    run_.fire_due_timers();
    has_timed_out_ = true;
  }

  void play_round() {
    overhear(run_);
    batch_ = std::exchange(world_.in_flight, {});
    hold(batch_, [&](const Packet& packet) { return is_cut_off(packet); });
    if (will_deceive_) deceive();
    if (overturns_ > 0) overturn();
    if (failing_leaders_ > 0) fail_a_leader();
    if (decider_ && deceived_) imitate_the_deceived();
    // The deceived server comes last, so that another one decides first. Each hears the others in the same order as in
    // the last round, so most steps of a drill are those of earlier drills, and a hosted protocol need not repeat them.
    const std::uint64_t order = rng_.next();
    std::ranges::sort(batch_, {}, [&](const Packet& packet) {
      const std::uint32_t turn = (packet.from + first_sender_) % run_.space().processes;
      return std::tuple(packet.to == deceived_, blend(blend(order, packet.to), 0), turn, packet.serial);
    });
    std::uint64_t held_kinds = 0;
    for (Packet& packet : batch_) {
      const bool is_held =
          is_cut_off(packet) || ((held_kinds & Barrier::bit(packet.kind)) != 0 && !run_.is_spared(packet));
      if (is_held || run_.has_ended() || run_.must_wait(packet)) {
        world_.held.push_back(std::move(packet));
      } else if (deliver(packet)) {
        held_kinds = Barrier::bit(packet.kind);
      }
    }
    if (second_proposal_ != nullptr) tell_all(proposer_, std::exchange(second_proposal_, nullptr));
    world_.now += kTick;
    run_.fire_due_timers();
  }

  bool is_cut_off(const Packet& packet) const {
    const bool is_of_hermit = packet.from == hermit_ || packet.to == hermit_;
    return (is_of_hermit || (silent_ & Barrier::bit(packet.from)) != 0) && !run_.is_spared(packet);
  }

  // Returns whether its receiver has made the decision that is to be lost.
  bool deliver(const Packet& packet) {
    const std::uint32_t before = outputs_of(packet.to);
    const std::uint32_t sent = world_.packets;
    run_.deliver(packet);
    if (!is_correct(packet.to) || outputs_of(packet.to) == before) return false;
    if (std::exchange(output_at_, world_.steps) == 0) first_output_at_ = output_at_;
    if (!awaits_decision_ || will_deceive_) return false;
    if (outputs_of(packet.to) <= most_outputs_of_others(packet.to) || !rng_.chance(odds_.take)) return false;
    awaits_decision_ = false;
    decider_ = packet.to;
    isolate(rng_.chance(odds_.decider_stays) ? std::nullopt : decider_, Barrier::bit(packet.kind));
    hold(world_.in_flight, [&](const Packet& one) { return one.serial >= sent; });
    return true;
  }

  // Of a kind that one server is sending to all others, and nobody else is sending, as a leader's proposal is.
  const Packet* find_lone_broadcast(bool must_be_byzantine) const {
    const auto found = std::ranges::find_if(batch_, [&](const Packet& first) {
      if (first.from >= servers() || (must_be_byzantine && !is_byzantine(first.from))) return false;
      const auto is_of_another = [&](const Packet& any) { return any.kind == first.kind && any.from != first.from; };
      const std::uint32_t others = servers() - (hermit_ ? 2 : 1);
      return std::ranges::none_of(batch_, is_of_another) &&
             std::ranges::count(batch_, first.kind, &Packet::kind) >= others;
    });
    return found == batch_.end() ? nullptr : &*found;
  }

  // One copy of a Byzantine leader's broadcast.
  std::optional<Packet> draw_byzantine_proposal() {
    const Packet* proposal = find_lone_broadcast(true);
    if (proposal == nullptr) return std::nullopt;
    const Packet* drawn = draw_by_kind(
        rng_, batch_, [&](const Packet& packet) { return packet.kind == proposal->kind && listens(packet.to); });
    return drawn == nullptr ? std::nullopt : std::optional(*drawn);
  }

  void fail_a_leader() {
    const Packet* proposal = find_lone_broadcast(false);
    if (proposal == nullptr || (overturns_ > 0 && is_byzantine(proposal->from)) || !rng_.chance(odds_.take)) return;
    --failing_leaders_;
    hold(batch_, [kind = proposal->kind](const Packet& one) { return one.kind == kind; });
  }

  ProcessSet listeners() const {
    ProcessSet all;
    for (ProcessId id; id.value < servers(); ++id.value)
      if (listens(id.value)) all.insert(id);
    return all;
  }

  void tell_all(ProcessId liar, const std::shared_ptr<const Erased::Message>& lie, double chance = 1) {
    listeners().for_each([&](ProcessId to) {
      if (!run_.has_ended() && rng_.chance(chance)) run_.inject(liar, to, lie);
    });
  }

  // One server gets another proposal in place of the true one, or all get both, in either order.
  void deceive() {
    const std::optional<Packet> truth = draw_byzantine_proposal();
    if (!truth || !rng_.chance(odds_.take)) return;
    const Forger::Draft lie = other_proposal(run_, *truth);
    if (lie == nullptr) return;
    will_deceive_ = false;
    if (rng_.chance(odds_.propose_twice)) {
      proposer_ = {truth->from};
      second_proposal_ = lie;
      return tell_all(proposer_, lie, kEven);
    }
    run_.lose_if(batch_, [&](const Packet& packet) { return packet.serial == truth->serial; });
    run_.inject({truth->from}, {truth->to}, lie);
    deceived_ = truth->to;
  }

  void overturn() {
    const std::optional<Packet> truth = draw_byzantine_proposal();
    if (!truth) return;
    --overturns_;
    failing_leaders_ = 0;
    const Forger::Draft lie = overturning_proposal(run_, *truth, listeners());
    if (lie == nullptr) return;
    overturns_ = 0;
    run_.lose_if(batch_, [&](const Packet& packet) { return packet.payload == truth->payload; });
    tell_all({truth->from}, lie);
    deceived_ = truth->to;
    if (coin(rng_)) return;
    // Where votes go to the next leader, it hears none to imitate. So its own handlers must vote for the lie.
    forget_locks();
    if (run_.is_up({truth->from}) && !run_.has_ended()) run_.inject({truth->from}, {truth->from}, lie);
  }

  // A Byzantine server that restarts supports whatever it is shown next.
  void forget_locks() {
    run_.lose_if(world_.in_flight, [&](const Packet& packet) { return is_byzantine(packet.from); });
    run_.config().liars.for_each([&](ProcessId liar) {
      if (!run_.is_rewound(liar) || !run_.is_up(liar) || run_.has_ended()) return;
      run_.crash(liar);
      run_.start(liar);
    });
  }

  // Usually only the first vote of a server counts, so the copies go ahead of what the Byzantine handlers say. A
  // leader that alone collects the votes needs its own.
  void imitate_the_deceived() {
    for (const Packet& heard : batch_) {
      if (heard.from != deceived_ || !is_byzantine(heard.to) || !run_.is_up({heard.to}) || run_.must_wait(heard))
        continue;
      const bool is_private = std::ranges::count(batch_, heard.payload, &Packet::payload) == 1;
      for (ProcessId to; to.value < servers() && !run_.has_ended(); ++to.value)
        if (is_private ? to.value == heard.to : listens(to.value))
          run_.inject({heard.to}, to, Forger(run_, {heard.to}, to).adopted(heard.payload->message, {heard.from}));
    }
  }

  Execution& run_;
  Snapshot& world_ = run_.world;
  Rng& rng_ = run_.rng;
  const Odds::OfDrills& odds_ = run_.odds.drills;
  std::vector<Packet> batch_;
  bool awaits_decision_ = false;
  bool will_deceive_ = false;
  bool has_timed_out_ = false;
  Forger::Draft second_proposal_;
  ProcessId proposer_;
  std::optional<std::uint32_t> deceived_;
  std::optional<std::uint32_t> decider_;
  std::optional<std::uint32_t> hermit_;  // it is cut off
  std::uint32_t isolated_at_ = 0;        // the packets of the run until then
  std::uint32_t first_sender_ = 0;
  std::uint32_t first_output_at_ = 0;  // a step
  std::uint32_t output_at_ = 0;        // the latest
  std::uint32_t failing_leaders_ = 0;
  std::uint32_t overturns_ = 0;  // broadcasts of a Byzantine leader that are still to be altered
  std::uint64_t silent_ = 0;     // a bit each
};

}  // namespace

bool suits_drills(const SwarmSpace& space) {
  const FaultModel model = fault_model_of(space);
  return space.has_timers && model.holds && !model.timed && !space.options.plan && space.options.copies_worlds;
}

double share_of_drills(const CampaignInstance& instance) {
  const Odds::OfDrills& odds = odds_of(instance.space.options).drills;
  if (!suits_drills(instance.space) || instance.space.options.opening) return 0;
  if (prefers_short_runs(instance.config.table())) return odds.share * odds.more_if_slow;
  return has_byzantine_servers(instance.space) ? odds.share : 0;
}

bool try_drill(Execution& run) {
  const auto is_drawn = [&](double chance) {
    return chance > 0 && suits_drills(run.space()) && run.rng.chance(chance);
  };
  // A library gets so few runs that the share of drills would have room for only one or two of these.
  const bool has_laggard =
      hosted_keeps_nodes && run.space().durable && run.model.restarts > 0 && is_drawn(run.odds.drills.laggard);
  const bool is_close_call = hosted_keeps_nodes && !has_laggard && is_drawn(run.odds.drills.close_call);
  const bool is_of_library = has_laggard || is_close_call;
  if (!is_of_library && !is_drawn(run.odds.drills.beside)) return false;
  const bool is_of_progress = !is_of_library && checks_liveness(run) && run.rng.chance(run.odds.drills.bare_quorum);
  run.reset(setup_of_drill(run, is_of_progress));
  run.controls = {.lies = Lies::kNone};
  run.start_all();
  Drill drill(run);
  if (has_laggard) {
    restart_a_laggard(run);
  } else if (is_close_call) {
    time_out_while_deciding(run);
  } else if (is_of_progress) {
    drill.leave_a_bare_quorum();
  } else if (run.model.restarts > 0 && has_byzantine_servers(run.space()) && run.rng.chance(run.odds.drills.blackout)) {
    drill.black_out();
  } else {
    drill.lose_a_decision();
  }
  run.controls = {.lies = Lies::kNone};
  run.world.is_deserted = true;
  return true;
}

}  // namespace parley::faults::campaign
