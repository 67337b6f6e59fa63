#include <algorithm>
#include <set>

#include "protocols/aggregation/masked_sum/rules.hpp"

namespace parley::masked_sum {

namespace {

constexpr std::size_t kShareBytes = 32;  // of each of the two secrets

// A user needs only its latest sum. It keeps older ones up to this many elements, so that stored traces replay.
constexpr std::uint64_t kMostKeptElements = 1 << 16;

Key draw_seed(const Config& config, std::uint64_t round, Context<Protocol>& context) {
  return config.fixed_keys ? fixed_seed(context.self(), round) : aggregation::draw_key(context);
}

void wipe_shares(User& user) {
  for (auto& [id, peer] : user.peers) crypto::wipe(peer.share);
}

void take_roster(const Config& config, User& user, const Roster& roster, Context<Protocol>& context) {
  if (!user.peers.empty() || roster.adverts.size() < threshold(config)) return;
  std::map<ProcessId, Peer> peers;
  std::set<Key> known;
  for (const Signed<Advert>& advert : roster.adverts) {
    const Advert& keys = advert.statement();
    if (keys.round != user.round || !is_user(config, advert.signer())) return;
    // Masks with two peers of one key could cancel each other (Bonawitz et al., figure 4, round 1: all keys differ).
    if (!known.insert(keys.channel).second || !known.insert(keys.mask).second) return;
    peers.emplace(advert.signer(), Peer{keys.channel, keys.mask, {}});
  }
  if (!peers.contains(context.self()) || peers.size() < threshold(config)) return;
  SealedShares sealed = seal_shares(config, context.self(), user.seed, peers);
  user.peers = std::move(peers);
  user.peers.at(context.self()).share = std::move(sealed.at(context.self()));
  sealed.erase(context.self());
  context.send(kServer, Entrust{user.round, std::move(sealed)});
}

// From here on the peers are those whose shares it holds: their masks, and no others, are in its sum.
void contribute(const Config& config, State& state, const Entrusted& entrusted, Context<Protocol>& context) {
  User& user = state.user;
  if (user.contributed || user.peers.empty()) return;
  const Secrets secrets = secrets_of(user.seed, context.self(), user.peers);
  std::map<ProcessId, Peer> peers{{context.self(), user.peers.at(context.self())}};
  for (const auto& [id, sealed] : entrusted.sealed) {
    const auto peer = user.peers.find(id);
    if (peer == user.peers.end() || id == context.self()) return;
    auto share = unseal_share(secrets.channel, id, peer->second, sealed);
    if (!share) return;
    peers.emplace(id, Peer{peer->second.channel, peer->second.mask, std::move(*share)});
  }
  if (peers.size() < threshold(config)) return;
  wipe_shares(user);
  user.peers = std::move(peers);
  user.contributed = true;
  std::map<ProcessId, Key> others;
  for (const auto& [id, peer] : user.peers)
    if (id != context.self()) others.emplace(id, peer.mask);
  std::vector<crypto::Mask> masks = pair_masks(secrets.mask, context.self(), others);
  const crypto::ScopedWipe wipe_masks(masks);
  masks.push_back({secrets.own_mask, false});
  aggregation::LastSum last;
  if (config.regression) last = state.progress.last();
  const Elements input = aggregation::input_of(aggregation::workload_of(config), context.self(), user.round, last);
  std::uint64_t name = 0;
  for (const std::uint8_t byte : crypto::derive_key(secrets.own_mask, "name").bytes) name = (name << 8) ^ byte;
  context.emit(InputHidden{user.round, aggregation::fingerprint(input), name});
  context.send(kServer, Contribute{user.round, crypto::add_masks(input, masks)});
}

void reveal(User& user, const ProcessSet& members, Context<Protocol>& context) {
  if (user.revealed) return;
  user.revealed = true;
  Reveal revealed{user.round, {}};
  for (const auto& [id, peer] : user.peers)
    revealed.shares[id] = peer.share.substr(members.contains(id) ? kShareBytes : 0, kShareBytes);
  context.emit(SumOpened{user.round, members});
  context.send(kServer, std::move(revealed));
}

void consent(const Config& config, User& user, const Members& named, Context<Protocol>& context) {
  if (!user.contributed || user.consented || named.members.size() < threshold(config)) return;
  bool all_known = named.members.contains(context.self());
  named.members.for_each([&](ProcessId id) { all_known = all_known && user.peers.contains(id); });
  if (!all_known) return;
  user.consented = named.members;
  if (config.skip_consent) return reveal(user, named.members, context);
  context.send(kServer, Agree{context.sign(Consent{user.round, named.members})});
}

// False when it is not the next one, or none.
bool keep(const Config& config, State& state, const Outcome& outcome, Context<Protocol>& context) {
  Progress& progress = state.progress;
  if (outcome.round != progress.next_round() || progress.sums == config.rounds) return false;
  if (!aggregation::is_outcome(outcome, config.length)) return false;
  aggregation::keep(progress, outcome, context);
  if (outcome.members.empty()) return true;
  if ((progress.sums - 1) * config.length > kMostKeptElements)
    aggregation::keep(progress, aggregation::KeptFrom{outcome.round}, context);
  context.emit(SumLearned{outcome.round, outcome.members, outcome.sum});
  return true;
}

void enter_next_round(const Config& config, State& state, Context<Protocol>& context) {
  const Progress& progress = state.progress;
  if (progress.sums < config.rounds && state.user.round < progress.next_round())
    enter_round(config, state, progress.next_round(), context);
}

void learn(const Config& config, State& state, const Outcome& outcome, Context<Protocol>& context) {
  const Progress& progress = state.progress;
  if (keep(config, state, outcome, context)) return enter_next_round(config, state, context);
  const bool has_overtaken = outcome.round > progress.next_round() && progress.sums < config.rounds;
  if (has_overtaken) context.send(kServer, Rejoin{progress.outcomes.size()});
}

void learn(const Config& config, State& state, const Missed& missed, Context<Protocol>& context) {
  bool learned = false;
  for (const Outcome& outcome : missed.outcomes) learned = keep(config, state, outcome, context) || learned;
  if (!learned) return;
  if (missed.more) return context.send(kServer, Rejoin{state.progress.outcomes.size()});
  enter_next_round(config, state, context);
}

}  // namespace

void enter_round(const Config& config, State& state, std::uint64_t round, Context<Protocol>& context) {
  Key seed = config.reuse_keys && state.user.round > 0 ? state.user.seed : draw_seed(config, round, context);
  const crypto::ScopedWipe wipe_seed(seed);
  wipe_shares(state.user);
  state.user = {};
  state.user.round = round;
  state.user.seed = seed;
  aggregation::keep(state.progress, Entered{round}, context);
  const Secrets secrets = secrets_of(seed);
  context.send(kServer, Advertise{context.sign(Advert{round, secrets.channel.public_key, secrets.mask.public_key})});
}

void follow(const Config& config, State& state, const Protocol::Message& message, Context<Protocol>& context) {
  User& user = state.user;
  if (const auto* outcome = std::get_if<Outcome>(&message)) return learn(config, state, *outcome, context);
  if (const auto* missed = std::get_if<Missed>(&message)) return learn(config, state, *missed, context);
  if (user.seed == Key{}) return;  // it was away when the round began
  if (const auto* roster = std::get_if<Roster>(&message)) {
    take_roster(config, user, *roster, context);
  } else if (const auto* entrusted = std::get_if<Entrusted>(&message)) {
    if (entrusted->round == user.round) contribute(config, state, *entrusted, context);
  } else if (const auto* members = std::get_if<Members>(&message)) {
    if (members->round == user.round) consent(config, user, *members, context);
  } else if (const auto* certificate = std::get_if<Certificate>(&message)) {
    const auto certified = certified_members(config, user.round, certificate->consents);
    if (certified && certified == user.consented) reveal(user, *certified, context);
  }
}

}  // namespace parley::masked_sum
