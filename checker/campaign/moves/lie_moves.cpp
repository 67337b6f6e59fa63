// Lies that are aimed at the present state of their receivers. A strategy edits blindly, so most of its messages are
// rejected, and its process does not vote for what it has made others believe.
//
// A lie uses only messages that were addressed to a Byzantine process.
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/moves/odds.hpp"
#include "checker/campaign/moves/packets.hpp"
#include "faults/site_editor.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::faults::campaign {
namespace {

// A message of another kind is made from an example of that kind.
reflect::Ref body_of_message(Erased::Message& message) {
  const reflect::Ref whole = message.ref();
  return whole.type->kind == reflect::Kind::kVariant ? reflect::active_alternative(whole) : whole;
}

}  // namespace

Scene Moves::scene_of(ProcessId liar) {
  const MixedConfig<Erased>& config = run_.config();
  return {liar, config.n, no_choices_, run_.space().processes, {}, &config.table().facts, &config.liars};
}

void Moves::tell(ProcessId liar, ProcessId to, const std::shared_ptr<const Erased::Message>& message) {
  if (!is_liar(to.value) && run_.is_up(liar) && run_.is_up(to) && !run_.has_ended()) run_.inject(liar, to, message);
}

// Usually only the first vote of a process counts, so the liars' own votes must not get ahead.
void Moves::prepare_seconding(bool is_selective) {
  overheard_.clear();
  if (!mood_.seconds) return;
  const std::uint64_t some = coin(rng_) ? rng_.next() : ~Barrier::bit(below32(rng_, run_.space().n));
  seconded_.assign(run_.space().kinds.size(), is_selective ? some : 0);
  std::uint64_t kinds = 0;
  for (const Packet& packet : batch_) {
    if (is_liar(packet.from) || packet.from >= run_.space().n || !is_liar(packet.to)) continue;
    overheard_.push_back(packet.payload);
    kinds |= Barrier::bit(packet.kind);
  }
  if (mood_.withholds_votes)
    run_.lose_if(batch_, [&](const Packet& own) { return is_liar(own.from) && (kinds & Barrier::bit(own.kind)) != 0; });
}

// Every Byzantine server tells `to` the same in its own name, once per round and kind.
void Moves::second(const Packet& packet, std::uint32_t to) {
  if (is_liar(to) || std::ranges::find(overheard_, packet.payload) == overheard_.end()) return;
  if ((seconded_[packet.kind] & Barrier::bit(to)) != 0) return;
  seconded_[packet.kind] |= Barrier::bit(to);
  run_.config().liars.for_each([&](ProcessId liar) {
    if (liar.value >= run_.space().n) return;
    const auto vote = std::make_shared<Erased::Message>(packet.payload->message);
    adopt_message(scene_of(liar), {packet.from}, reflect::ref(*vote));
    tell(liar, {to}, vote);
  });
}

// Mostly a message that only a liar is sending, as a leader's proposal is.
bool Moves::replace_message() {
  std::uint64_t common = 0;
  if (!rng_.chance(odds::kReplaceVote))
    for (const Packet& packet : world_.in_flight) common |= is_liar(packet.from) ? 0 : Barrier::bit(packet.kind);
  const Packet* drawn = draw_by_kind(rng_, world_.in_flight, [&](const Packet& packet) {
    return is_liar(packet.from) && !is_liar(packet.to) && run_.is_up({packet.to}) &&
           (common & Barrier::bit(packet.kind)) == 0;
  });
  if (drawn == nullptr) return false;
  const Packet truth = *drawn;
  const Erased::Message& original = truth.payload->message;
  world::LocalState<Faulty> receiver = world_.locals[truth.to];
  const Reaction honest = run_.rehearse({truth.from}, {truth.to}, receiver, {truth.payload, &original});
  const auto lie = std::make_shared<Erased::Message>();
  for (std::uint32_t tried = 0; tried < odds::kReplacements; ++tried) {
    *lie = original;
    edit({truth.from}, original, *lie);
    if (equal(*lie, original)) continue;
    const Reaction reaction = run_.rehearse({truth.from}, {truth.to}, receiver, lie);
    if (reaction.answer == 0 ? honest.answer != 0 || !reaction.changes_state : reaction.answer == honest.answer)
      continue;
    const Barrier deceived = spread({truth.from}, {truth.to}, lie);
    if (!rng_.chance(odds::kTellBoth))
      run_.lose_if(world_.in_flight,
                   [&](const Packet& packet) { return packet.payload == truth.payload && deceived.stops(packet); });
    break;
  }
  return true;
}

