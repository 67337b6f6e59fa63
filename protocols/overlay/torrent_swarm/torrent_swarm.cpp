#include "protocols/overlay/torrent_swarm/torrent_swarm.hpp"

#include "protocols/overlay/torrent_swarm/chunks.hpp"
#include "protocols/overlay/torrent_swarm/warm_up.hpp"

namespace parley::torrent_swarm {

namespace {

constexpr std::uint32_t kMostChunks = 100'000;

bool is_complete(const State& state) {
  return state.held.size() == state.digests.size();
}

void ask_next(const Config& config, State& state, Context<Protocol>& context) {
  if (is_complete(state)) return;
  const Neighbours neighbours = config.topology.neighbours(context.self(), config.n);
  state.asked = neighbours[state.turn];
  state.turn = (state.turn + 1) % neighbours.size();
  context.send(*state.asked, Ask{state.held});
}

// What others may say: chunks that there are, with the contents that they have, and no second time.
void take(const Config& config, State& state, ProcessId from, const Chunk& chunk, problems::Taken taken,
          Context<Protocol>& context) {
  if (chunk.place >= state.digests.size() || state.held.contains(chunk.place) || chunk.content.empty()) return;
  const crypto::Digest digest = crypto::sha256(chunk.content);
  if (digest != state.digests[chunk.place] && !config.trusts_contents) return;
  context.emit({chunk.place, digest, from, taken});
  state.held.insert(chunk.place);
  state.contents[chunk.place] = chunk.content;
}

// Of what a neighbour lacks, what it may have from here.
Places offered_to(const Config& config, const State& state, const Places& held) {
  const Places lacking = state.held.without(held);
  const bool is_warm = config.warm_up && (state.held.size() < config.target || held.size() < config.target);
  if (!is_warm) return lacking;
  const Places others = lacking.without(state.own);
  const bool may_own =
      may_send_own(state.offers_own, state.held.size() - state.own.size(), config.ignores_cover ? 0 : config.cover);
  return origin_to_send(others.size() > 0, may_own) == Origin::kOwn ? lacking : others;
}

void answer(const Config& config, const State& state, ProcessId from, const Ask& ask, Context<Protocol>& context) {
  if (ask.held.words.size() != state.held.words.size()) return;
  const Places offered = offered_to(config, state, ask.held);
  Answer reply;
  if (const std::uint32_t count = offered.size(); count > 0) {
    const std::uint32_t place = offered.at(context.choose(count));
    reply.chunk = Chunk{place, state.contents[place]};
  }
  context.send(from, std::move(reply));
}

void give_away(const Config& config, const State& state, Context<Protocol>& context) {
  const Neighbours neighbours = config.topology.neighbours(context.self(), config.n);
  for (std::uint32_t index = 0; index < config.obfuscated; ++index) {
    const std::uint32_t place = state.own.at(index);
    const ProcessId relay = neighbours[static_cast<std::uint32_t>(context.choose(neighbours.size()))];
    context.send(relay, Sealed{{place, state.contents[place]}, false});
  }
}

void on_sealed(const Config& config, State& state, ProcessId from, const Sealed& sealed, Context<Protocol>& context) {
  if (sealed.is_relayed) return take(config, state, from, sealed.chunk, problems::Taken::kSealed, context);
  const Neighbours neighbours = config.topology.neighbours(context.self(), config.n);
  if (neighbours.size() < 2 || !neighbours.contains(from)) return;
  auto index = static_cast<std::uint32_t>(context.choose(neighbours.size() - 1));
  if (neighbours[index] >= from) ++index;  // to anybody but where it came from
  context.send(neighbours[index], Sealed{sealed.chunk, true});
}

}  // namespace

State Protocol::initial(const Config& config, ProcessId self, const Durable&) {
  State state;
  const std::vector<Listed> all = list_chunks(config);
  state.held = Places::none(static_cast<std::uint32_t>(all.size()));
  state.contents.resize(all.size());
  for (std::uint32_t place = 0; place < all.size(); ++place) {
    state.digests.push_back(all[place].digest);
    if (all[place].owner != self) continue;
    state.held.insert(place);
    state.contents[place] = all[place].content;
  }
  state.own = state.held;
  return state;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (config.warm_up) {
    give_away(config, state, context);
    context.set_timer(LagOver{}, TickRange{1, config.most_lag_ticks});
  }
  context.set_timer(AskNext{}, Ticks{config.period_ticks});
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (const auto* ask = std::get_if<Ask>(&message)) return answer(config, state, from, *ask, context);
  if (const auto* sealed = std::get_if<Sealed>(&message)) return on_sealed(config, state, from, *sealed, context);
  if (state.asked != from) return;
  state.asked.reset();
  if (const auto& chunk = std::get<Answer>(message).chunk) {
    const bool is_early = state.held.size() < config.target;
    take(config, state, from, *chunk, is_early ? problems::Taken::kEarly : problems::Taken::kLate, context);
  }
  if (!is_complete(state)) context.set_timer(AskNext{}, Ticks{config.period_ticks});
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (std::holds_alternative<LagOver>(timer)) {
    state.offers_own = true;
  } else {
    ask_next(config, state, context);
  }
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.n < 2) return ConfigProblem{"n", "must be at least 2"};
  for (std::uint32_t id = 0; id < config.n; ++id)
    if (config.topology.neighbours(ProcessId{id}, config.n).empty())
      return ConfigProblem{"topology", "must be connected: process " + std::to_string(id) + " has no neighbour"};
  const std::uint64_t all = std::uint64_t{config.n} * config.chunks;
  if (config.chunks < 1 || all > kMostChunks)
    return ConfigProblem{"chunks", "must be at least 1, and at most " + std::to_string(kMostChunks) + " of all peers"};
  if (config.chunk_bytes < 16 || config.chunk_bytes > (1U << 20))
    return ConfigProblem{"chunk_bytes", "must be from 16 to 1048576"};
  if (config.obfuscated > config.chunks) return ConfigProblem{"obfuscated", "must be at most `chunks`"};
  if (config.cover > all - config.chunks)
    return ConfigProblem{"cover",
                         "must be at most the number of others' chunks, " + std::to_string(all - config.chunks)};
  if (config.most_lag_ticks < 1) return ConfigProblem{"most_lag_ticks", "must be at least 1"};
  if (config.period_ticks < 1) return ConfigProblem{"period_ticks", "must be at least 1"};
  if (config.t != 0) return ConfigProblem{"t", "must be 0: who keeps chunks back keeps all from having them", true};
  return std::nullopt;
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  Problem problem;
  problem.correct = correct;
  problem.cover = config.warm_up ? config.cover : 0;
  for (const Listed& listed : list_chunks(config)) problem.chunks.push_back({listed.digest, listed.owner});
  problem.holders.resize(problem.chunks.size());
  problem.taken = PerProcess<std::uint32_t>(config.n);
  return problem;
}

static_assert(Process<Protocol>);

}  // namespace parley::torrent_swarm
