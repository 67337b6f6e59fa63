// Lies that are aimed at the present state of their receivers. A strategy edits blindly, so most of its messages are
// rejected, and its process does not vote for what it has made others believe.
#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/monitors/healthy_network.hpp"
#include "checker/campaign/monitors/side_run.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/forgery.hpp"
#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/moves/packets.hpp"
#include "faults/contained_types.hpp"
#include "faults/impostors.hpp"
#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

bool carries_evidence(const Packet& packet) {
  bool found = false;
  reflect::for_each_signed(packet.payload->message.ref(),
                           [&](const reflect::SignedView& value) { found |= value.signer.value != packet.from; });
  return found;
}

// Mostly a message that only a Byzantine process is sending, as a leader's proposal is, or one with the signatures of
// others, as the report of a lock is.
std::optional<Packet> draw_truth(Execution& run, bool or_evidence = false) {
  const ProcessSet& byzantine = run.config().liars;
  std::uint64_t common = 0;
  if (!run.rng.chance(run.odds.lies.replace_vote))
    for (const Packet& packet : run.world.in_flight)
      common |= byzantine.contains({packet.from}) ? 0 : Barrier::bit(packet.kind);
  const Packet* drawn = draw_by_kind(run.rng, run.world.in_flight, [&](const Packet& packet) {
    return byzantine.contains({packet.from}) && !byzantine.contains({packet.to}) && run.is_up({packet.to}) &&
           ((common & Barrier::bit(packet.kind)) == 0 || (or_evidence && carries_evidence(packet)));
  });
  return drawn == nullptr ? std::nullopt : std::optional(*drawn);
}

// Of a change to a Byzantine message in flight that changes a digest at its receiver; else empty.
Story story_with_digest(Execution& run) {
  const std::optional<Packet> truth = draw_truth(run);
  if (!truth) return {};
  Forger forger(run, {truth->from}, {truth->to});
  const Erased::Message& original = truth->payload->message;
  const DryRun honest = forger.dry_run({truth->payload, &original});
  for (std::uint32_t tried = 0; tried < run.odds.lies.replacements && !honest.hashes.empty(); ++tried) {
    Story story;
    const Forger::Draft lie = std::make_shared<Erased::Message>(original);
    forger.alter(lie, honest, story);
    story.add_differences(original.ref(), std::as_const(*lie).ref());
    if (!story.digests.empty()) return story;
  }
  return {};
}

// Shows a trusted server a recent signature in another kind of message than it came in, as a party does that
// publishes an old state of its channel. Returns whether one has taken it.
bool misquote(Execution& run) {
  const std::vector<ProcessId>& fallible = run.space().options.faulty_processes;
  ProcessSet trusted = ProcessSet::first(fallible.empty() ? 0 : run.space().n);
  for (const ProcessId id : fallible) trusted.erase(id);
  if (trusted.empty()) return false;
  const auto is_signed = [&](const Packet& packet) {
    return !run.is_faulty({packet.from}) && quotes(packet.payload->message.ref(), {packet.from});
  };
  const Packet* source = draw_by_kind(run.rng, run.world.heard, is_signed);
  if (source == nullptr) return false;
  for (const Packet& later : run.world.heard)
    if (later.kind == source->kind && is_signed(later) && coin(run.rng)) source = &later;
  const ProcessId liar{source->to};
  KnownMessages known;
  known.all.push_back(source->payload->message.ref());
  for (std::uint32_t tried = 0; tried < 4 * run.odds.lies.replacements; ++tried) {
    const ProcessId to = any_member(run.rng, trusted);
    if (run.is_faulty(to) || !run.is_up(to) || run.is_paused(to)) continue;
    Forger forger(run, liar, to);
    const Forger::Draft lie = std::make_shared<Erased::Message>(source->payload->message);
    invent_message({.changes = 0}, forger.scene(), known, run.rng.next(), reflect::ref(*lie));
    if (lie->index() == source->kind || !quotes(std::as_const(*lie).ref(), {source->from})) continue;
    if (forger.dry_run(lie).has_effect()) return run.inject(liar, to, lie), true;
  }
  return false;
}

