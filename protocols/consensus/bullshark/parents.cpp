// A validator acknowledges a vertex only once it holds the parents, as in Narwhal. So a certificate shows that correct
// validators have the vertex's whole history, and an author that keeps its certificates from some of them costs those
// one round trip.
#include "protocols/consensus/bullshark/handlers.hpp"

namespace parley::bullshark {
namespace {

// A third of the stake has a correct author, who will answer.
bool is_asked_for(const Node& node, const Vertex& child, ProcessId parent) {
  std::uint64_t asked = 0;
  const auto& arrivals = node.self.arrivals;
  for (auto at = arrivals.lower_bound({child.round, {}}); at != arrivals.end() && at->first.first == child.round; ++at)
    if (const Vertex& other = at->second.parts.vertex; other.author != child.author && other.parents.contains(parent))
      asked += node.committee.weight(other.author);
  return asked >= node.committee.third();
}

}  // namespace

// The checkpoint stands for the rounds before it.
bool has_parents(const Validator& self, const Vertex& vertex) {
  if (vertex.round <= self.kept.checkpoint.snapshot.round) return true;
  const ProcessSet& present = layer_of(self, vertex.round - 1).authors;
  if (vertex.parents.word_count() > present.word_count()) return false;
  for (std::size_t word = 0; word < vertex.parents.word_count(); ++word)
    if ((vertex.parents.word(word) & ~present.word(word)) != 0) return false;
  return true;
}

// A lost request or answer is made up for by the next Status.
void fetch_parents(const Node& node, ProcessId holder, const Vertex& vertex) {
  if (has_parents(node.self, vertex)) return;
  Fetch fetch{vertex.round - 1, {}, {}};
  const ProcessSet& present = layer_of(node.self, fetch.round).authors;
  vertex.parents.for_each([&](ProcessId parent) {
    if (parent.value >= node.config.n || present.contains(parent) || is_asked_for(node, vertex, parent)) return;
    const auto found = node.self.arrivals.find({fetch.round, parent});
    const Arrival* held = found != node.self.arrivals.end() && found->second.digest ? &found->second : nullptr;
    if (held != nullptr && held->parts.acks.empty()) {
      fetch.certificates.insert(parent);
    } else if (held == nullptr || held->parts.acks.statement().vertex != held->digest) {
      fetch.vertices.insert(parent);
    }
  });
  if (!fetch.certificates.empty() || !fetch.vertices.empty()) node.context.send(holder, std::move(fetch));
}

void handle(const Node& node, ProcessId from, const Fetch& fetch) {
  for (const auto& [author, certified] : layer_of(node.self, fetch.round).vertices) {
    if (fetch.vertices.contains(author)) {
      node.context.send(from, certified);
    } else if (fetch.certificates.contains(author)) {
      node.context.send(from, certified.acks);
    }
  }
}

}  // namespace parley::bullshark