// Out of turn, from the example of a message of a rare kind or of a recent one.
void Moves::add_message() {
  const std::vector<Packet>& heard = world_.heard;
  const Packet* rare = draw_by_kind(rng_, heard, [](const Packet&) { return true; });
  const ProcessId to{below32(rng_, run_.space().n)};
  if (rare == nullptr || is_liar(to.value) || !run_.is_up(to)) return;
  const ProcessId liar{rare->to};
  world::LocalState<Faulty> receiver = world_.locals[to.value];
  const auto lie = std::make_shared<Erased::Message>();
  for (std::uint32_t tried = 0; tried < odds::kAdditions; ++tried) {
    const Packet& example = coin(rng_) ? *rare : heard[heard.size() - 1 - rng_.below(1 + rng_.below(heard.size()))];
    *lie = example.payload->message;
    adopt_message(scene_of(liar), {example.from}, reflect::ref(*lie));
    if (coin(rng_)) edit(liar, example.payload->message, *lie);
    if (run_.rehearse(liar, to, receiver, lie).answer == 0) continue;
    spread(liar, to, lie);
    return;
  }
}

bool Moves::may_invent() const {
  const CampaignOptions& options = run_.space().options;
  return !run_.config().liars.empty() && !options.plan && options.copies_worlds && may_draw<Craft>(run_.space());
}

// Of any kind and at any moment. A strategy speaks only in its process's steps, and only once it has an example.
void Moves::invent_messages() {
  const std::vector<ByzantineFault>& faults = run_.config().plan.byzantine;
  KnownMessages known;
  for (const Packet& packet : world_.heard) known.all.push_back(packet.payload->message.ref());
  do {
    const ProcessId liar = faults[rng_.below(faults.size())].process;
    const ProcessId to{below32(rng_, run_.space().processes)};
    if (!is_liar(liar.value) || is_liar(to.value) || !run_.is_up(to) || run_.has_ended()) continue;
    world::LocalState<Faulty> receiver = world_.locals[to.value];
    for (std::uint32_t tried = 0; tried < odds::kAdditions; ++tried) {
      const auto lie = std::make_shared<Erased::Message>(Erased::Message::default_of(run_.config().table()));
      invent_message({.variants = below32(rng_, 2)}, scene_of(liar), known, rng_.next(), reflect::ref(*lie));
      const Reaction reaction = run_.rehearse(liar, to, receiver, lie);
      if (reaction.answer == 0 && !reaction.changes_state) continue;
      tell(liar, to, lie);
      break;
    }
  } while (rng_.chance(odds::kInventAnother));
}

void Moves::edit(ProcessId liar, const Erased::Message& example, Erased::Message& message) {
  Donors known{example.ref()};
  for (const Packet& packet : world_.heard) known.push_back(packet.payload->message.ref());
  const Scene scene = scene_of(liar);
  SiteEditor editor(scene, {known.data(), known.size()}, rng_);
  do {
    editor.edit(body_of_message(message));
  } while (rng_.chance(odds::kEditAgain));
}

// A lie does harm only if it is carried through, so mostly the faults stop and the liars vote for it.
Barrier Moves::spread(ProcessId liar, ProcessId first, const std::shared_ptr<const Erased::Message>& lie) {
  const std::uint64_t audience = rng_.chance(odds::kTellAll) ? Barrier::kAll : rng_.next() | Barrier::bit(first.value);
  tell(liar, first, lie);
  for (ProcessId to{0}; to.value < run_.space().n; ++to.value)
    if (to != first && (audience & Barrier::bit(to.value)) != 0) tell(liar, to, lie);
  if (rng_.chance(odds::kCarryThrough)) {
    calm_down();
    mood_.seconds = mood_.withholds_votes = true;
    mood_.replace = mood_.add = 0;
  }
  return {Barrier::bit(liar.value), audience};
}

}  // namespace parley::faults::campaign