// Receivers on ordered links often count messages. So a liar that leaves one out must renumber the next. Returns
// whether the receiver has got such a message in the packet's place.
bool renumber(Execution& run, const Packet& packet) {
  Forger forger(run, {packet.from}, {packet.to});
  if (forger.dry_run({packet.payload, &packet.payload->message}).has_effect()) return false;
  ValueEditor editor(forger.scene(), {}, run.rng);
  for (std::uint64_t tried = 0; tried < run.odds.lies.replacements / 2; ++tried) {
    const Forger::Draft lie = std::make_shared<Erased::Message>(packet.payload->message);
    if (!shift_number(editor, lie->ref(), -(1 + tried % 2), tried / 2)) break;
    if (forger.dry_run(lie).reaction.answer == 0) continue;
    run.lose(packet);
    return run.inject({packet.from}, {packet.to}, lie), true;
  }
  return false;
}

// Repeats a message with invalid signatures of the other servers. One vote more would seldom do harm.
void impersonate(Execution& run, ProcessId liar, ProcessId to, const Erased::Message& message) {
  bool is_possible = false;
  reflect::for_each_signed(message.ref(),
                           [&](const reflect::SignedView& one) { is_possible |= may_pose(*one.whole.type); });
  if (!is_possible || run.rng.below(4) != 0) return;
  const Forger forger(run, liar, to);
  ValueEditor editor(forger.scene(), {}, run.rng);
  for (ProcessId name; name.value < run.space().n && run.is_up(to) && !run.has_ended(); ++name.value) {
    const Forger::Draft copy = std::make_shared<Erased::Message>(message);
    if (name != liar && pose_as(editor, copy->ref(), name)) run.inject(liar, to, copy);
  }
}

}  // namespace

void Moves::tell(ProcessId liar, ProcessId to, const std::shared_ptr<const Erased::Message>& message) {
  if (is_byzantine(to.value) || !run_.is_up(to) || run_.is_paused(to) || run_.has_ended()) return;
  run_.inject(liar, to, message);
  if (is_hosted(run_.config().table())) impersonate(run_, liar, to, *message);
}

// Usually only the first vote of a process counts, so the liars' own votes must not get ahead.
void Moves::prepare_echoes(bool is_selective) {
  overheard_.clear();
  if (!profile_.echoes_votes) return;
  const std::uint64_t some = coin(rng_) ? rng_.next() : ~Barrier::bit(below32(rng_, run_.space().n));
  echoed_.assign(run_.space().kinds.size(), is_selective ? some : 0);
  std::uint64_t kinds = 0;
  for (const Packet& packet : batch_) {
    if (is_byzantine(packet.from) || packet.from >= run_.space().n || !is_byzantine(packet.to)) continue;
    overheard_.push_back(packet.payload);
    kinds |= Barrier::bit(packet.kind);
  }
  run_.lose_if(batch_,
               [&](const Packet& own) { return is_byzantine(own.from) && (kinds & Barrier::bit(own.kind)) != 0; });
}

// Every Byzantine server tells `to` the same in its own name, once per round and kind.
void Moves::echo_vote(const Packet& packet, std::uint32_t to) {
  if (is_byzantine(to) || std::ranges::find(overheard_, packet.payload) == overheard_.end()) return;
  if ((echoed_[packet.kind] & Barrier::bit(to)) != 0) return;
  echoed_[packet.kind] |= Barrier::bit(to);
  run_.config().liars.for_each([&](ProcessId liar) {
    if (liar.value >= run_.space().n) return;
    tell(liar, {to}, Forger(run_, liar, {to}).adopted(packet.payload->message, {packet.from}));
  });
}

