#include <algorithm>

#include "protocols/aggregation/masked_sum/rules.hpp"

namespace parley::masked_sum {

namespace {

ProcessSet all_users(const Config& config) {
  ProcessSet users = ProcessSet::first(config.n);
  users.erase(kServer);
  return users;
}

void ask(const Config& config, Server& server, Step step, ProcessSet whom, Context<Protocol>& context) {
  server.step = step;
  server.asked = std::move(whom);
  server.answered = {};
  server.late = false;
  context.set_timer(Patience{server.round, step}, Ticks{config.patience_ticks});
}

// After the last round nobody is asked any more.
void begin_round(const Config& config, State& state, Context<Protocol>& context) {
  state.server = {};
  state.server.round = state.progress.next_round();
  if (state.progress.sums == config.rounds) return;
  aggregation::keep(state.progress, Entered{state.server.round}, context);
  ask(config, state.server, Step::kAdverts, all_users(config), context);
}

void hand_out_roster(const Server& server, Context<Protocol>& context) {
  Roster roster;
  server.answered.for_each([&](ProcessId id) { roster.adverts.push_back(server.adverts.at(id)); });
  context.multicast(server.answered, std::move(roster));
}

void hand_out_shares(const Server& server, Context<Protocol>& context) {
  server.answered.for_each([&](ProcessId to) {
    Entrusted entrusted{server.round, {}};
    for (const auto& [from, sealed] : server.sealed)
      if (const auto share = sealed.find(to); share != sealed.end()) entrusted.sealed.emplace(from, share->second);
    context.send(to, std::move(entrusted));
  });
}

void hand_out_certificate(const Server& server, Context<Protocol>& context) {
  Certificate certificate;
  for (const auto& [id, consent] : server.consents) certificate.consents.push_back(consent);
  context.multicast(server.answered, std::move(certificate));
}

void publish(const Config& config, State& state, Outcome outcome, Context<Protocol>& context) {
  aggregation::keep(state.progress, outcome, context);
  if (!outcome.members.empty()) context.emit(SumLearned{outcome.round, outcome.members, outcome.sum});
  context.multicast(all_users(config), std::move(outcome));
  begin_round(config, state, context);
}

ProcessSet members_of(const Server& server) {
  ProcessSet members;
  for (const auto& [id, masked] : server.masked) members.insert(id);
  return members;
}

// Who has answered all the steps before is asked for the next.
void go_on(const Config& config, State& state, Context<Protocol>& context) {
  Server& server = state.server;
  const bool enough = server.answered.size() >= threshold(config);
  const bool all = server.answered.size() == server.asked.size();
  if (!enough || (!all && !server.late && server.step != Step::kReveals)) return;
  if (server.step == Step::kReveals) {
    const ProcessSet members = members_of(server);
    auto sum = open_sum(config, server, members);
    if (!sum) return;
    context.cancel_timer(Patience{server.round, server.step});
    return publish(config, state, {server.round, members, std::move(*sum)}, context);
  }
  context.cancel_timer(Patience{server.round, server.step});
  const Step next = static_cast<Step>(static_cast<int>(server.step) + 1);
  switch (server.step) {
    case Step::kAdverts:
      hand_out_roster(server, context);
      break;
    case Step::kShares:
      hand_out_shares(server, context);
      break;
    case Step::kInputs:
      context.multicast(server.answered, Members{server.round, server.answered});
      break;
    default:
      hand_out_certificate(server, context);
  }
  const bool skips = config.skip_consent && next == Step::kConsents;
  ask(config, server, skips ? Step::kReveals : next, server.answered, context);
}

// Whether the answer belongs to the step that the server is in, and was kept.
bool keep(const Config& config, Server& server, ProcessId from, const Protocol::Message& message) {
  if (const auto* advertise = std::get_if<Advertise>(&message)) {
    const Signed<Advert>& advert = advertise->advert;
    if (server.step != Step::kAdverts || advert.statement().round != server.round || advert.signer() != from)
      return false;
    return server.adverts.emplace(from, advert).second;
  }
  if (const auto* entrust = std::get_if<Entrust>(&message)) {
    if (server.step != Step::kShares || entrust->round != server.round) return false;
    return server.sealed.emplace(from, entrust->sealed).second;
  }
  if (const auto* contribution = std::get_if<Contribute>(&message)) {
    const bool fits = contribution->masked.size() == config.length && crypto::is_canonical(contribution->masked);
    if (server.step != Step::kInputs || contribution->round != server.round || !fits) return false;
    return server.masked.emplace(from, contribution->masked).second;
  }
  if (const auto* agree = std::get_if<Agree>(&message)) {
    const Consent& consent = agree->consent.statement();
    if (server.step != Step::kConsents || consent.round != server.round || agree->consent.signer() != from ||
        consent.members != members_of(server))
      return false;
    return server.consents.emplace(from, agree->consent).second;
  }
  const auto* revealed = std::get_if<Reveal>(&message);
  if (revealed == nullptr || server.step != Step::kReveals || revealed->round != server.round) return false;
  for (const auto& [whose, share] : revealed->shares)
    if (server.sealed.contains(whose)) server.shares[whose].emplace(from, share);
  return true;
}

}  // namespace

// A server that comes back has lost what it had of a round, and so the round is. Nobody has its sum: that would have
// been kept before it was told.
void start_serving(const Config& config, State& state, Context<Protocol>& context) {
  const Progress& progress = state.progress;
  if (progress.entered == progress.next_round())
    return publish(config, state, {progress.next_round(), {}, {}}, context);
  if (!progress.outcomes.empty()) context.multicast(all_users(config), progress.outcomes.back());  // not told perhaps
  begin_round(config, state, context);
}

void serve(const Config& config, State& state, ProcessId from, const Protocol::Message& message,
           Context<Protocol>& context) {
  Server& server = state.server;
  if (const auto* rejoin = std::get_if<Rejoin>(&message)) {
    if (auto missed = aggregation::missed_since(state.progress, *rejoin)) context.send(from, *std::move(missed));
    return;
  }
  if (!server.asked.contains(from) || server.answered.contains(from) || !keep(config, server, from, message)) return;
  server.answered.insert(from);
  go_on(config, state, context);
}

// The first time it makes do with whoever has answered, the second time it gives the round up.
void lose_patience(const Config& config, State& state, const Patience& patience, Context<Protocol>& context) {
  Server& server = state.server;
  const auto is_current = [&] { return patience.round == server.round && patience.step == server.step; };
  if (!is_current() || server.asked.empty()) return;
  if (server.late) return publish(config, state, {server.round, {}, {}}, context);
  server.late = true;
  go_on(config, state, context);
  if (is_current()) context.set_timer(patience, Ticks{config.patience_ticks});
}

}  // namespace parley::masked_sum
