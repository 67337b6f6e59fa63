#include "protocols/aggregation/shamir_sum/shamir_sum.hpp"

#include <algorithm>
#include <utility>

namespace parley::shamir_sum {

namespace {

constexpr ProcessId kNamer{0};

// t shares say nothing of an input, t + 1 give it; so many are left when t users have dropped out, as n > 2t.
crypto::Sharing sharing_of(const Config& config) {
  return {config.threshold != 0 ? config.threshold : config.t + 1, config.n};
}

// What a step is about.
struct Scene {
  const Config& config;
  State& state;
  Context<Protocol>& context;
};

// Lost rounds come on top of those that end with a sum.
bool is_open(const Config& config, const State& state, std::uint64_t round) {
  return round >= state.progress.next_round() && state.progress.sums < config.rounds;
}

void advance(const Scene& scene, std::uint64_t number);

void begin_round(const Scene& scene) {
  const auto& [config, state, context] = scene;
  const std::uint64_t number = state.progress.next_round();
  if (state.progress.sums == config.rounds || state.progress.entered >= number) return;
  const crypto::Key key = config.fixed_keys ? crypto::derive_key({}, "fixed", (number << 16) | context.self().value)
                                            : aggregation::draw_key(context);
  const Elements input =
      aggregation::input_of(aggregation::workload_of(config), context.self(), number, state.progress.last());
  std::vector<Elements> shares = crypto::share_elements(sharing_of(config), input, key);
  std::uint64_t name = 0;
  for (const std::uint8_t byte : crypto::derive_key(key, "name").bytes) name = (name << 8) ^ byte;
  aggregation::keep(state.progress, Entered{number}, context);
  context.emit(InputHidden{number, aggregation::fingerprint(input), name});
  for (std::uint32_t id = 0; id < config.n; ++id)
    if (ProcessId{id} != context.self()) context.send(ProcessId{id}, Share{number, std::move(shares[id])});
  state.rounds[number].shares.emplace(context.self(), std::move(shares[context.self().value]));
  context.set_timer(Patience{number}, Ticks{config.patience_ticks});
  advance(scene, number);
}

ProcessSet holders(const Round& round) {
  ProcessSet users;
  for (const auto& [id, share] : round.shares) users.insert(id);
  return users;
}

// Once it has all shares, or has waited long enough, and again whenever another one comes.
void report(const Scene& scene, std::uint64_t number, Round& round) {
  const auto& [config, state, context] = scene;
  if (round.members || state.progress.entered < number || (round.shares.size() < config.n && !round.impatient)) return;
  if (config.own_members && round.shares.size() > config.t) {
    round.members = holders(round);
  } else if (context.self() == kNamer) {
    round.held[kNamer] = holders(round);
  } else {
    context.send(kNamer, Held{number, holders(round)});
  }
}

// The users of whom n - t others hold shares; n - t users at least, or it waits for more reports. Who has shared has
// done so with all, and so all who stay will hold shares of the members; what somebody reported before it dropped out
// does not count against them.
void name_members(const Scene& scene, std::uint64_t number, Round& round) {
  const auto& [config, state, context] = scene;
  if (context.self() != kNamer || round.members || !round.held.contains(kNamer)) return;
  if (round.held.size() < (round.impatient ? config.n - config.t : config.n)) return;
  ProcessSet members;
  for (std::uint32_t user = 0; user < config.n; ++user) {
    const auto holders = std::count_if(round.held.begin(), round.held.end(),
                                       [&](const auto& held) { return held.second.contains(ProcessId{user}); });
    if (holders >= config.n - config.t) members.insert(ProcessId{user});
  }
  if (members.size() < config.n - config.t) return;
  round.members = members;
  state.named = {number, std::move(members)};
  context.persist(state.named);
  context.broadcast(state.named);
}

void open_share(const Scene& scene, std::uint64_t number, Round& round) {
  const auto& [config, state, context] = scene;
  if (!round.members || round.opened) return;
  Elements sum(config.length, 0);
  bool has_all = true;
  round.members->for_each([&](ProcessId id) {
    const auto share = round.shares.find(id);
    has_all = has_all && share != round.shares.end();
    if (has_all) sum = crypto::add(sum, share->second);
  });
  if (!has_all) return;
  round.opened = true;
  Opening opening{number, *round.members, std::move(sum)};
  context.emit(SumOpened{number, opening.members});
  context.broadcast(opening);
  round.openings.emplace(context.self(), std::move(opening));
}

std::optional<Outcome> outcome_of(const Config& config, const Round& round) {
  for (const auto& [unused, first] : round.openings) {
    std::vector<crypto::ElementsShare> shares;
    for (const auto& [id, opening] : round.openings)
      if (opening.members == first.members) shares.push_back({id.value, opening.share});
    if (auto sum = crypto::recover_elements(sharing_of(config), shares))
      return Outcome{first.round, first.members, std::move(*sum)};
  }
  return std::nullopt;
}

void learn(const Scene& scene, const Outcome& outcome) {
  const auto& [config, state, context] = scene;
  if (!is_open(config, state, outcome.round)) return;
  aggregation::keep(state.progress, outcome, context);
  if (!outcome.members.empty()) context.emit(SumLearned{outcome.round, outcome.members, outcome.sum});
  if (!state.behind.empty()) context.multicast(std::exchange(state.behind, {}), outcome);
  state.rounds.erase(outcome.round);
  context.cancel_timer(Patience{outcome.round});
  begin_round(scene);
  advance(scene, state.progress.next_round());
}

void advance(const Scene& scene, std::uint64_t number) {
  const auto found = scene.state.rounds.find(number);
  if (found == scene.state.rounds.end()) return;
  Round& round = found->second;
  report(scene, number, round);
  name_members(scene, number, round);
  open_share(scene, number, round);
  if (number != scene.state.progress.next_round()) return;
  if (const auto outcome = outcome_of(scene.config, round)) learn(scene, *outcome);
}

void on(const Scene& scene, ProcessId from, const Share& share) {
  if (share.share.size() != scene.config.length || !crypto::is_canonical(share.share)) return;
  if (scene.state.rounds[share.round].shares.emplace(from, share.share).second) advance(scene, share.round);
}

void on(const Scene& scene, ProcessId from, const Held& held) {
  if (scene.context.self() != kNamer) return;
  ProcessSet& known = scene.state.rounds[held.round].held[from];
  held.users.for_each([&](ProcessId user) { known.insert(user); });  // an older report may come later
  advance(scene, held.round);
}

void on(const Scene& scene, ProcessId from, const Members& named) {
  Round& round = scene.state.rounds[named.round];
  if (from != kNamer || round.members || named.users.size() < scene.config.n - scene.config.t) return;
  round.members = named.users;
  advance(scene, named.round);
}

void on(const Scene& scene, ProcessId from, const Opening& opening) {
  if (opening.share.size() != scene.config.length || !crypto::is_canonical(opening.share)) return;
  scene.state.rounds[opening.round].openings.emplace(from, opening);
  advance(scene, opening.round);
}

void on(const Scene& scene, ProcessId from, const Outcome& outcome) {
  if (!aggregation::is_outcome(outcome, scene.config.length)) return;
  if (outcome.round == scene.state.progress.next_round()) return learn(scene, outcome);
  scene.context.send(from, Rejoin{scene.state.progress.outcomes.size()});  // it has overtaken one before it
}

void on(const Scene& scene, ProcessId from, const Missed& missed) {
  const std::vector<Outcome>& known = scene.state.progress.outcomes;
  const std::size_t before = known.size();
  for (const Outcome& outcome : missed.outcomes)
    if (outcome.round == known.size() + 1 && aggregation::is_outcome(outcome, scene.config.length))
      learn(scene, outcome);
  if (missed.more && known.size() > before) scene.context.send(from, Rejoin{known.size()});
}

void on(const Scene& scene, ProcessId from, const Rejoin& rejoin) {
  const Progress& progress = scene.state.progress;
  if (auto missed = aggregation::missed_since(progress, rejoin)) scene.context.send(from, *std::move(missed));
  if (progress.sums < scene.config.rounds) scene.state.behind.insert(from);
}

// Process 0 comes back in a round without the shares and reports that it had. When it had named nobody, nobody has
// opened anything, and the round is lost; else the others end it, if they hear the same set again.
void resume_round(const Scene& scene) {
  const auto& [config, state, context] = scene;
  const std::uint64_t number = state.progress.next_round();
  if (state.named.round == number) return context.broadcast(state.named);
  const Outcome lost{number, {}, {}};
  context.broadcast(lost);
  learn(scene, lost);
}

}  // namespace

void apply(Durable& durable, const Record& record) {
  if (const auto* named = std::get_if<Members>(&record)) {
    durable.named = *named;
  } else if (const auto* entered = std::get_if<Entered>(&record)) {
    aggregation::apply(durable.progress, *entered);
  } else {
    aggregation::apply(durable.progress, std::get<Outcome>(record));
  }
}

Protocol::State Protocol::initial(const Config&, ProcessId, const Durable& durable) {
  State state;
  state.progress = durable.progress;
  state.named = durable.named;
  return state;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  aggregation::repeat_last_sum(state.progress, context);
  const Progress& progress = state.progress;
  if (progress.entered > 0) context.broadcast(Rejoin{progress.outcomes.size()});
  const bool in_round = progress.entered == progress.next_round();
  if (in_round && context.self() == kNamer) return resume_round({config, state, context});
  begin_round({config, state, context});
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (from.value >= config.n) return;
  const Scene scene{config, state, context};
  std::visit(
      [&](const auto& what) {
        if constexpr (requires { what.round; }) {
          if (!is_open(config, state, what.round)) return;
        }
        on(scene, from, what);
      },
      message);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (!is_open(config, state, timer.round)) return;
  state.rounds[timer.round].impatient = true;
  advance({config, state, context}, timer.round);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.n < 2 || config.n > 10'000) return ConfigProblem{"n", "must be from 2 to 10,000"};
  if (auto problem = aggregation::check_sums(config)) return problem;
  if (config.patience_ticks == 0) return ConfigProblem{"patience_ticks", "must be at least 1"};
  if (config.threshold > config.n)
    return ConfigProblem{"threshold", "must be from 0 to n = " + std::to_string(config.n)};
  return check_resilience(config.n, config.t, 2);
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return Problem::of({.workload = aggregation::workload_of(config),
                      .rounds = config.rounds,
                      .least_members = config.n - config.t,
                      .relies_on = kNamer,
                      .learners = ProcessSet::first(config.n)},
                     correct);
}

std::uint64_t Protocol::state_bytes(const Config& config) {
  const std::uint64_t vector = std::uint64_t{config.length} * 8 + 100;
  return 2 * config.n * vector + config.rounds * vector;
}

}  // namespace parley::shamir_sum