bool Moves::replace_message() {
  const std::optional<Packet> truth = draw_truth(run_, true);
  if (!truth) return false;
  Forger forger(run_, {truth->from}, {truth->to});
  // A digest that the receiver does not compute may be a commitment.
  if (profile_.keeps_story && coin(rng_) && may_hold_digest(truth->payload->message.ref()) &&
      forger.dry_run({truth->payload, &truth->payload->message}).hashes.empty())
    return plan_story(*truth), true;
  Story story;
  const Forger::Draft lie = forger.substitute(*truth, story);
  if (lie == nullptr) return true;
  const Barrier deceived = spread({truth->from}, {truth->to}, lie);
  story.audience = deceived.to;
  // Each side builds on its version with the liars' votes, and does not hear of the other.
  if (model_.holds && profile_.echoes_votes && deceived.to != Barrier::kAll && coin(rng_)) {
    std::uint64_t correct = 0;
    for (std::uint32_t id = 0; id < run_.space().n; ++id) correct |= is_byzantine(id) ? 0 : Barrier::bit(id);
    world_.partitions = {Barrier{correct & deceived.to, correct & ~deceived.to, true}};
    has_partitioned_ = profile_.echoes_to_author = true;
    is_first_ = false;
  }
  world_.story = nullptr;
  run_.lose_if(world_.in_flight,
               [&](const Packet& packet) { return packet.payload == truth->payload && deceived.stops(packet); });
  if (profile_.keeps_story) adopt_story({truth->from}, std::move(story));
  return true;
}

// Its own handlers would reject the answers to its lie, unless its state says the same.
void Moves::adopt_story(ProcessId liar, Story story) {
  // Handlers trust their state. They read the first vote of a certificate unasked, and a number outside any digest may
  // be an index.
  const auto is_content = [&](const Replacement& one) {
    return is_atom(*one.type) && (one.type->kind != reflect::Kind::kInteger || !story.digests.empty());
  };
  if (std::ranges::all_of(story.values, is_content) && run_.is_up(liar) && !run_.has_ended() && coin(rng_)) {
    const Forger forger(run_, liar, liar);
    ValueEditor editor(forger.scene(), {}, rng_);
    Erased::State state = world_.locals[liar.value].state.honest;
    if (story.apply_to_state(editor, state.ref())) {
      run_.take_over(liar);
      world_.locals[liar.value].state.honest = std::move(state);
    }
  }
  story.records.clear();
  world_.story = std::make_shared<Story>(std::move(story));
}

// Any further word of a Byzantine process might repair the harm of its last one.
void Moves::desert() {
  world_.is_deserted = misquote(run_);
  if (const std::optional<Packet> truth = world_.is_deserted ? std::nullopt : draw_truth(run_)) {
    split_receivers(*truth);
    world_.is_deserted = true;
  }
}

// Each gets the truth, a lie or nothing.
void Moves::split_receivers(const Packet& truth) {
  Story story;
  Forger forger(run_, {truth.from}, {truth.to});
  const Forger::Draft spoiled = coin(rng_) ? forger.spoiled(truth) : nullptr;
  const std::array<std::shared_ptr<const Erased::Message>, 3> versions{
      {{truth.payload, &truth.payload->message}, spoiled ? spoiled : forger.substitute(truth, story), spoiled}};
  for (ProcessId to; to.value < run_.space().n; ++to.value)
    if (const auto& version = versions[rng_.below(versions.size())]) tell({truth.from}, to, version);
}

// A commitment comes before the value that it hides. So a copy of the run goes on until that value is sent, and shows
// which digest another value would have needed. No signature is taken back from there.
void Moves::plan_story(const Packet& commitment) {
  Story story;
  constexpr std::uint32_t kMostRounds = 6;
  const bool has_ended_well = with_side_run(run_, [&](Execution& side) {
    // The value may already be on its way, just behind the commitment.
    std::vector<Packet> first;
    side.controls = {.lies = Lies::kNone};
    move_packets(side.world.in_flight, first,
                 [&](const Packet& packet) { return packet.payload == commitment.payload; });
    for (const Packet& packet : first) side.deliver(packet);
    story = story_with_digest(side);
    const Healing healing{.lies = Lies::kNone};
    HealthyNetwork network(side, healing);
    PropertySet none;
    for (std::uint32_t round = 0; round < kMostRounds && story.digests.empty() && !network.is_quiet(); ++round) {
      network.play_round(none);
      story = story_with_digest(side);
    }
    run_.coverage().rehearsals += side.coverage().steps + side.coverage().rehearsals;
  });
  if (!has_ended_well || story.digests.empty()) return;
  std::erase_if(story.values, [](const Replacement& value) { return may_hold_signatures(*value.type); });
  story.records.clear();
  story.shift = 0;
  if (coin(rng_)) story.audience = rng_.next();
  adopt_story({commitment.from}, std::move(story));
  carry_through();
}

