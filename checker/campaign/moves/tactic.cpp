#include "checker/campaign/moves/tactic.hpp"

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/forgery.hpp"
#include "checker/campaign/moves/packets.hpp"

namespace parley::faults::campaign {

// A Byzantine process that restarts forgets its locks, and so supports whatever it is shown next.
Tactic::Tactic(Execution& run, std::uint64_t seed, bool nags)
    : run_(run), seed_(seed), is_by_link_(coin(run.rng)), nags_(nags) {
  run.controls = {.lies = run.rng.chance(run.odds.livelock.lie) ? Lies::kRepeated : Lies::kNone, .lie_seed = seed};
  run.controls.reuses_seed = true;
  run.controls.schedules = ScheduleLevel::kSelects;
  if (!nags && coin(run.rng)) confidant_ = below32(run.rng, run.space().n);
  if (coin(run.rng)) return;
  for (ProcessId id; id.value < run.space().n; ++id.value) {
    if (!is_controlled(id.value) || !run.is_up(id)) continue;
    run.crash(id);
    run.start(id);
  }
}

std::uint64_t Tactic::answer(Question question, std::uint64_t subject) const {
  return blend(blend(blend(seed_, static_cast<std::uint64_t>(question)), subject), 0) >> 32;
}

// Most kinds then reach only the confidant, just before its timeout. It alone sees a quorum, and moves its lock.
// The other kinds reach all others at once.
bool Tactic::is_confided(const Packet& packet) const {
  return confidant_ && answer(Question::kConfidence, packet.kind) % 4 != 0;
}

// Whatever its own locks say, a Byzantine process repeats a correct server's vote in its own name.
void Tactic::echo(const Packet& vote, std::uint32_t to) {
  if (is_controlled(to) || vote.from >= run_.space().n) return;
  const Forger::Draft own = Forger(run_, {vote.to}, {to}).adopted(vote.payload->message, {vote.from});
  const auto is_same = [&](const Packet& other) {
    return other.from == vote.to && other.to == to && equal(other.payload->message, *own);
  };
  if (std::ranges::any_of(run_.world.in_flight, is_same)) return;
  run_.world.in_flight.push_back({std::make_shared<Payload>(Payload{*own, {{vote.to}, 0}, run_.world.now, 0, true}),
                                  vote.to, to, vote.kind, run_.world.packets++});
  run_.world.in_flight.back().is_duplicate = true;  // it has no place on its link
}

// A kind of message goes to nobody, to some or to all, and a Byzantine process may ignore a kind.
bool Tactic::is_omitted(const Packet& packet) const {
  constexpr std::uint64_t kSeldom = 6;
  if (is_controlled(packet.to)) return answer(Question::kDeafness, packet.kind) % kSeldom == 0;
  if (!is_controlled(packet.from)) return false;
  if (confidant_) return is_confided(packet) != (packet.to == confidant_);
  const std::uint64_t audience = answer(Question::kAudience, packet.kind) % kSeldom;
  return audience == 0 || (audience <= 2 && answer(Question::kReceiver, blend(packet.kind, packet.to)) % 2 == 0);
}

// A correct message takes one tick or the most. A Byzantine one arrives at once, or just before its receiver's timeout,
// when it is too late to tell the others.
Time Tactic::arrival_of(const Packet& packet) const {
  const Time soonest = packet.payload->sent + kTick;
  if (!is_controlled(packet.from)) {
    const bool is_slow = answer(Question::kDelay, blend(packet.from, is_by_link_ ? packet.to : 0)) % 3 == 0;
    return is_slow ? packet.payload->sent + run_.model.delta.value_or(kTick) : soonest;
  }
  if (is_controlled(packet.to)) return soonest;
  // Any kind of timer may be the timeout, and the next one may be a mere heartbeat.
  std::pair timeout(~std::uint64_t{0}, packet.payload->sent);
  if (confidant_ ? is_confided(packet) : answer(Question::kTiming, packet.kind) % 3 == 0)
    for (const ArmedTimer& armed : run_.world.timers)
      if (armed.process.value == packet.to)
        timeout = std::min(timeout, {answer(Question::kTimer, armed.kind), armed.due});
  return timeout.second;
}

bool Tactic::play_instant() {
  Snapshot& world = run_.world;
  Time next = run_.next_due();
  for (const Packet& packet : world.in_flight) next = std::min(next, arrival_of(packet));
  if (next == kNever) return false;
  world.now = std::max(world.now, next);
  batch_.clear();
  move_packets(world.in_flight, batch_, [&](const Packet& packet) { return arrival_of(packet) <= world.now; });
  const bool reorders_links = !run_.model.fifo && answer(Question::kReordering, 0) % 4 == 0;
  std::ranges::sort(batch_, {}, [&](const Packet& packet) {
    return std::tuple(answer(Question::kOrder, blend(packet.from, is_by_link_ ? packet.to : 0)),
                      reorders_links ? answer(Question::kPlaceInLink, packet.kind) : 0,
                      reorders_links ? ~packet.serial : packet.serial);
  });
  for (const Packet& packet : batch_) {
    if (run_.has_ended()) break;
    if (nags_ && (is_controlled(packet.from) || is_controlled(packet.to))) remember(packet);
    if (confidant_ && is_confided(packet) && is_controlled(packet.to) && !is_controlled(packet.from))
      echo(packet, *confidant_);
    const bool arrives = !is_omitted(packet) && run_.is_up({packet.to});
    if (arrives && (!is_controlled(packet.from) || is_controlled(packet.to))) {
      run_.deliver(packet);
      continue;
    }
    run_.lose(packet);
    if (arrives) run_.inject({packet.from}, {packet.to}, {packet.payload, &packet.payload->message});
  }
  if (nags_) nag_before_timeouts();
  run_.fire_due_timers();
  return true;
}

// The latest message of each kind and sender.
void Tactic::remember(Packet packet) {
  std::erase_if(run_.world.heard,
                [&](const Packet& old) { return old.kind == packet.kind && old.from == packet.from; });
  run_.world.heard.push_back(std::move(packet));
}

void Tactic::nag_before_timeouts() {
  std::vector<ProcessId> nagging;
  for (ProcessId id; id.value < run_.space().n; ++id.value)
    if (is_controlled(id.value) && run_.is_up(id)) nagging.push_back(id);
  ProcessSet due;
  for (const ArmedTimer& armed : run_.world.timers)
    if (armed.due <= run_.world.now && !run_.is_faulty(armed.process)) due.insert(armed.process);
  due.for_each([&](ProcessId to) {
    if (!nagging.empty() && !run_.has_ended()) nag(nagging[run_.rng.below(nagging.size())], to);
  });
}

// Mostly the last such message again, or its successor: the next view, term or sequence number.
void Tactic::nag(ProcessId from, ProcessId to) {
  const std::vector<Packet>& heard = run_.world.heard;
  Forger forger(run_, from, to);
  for (std::uint32_t tried = 0; tried < 2 * run_.odds.lies.replacements; ++tried) {
    Forger::Draft lie;
    if (heard.empty() || (tried > 0 && run_.rng.below(4) == 0)) {
      lie = forger.invented();
    } else {
      const Packet& example = tried == 0 || coin(run_.rng) ? heard.back() : heard[run_.rng.below(heard.size())];
      lie = forger.adopted(example.payload->message, {example.from});
      if (tried > 0) {
        std::vector<crypto::HashValue> hashes = forger.dry_run(lie).hashes;
        lie = forger.successor(*lie, run_.rng.next(), hashes);
      }
    }
    if (!forger.seal(lie).reaction.changes_timers) continue;
    remember({std::make_shared<Payload>(Payload{*lie, {from, 0}}), from.value, to.value,
              static_cast<std::uint32_t>(lie->index())});
    return run_.inject(from, to, lie);
  }
}

}  // namespace parley::faults::campaign
