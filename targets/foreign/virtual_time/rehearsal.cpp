#include "targets/foreign/virtual_time/rehearsal.hpp"

namespace parley::foreign {

bool is_held(const faults::Item& item) {
  return item.kind == world::EventKind::kDeliver && item.choices.size() > 1 && item.choices.front() == 1;
}

void Rehearsal::play(const Cues& cues) {
  using world::EventKind;
  for (const Cue& cue : cues) {
    const faults::Item& item = cue.item;
    const bool starts = item.kind == EventKind::kStart || item.kind == EventKind::kRestart;
    if (run_.has_ended() || starts == run_.is_up(item.process)) continue;
    run_.world.now = std::max(run_.world.now, item.time);
    run_.controls = {.cut = item.cut, .script = &item};
    played_.push_back(cue);
    if (starts) run_.start(item.process);
    if (item.kind == EventKind::kCrash) run_.crash(item.process);
    if (item.kind == EventKind::kTimer) fire(cue);
    if (item.kind == EventKind::kDeliver) deliver(cue);
    played_.resize(run_.log()->items.size(), cue);
    for (auto& packet : std::exchange(run_.world.in_flight, {})) sent_.push_back({std::move(packet), cue.id});
  }
  run_.controls = {.lies = faults::campaign::Lies::kNone};
}

Cues Rehearsal::played() const {
  Cues cues = played_;
  for (std::size_t index = 0; index < cues.size(); ++index) cues[index].item = run_.log()->items[index];
  return cues;
}

// A client may ask at any time. With timing, a node's timer is never early.
void Rehearsal::fire(const Cue& cue) {
  const bool must_be_due = run_.model.timed && cue.item.process.value < run_.space().n;
  for (std::size_t index = 0; index < run_.world.timers.size(); ++index) {
    const faults::campaign::ArmedTimer& armed = run_.world.timers[index];
    if (armed.process != cue.item.process || hash64(armed.timer) != cue.item.timer) continue;
    if (!must_be_due || armed.due <= run_.world.now) run_.fire(index);
    return;
  }
}

// The very message; else an equal one; else one of its kind from the same step.
void Rehearsal::deliver(const Cue& cue) {
  const faults::Item& item = cue.item;
  Sent* best = nullptr;
  int best_likeness = 0;
  for (Sent& sent : sent_) {
    const faults::campaign::Packet& packet = sent.packet;
    if (packet.to != item.process.value || packet.from != item.key.from.value || packet.kind != item.variety) continue;
    if ((packet.is_duplicate && !item.again) || run_.must_wait(packet)) continue;
    const int likeness =
        (packet.payload->content == item.message.content ? 2 : 0) + (sent.source == cue.source ? 1 : 0);
    if (likeness > best_likeness) best = &sent;
    best_likeness = std::max(best_likeness, likeness);
  }
  if (best == nullptr) return;
  played_.back().source = best->source;
  best->delivery = played_.size() - 1;
  run_.deliver(best->packet);
  best->packet.is_duplicate = true;
}

std::vector<faults::campaign::Packet> Rehearsal::handled_requests() const {
  std::vector<std::size_t> last_batch(run_.space().processes);
  for (std::size_t at = 0; at < played_.size(); ++at) {
    const faults::Item& item = played_[at].item;
    if (!is_held(item)) last_batch[item.process.value] = at;
  }
  std::vector<faults::campaign::Packet> requests;
  for (const auto& [packet, source, delivery] : sent_) {
    const bool is_request = packet.from >= run_.space().n && packet.from + 1 < run_.space().processes;
    if (is_request && packet.is_duplicate && delivery <= last_batch[packet.to] &&
        packet.serial >= run_.world.activity[packet.to].restarted_at)
      requests.push_back(packet);
  }
  return requests;
}

void Rehearsal::release_the_rest() {
  for (const auto& [packet, source, delivery] : sent_) {
    const faults::campaign::Activity& receiver = run_.world.activity[packet.to];
    const bool was_down =
        (receiver.starts > 0 && !run_.is_up(ProcessId{packet.to})) || packet.serial < receiver.restarted_at;
    const bool is_lost = was_down || (run_.model.loses && !run_.is_spared(packet));
    if (!packet.is_duplicate) is_lost ? run_.lose(packet) : run_.world.held.push_back(packet);
  }
}

}  // namespace parley::foreign