// Returns whether the packet is dealt with.
bool Moves::retell(const Packet& packet) {
  if (!is_byzantine(packet.from) || is_byzantine(packet.to) || !run_.is_up({packet.from}) || !run_.is_up({packet.to}))
    return false;
  if (world_.story == nullptr) {
    if (!model_.fifo || !profile_.keeps_story) return false;
    if (rng_.chance(profile_.replace * odds_.profile.desert)) return run_.lose(packet), true;
    if (!renumber(run_, packet)) return false;
    // Its handlers are now out of step with the receiver, so it has little more to say.
    profile_.deserts = may_invent() && may_draw<Mute>(run_.space()) && odds_.profile.desert > 0;
    return true;
  }
  if ((world_.story->audience & Barrier::bit(packet.to)) == 0) return false;
  const auto story = std::make_shared<Story>(*world_.story);
  const Forger::Draft lie = Forger(run_, {packet.from}, {packet.to}).retell(packet, *story);
  world_.story = story->digests.size() > odds_.setup.most_heard ? nullptr : story;
  if (lie == nullptr) return false;
  run_.lose(packet);
  run_.inject({packet.from}, {packet.to}, lie);
  return true;
}

// Out of turn, from the example of a message of a rare kind or of a recent one. An altered copy of a message that is
// still under way arrives before the original.
void Moves::add_message() {
  const std::vector<Packet>& heard = world_.heard;
  const bool overtakes = heard.empty() || coin(rng_);
  const Packet* rare = draw_by_kind(rng_, overtakes ? world_.in_flight : heard,
                                    [&](const Packet& packet) { return is_byzantine(packet.to); });
  const ProcessId to{below32(rng_, run_.space().n)};
  if (rare == nullptr || is_byzantine(to.value) || !run_.is_up(to)) return;
  const ProcessId liar{rare->to};
  Forger forger(run_, liar, to);
  for (std::uint32_t tried = 0; tried < odds_.lies.replacements / 2; ++tried) {
    const Packet& example =
        overtakes || coin(rng_) ? *rare : heard[heard.size() - 1 - rng_.below(1 + rng_.below(heard.size()))];
    const Forger::Draft lie = forger.adopted(example.payload->message, {example.from});
    Story story;
    DryRun result = forger.dry_run(lie);
    if (coin(rng_)) result = forger.alter(lie, result, story);
    if (result.reaction.answer == 0) continue;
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
  do {
    const ProcessId liar = any_member(rng_, run_.config().liars);
    const ProcessId to{below32(rng_, run_.space().processes)};
    if (is_byzantine(to.value) || !run_.is_up(to) || run_.has_ended()) continue;
    Forger forger(run_, liar, to);
    for (std::uint32_t tried = 0; tried < odds_.lies.replacements / 2; ++tried) {
      const Forger::Draft lie = forger.invented();
      if (!forger.seal(lie).has_effect()) continue;
      coin(rng_) ? void(spread(liar, to, lie)) : tell(liar, to, lie);
      break;
    }
  } while (coin(rng_));
}

// A lie does harm only if it is carried through, so mostly the faults stop and the liars vote for it.
void Moves::carry_through() {
  if (!rng_.chance(odds_.lies.echo_votes)) return;
  calm_down();
  profile_.echoes_votes = !model_.delta || coin(rng_);
  profile_.replace = profile_.add = 0;
}

Barrier Moves::spread(ProcessId liar, ProcessId first, const std::shared_ptr<const Erased::Message>& lie) {
  const std::uint64_t audience = coin(rng_) ? Barrier::kAll : rng_.next() | Barrier::bit(first.value);
  // What a lie breaks may soon be gone, so invariants are checked as often as at the start.
  std::ranges::fill(world_.events_of_kind, 0);
  tell(liar, first, lie);
  for (ProcessId to{0}; to.value < run_.space().n; ++to.value)
    if (to != first && (audience & Barrier::bit(to.value)) != 0) tell(liar, to, lie);
  carry_through();
  return {Barrier::bit(liar.value), audience};
}

}  // namespace parley::faults::campaign
