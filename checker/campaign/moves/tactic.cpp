#include "checker/campaign/moves/tactic.hpp"

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/packets.hpp"

namespace parley::faults::campaign {

// A Byzantine process that restarts forgets its locks, and so supports whatever it is shown next.
Tactic::Tactic(Execution& run, std::uint64_t seed) : run_(run), seed_(seed), is_by_link_(coin(run.rng)) {
  run.controls = {.lies = run.rng.chance(run.odds.livelock.lie) ? Lies::kRepeated : Lies::kNone, .lie_seed = seed};
  if (!run.rng.chance(run.odds.livelock.forget)) return;
  for (ProcessId id; id.value < run.space().n; ++id.value) {
    if (!is_controlled(id.value) || !run.is_up(id)) continue;
    run.crash(id);
    run.start(id);
  }
}

std::uint64_t Tactic::answer(Question question, std::uint64_t subject) const {
  return blend(blend(blend(seed_, static_cast<std::uint64_t>(question)), subject), 0) >> 32;
}

// A kind of message goes to nobody, to some or to all, and a Byzantine process may ignore a kind.
bool Tactic::is_omitted(const Packet& packet) const {
  constexpr std::uint64_t kSeldom = 6;
  if (is_controlled(packet.to)) return answer(Question::kDeafness, packet.kind) % kSeldom == 0;
  if (!is_controlled(packet.from)) return false;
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
  Time timeout = kNever;
  if (answer(Question::kTiming, packet.kind) % 3 == 0)
    for (const ArmedTimer& armed : run_.world.timers)
      if (armed.process.value == packet.to) timeout = std::min(timeout, armed.due);
  return timeout == kNever ? packet.payload->sent : timeout;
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
    const bool arrives = !is_omitted(packet) && run_.is_up({packet.to});
    if (arrives && (!is_controlled(packet.from) || is_controlled(packet.to))) {
      run_.deliver(packet);
      continue;
    }
    run_.lose(packet);
    if (arrives) run_.inject({packet.from}, {packet.to}, {packet.payload, &packet.payload->message});
  }
  run_.fire_due_timers();
  return true;
}

}  // namespace parley::faults::campaign
