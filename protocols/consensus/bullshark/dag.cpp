// Builds the DAG: an author broadcasts a vertex, collects a quorum of acknowledgements, and broadcasts that
// certificate.
#include "protocols/consensus/bullshark/handlers.hpp"

namespace parley::bullshark {
namespace {

// Vertices further ahead are not acknowledged. That bounds what a Byzantine author can have stored.
constexpr Round kLookahead = 16;
// A request is proposed again once an anchor this many rounds after its vertex has not ordered it.
constexpr Round kPatience = 6;

// Null for a vertex that is in the DAG already, or below it.
Arrival* arrival_of(const Node& node, Round round, ProcessId author) {
  if (round < node.self.kept.checkpoint.snapshot.round || layer_of(node.self, round).authors.contains(author))
    return nullptr;
  node.self.horizon = std::max(node.self.horizon, round);
  return &node.self.arrivals[{round, author}];
}

bool is_well_formed(const Node& node, const Vertex& vertex) {
  if (vertex.round == 0 || !consensus::is_valid_batch(node.config, vertex.requests)) return false;
  return vertex.round == 1 || node.committee.is_quorum(vertex.parents);
}

bool is_ready(const Validator& self, const Arrival& arrival) {
  const auto& [vertex, acks] = arrival.parts;
  return !acks.empty() && arrival.digest == acks.statement().vertex && has_parents(self, vertex);
}

bool is_new(const Durable& kept, Round round, ProcessId author) {
  return !kept.acked.contains(author) || kept.acked.at(author).round < round;
}

// Two quorums share a correct validator, and that one acknowledges a single vertex per round and author.
void acknowledge(const Node& node, const Ack& ack) {
  if (is_new(node.self.kept, ack.round, ack.author)) keep(node, ack);
  if (!equal(node.self.kept.acked.at(ack.author), ack)) return;
  const Signed<Ack> own = node.context.sign(ack);
  ack.author == node.context.self() ? handle(node, ack.author, own) : node.context.send(ack.author, own);
}

// The vertices of that round that waited only for their parents.
void acknowledge_waiting(const Node& node, Round round) {
  const auto& arrivals = node.self.arrivals;
  for (auto at = arrivals.lower_bound({round, {}}); at != arrivals.end() && at->first.first == round; ++at) {
    const auto& [parts, digest] = at->second;
    if (digest && parts.acks.empty() && has_parents(node.self, parts.vertex) &&
        is_new(node.self.kept, round, parts.vertex.author))
      acknowledge(node, {round, parts.vertex.author, *digest});
  }
}

// One at a time, because a commit may make a checkpoint, which removes arrivals.
bool insert_one(const Node& node) {
  auto& arrivals = node.self.arrivals;
  const auto next =
      std::ranges::find_if(arrivals, [&](const auto& entry) { return is_ready(node.self, entry.second); });
  if (next == arrivals.end()) return false;
  const Round round = next->first.first;
  keep(node, std::move(arrivals.extract(next).mapped().parts));
  acknowledge_waiting(node, round + 1);
  if (round % 2 == 1) try_to_commit(node, round - 1);
  return true;
}

// An idle DAG does not grow.
bool has_work(Validator& self) {
  if (!self.store.mempool.empty() || self.horizon > self.kept.own.round) return true;
  for (auto layer = self.kept.dag.rbegin(); layer != self.kept.dag.rend(); ++layer) {
    if (layer->first < self.snapshot.round) break;
    for (const auto& [author, certified] : layer->second.vertices)
      if (!certified.vertex.requests.empty() && !self.ordered[layer->first].contains(author)) return true;
  }
  return false;
}

// Waiting for the anchor, and then for its fate, lets a correct leader commit whenever the network is timely.
bool is_settled(const Node& node, Round round) {
  const ProcessSet& authors = layer_of(node.self, round).authors;
  if (round < 2) return true;
  if (round % 2 == 0) return authors.contains(leader_of(node, round));
  const std::uint64_t votes = node.committee.weight(voters_for(node, round - 1));
  return votes >= node.committee.third() || node.committee.weight(authors) - votes >= node.committee.quorum();
}

// The last round with a quorum of vertices.
Round full_round(const Node& node) {
  for (auto layer = node.self.kept.dag.rbegin(); layer != node.self.kept.dag.rend(); ++layer)
    if (node.committee.is_quorum(layer->second.authors)) return layer->first;
  return 0;
}

// A validator that lags skips rounds, but not one whose anchor the others await from it.
Round parents_round(const Node& node) {
  const Round round = full_round(node);
  const bool is_anchor_late = round % 2 == 0 && round > node.self.kept.own.round && !is_settled(node, round);
  return is_anchor_late && leader_of(node, round) == node.context.self() ? round - 1 : round;
}

// A validator that keeps up builds on its own vertex. One that others have passed over is then ordered with the next.
bool propose(const Node& node) {
  Validator& self = node.self;
  const Round round = parents_round(node);
  const ProcessSet& parents = layer_of(self, round).authors;
  const bool awaits_own = round > 0 && round == self.kept.own.round && !parents.contains(node.context.self());
  if (round < self.kept.own.round || awaits_own) return false;
  batch_window(node).end_round();
  if (!has_work(self)) return false;
  if (self.wait != Wait::kOver && !is_settled(node, round)) {
    if (std::exchange(self.wait, Wait::kTiming) == Wait::kNone)
      node.context.set_timer(RoundTimeout{}, Ticks{node.config.timeout_ticks});
    return false;
  }
  node.context.cancel_timer(RoundTimeout{});
  self.wait = Wait::kNone;
  self.acks = {};
  self.has_moved = true;
  const Round given_up =
      std::max(std::max<Round>(self.snapshot.round, 1) - 1, std::max(self.last_anchor, kPatience) - kPatience);
  keep(node,
       Vertex{round + 1, node.context.self(), parents,
              self.store.take_batch(node.config.block_requests, round + 1, given_up, batch_window(node).bytes())});
  batch_window(node).begin_round();
  batch_window(node).note(self.kept.own.requests);
  publish(node);
  return true;
}

}  // namespace

void keep(const Node& node, Record record) {
  bullshark::apply(node.self.kept, record);
  node.context.persist(std::move(record));
}

const Layer& layer_of(const Validator& self, Round round) {
  static const Layer empty;
  const auto found = self.kept.dag.find(round);
  return found == self.kept.dag.end() ? empty : found->second;
}

void publish(const Node& node) {
  const Vertex& own = node.self.kept.own;
  if (own.round == 0 || layer_of(node.self, own.round).authors.contains(own.author)) return;
  node.context.broadcast(own);
  handle(node, own.author, own);
}

void handle(const Node& node, ProcessId from, const Vertex& vertex) {
  const Durable& kept = node.self.kept;
  if (vertex.author != from || vertex.round > kept.own.round + kLookahead || !is_well_formed(node, vertex)) return;
  const Ack ack{vertex.round, vertex.author, id_of(vertex)};
  Arrival* arrival = arrival_of(node, vertex.round, vertex.author);
  if (arrival != nullptr && !arrival->digest) {
    arrival->parts.vertex = vertex;
    arrival->digest = ack.vertex;
  }
  has_parents(node.self, vertex) ? acknowledge(node, ack) : fetch_parents(node, from, vertex);
}

// The first acknowledgement is its own, and so fixes what the others must say.
void handle(const Node& node, ProcessId from, const Signed<Ack>& ack) {
  Certificate<Ack>& acks = node.self.acks;
  if ((acks.empty() && from != node.context.self()) || acks.has_quorum(node.committee)) return;
  acks.add(node.committee, ack);
  if (!acks.has_quorum(node.committee)) return;
  node.context.broadcast(acks);
  handle(node, from, acks);
}

void handle(const Node& node, ProcessId from, const Certificate<Ack>& acks) {
  if (!acks.has_quorum(node.committee)) return;
  const Ack& ack = acks.statement();
  Arrival* arrival = arrival_of(node, ack.round, ack.author);
  if (arrival == nullptr) return;
  arrival->parts.acks = acks;
  if (arrival->digest && arrival->digest != ack.vertex) node.context.send(from, Fetch{ack.round, {}, {ack.author}});
}

void handle(const Node& node, ProcessId from, const CertifiedVertex& certified) {
  const Ack ack{certified.vertex.round, certified.vertex.author, id_of(certified.vertex)};
  if (!certified.acks.proves(node.committee, ack)) return;
  Arrival* arrival = arrival_of(node, ack.round, ack.author);
  if (arrival == nullptr) return;
  const bool was_known = arrival->digest == ack.vertex;
  *arrival = {certified, ack.vertex};
  if (!was_known) fetch_parents(node, from, certified.vertex);
}

void advance(const Node& node) {
  while (insert_one(node) || propose(node)) continue;
}

}  // namespace parley::bullshark
