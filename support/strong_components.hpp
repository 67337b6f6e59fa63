// Strongly connected components by Tarjan's algorithm, without recursion. The graph is given by a successor function,
// so it may be generated during the search; that, and the early exit, are what Boost.Graph does not offer.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace parley {

// Nodes are dense numbers. `Cursor` is a position among a node's successors, value-initialised before the first.
template <class Cursor = std::uint32_t>
class StrongComponents {
 public:
  using Node = std::uint32_t;

  explicit StrongComponents(std::size_t expected_nodes = 0) : index_(expected_nodes, kUnseen) {}

  // Reports the components that are reachable from `root` and new, each after all that it reaches.
  //   next(node, cursor) -> optional<Node>   the next successor
  //   visit(members, is_bottom) -> bool      members in order of discovery; no edge leaves a bottom component
  // Returns false as soon as `visit` does; the search cannot go on then.
  template <class Next, class Visit>
  bool search_from(Node root, const Next& next, const Visit& visit) {
    if (index_of(root) == kUnseen) enter(root);
    while (!frames_.empty()) {
      Frame& frame = frames_.back();
      const std::optional<Node> to = next(frame.node, frame.cursor);
      if (!to) {
        if (!leave(visit)) return false;
      } else if (const Node index = index_of(*to); index == kUnseen) {
        enter(*to);
      } else {
        frame.low = std::min(frame.low, index);
        frame.has_exit = frame.has_exit || index == kClosed;
      }
    }
    return true;
  }

 private:
  static constexpr Node kClosed = UINT32_MAX;
  static constexpr Node kUnseen = UINT32_MAX - 1;

  struct Frame {
    Node node = 0;
    Node low = 0;
    bool has_exit = false;
    Cursor cursor{};
  };

  Node index_of(Node node) {
    if (node >= index_.size()) index_.resize(node + std::size_t{1}, kUnseen);
    return index_[node];
  }

  void enter(Node node) {
    index_[node] = static_cast<Node>(open_.size());
    open_.push_back(node);
    frames_.push_back({node, index_[node]});
  }

  template <class Visit>
  bool leave(const Visit& visit) {
    const Frame frame = std::move(frames_.back());
    frames_.pop_back();
    const bool is_root = frame.low == index_[frame.node];
    if (!frames_.empty()) {
      frames_.back().low = std::min(frames_.back().low, frame.low);
      frames_.back().has_exit = frames_.back().has_exit || is_root || frame.has_exit;
    }
    if (!is_root) return true;
    const std::span<const Node> members = std::span(open_).subspan(frame.low);
    if (!visit(members, !frame.has_exit)) return false;
    for (const Node member : members) index_[member] = kClosed;
    open_.resize(frame.low);
    return true;
  }

  std::vector<Node> index_;  // an open node's position in open_, which orders nodes as Tarjan's index does
  std::vector<Node> open_;
  std::vector<Frame> frames_;
};

// All components of the nodes 0 .. count-1, until `visit` returns false. successors(node) returns a vector, which is
// followed from its end.
template <class Successors, class Visit>
void for_each_strong_component(std::size_t count, const Successors& successors, const Visit& visit) {
  using Remaining = std::optional<std::vector<std::uint32_t>>;
  const auto next = [&](std::uint32_t node, Remaining& remaining) -> std::optional<std::uint32_t> {
    if (!remaining) remaining = successors(node);
    if (remaining->empty()) return std::nullopt;
    const std::uint32_t to = remaining->back();
    remaining->pop_back();
    return to;
  };
  StrongComponents<Remaining> search(count);
  for (std::uint32_t root = 0; root < count; ++root)
    if (!search.search_from(root, next, visit)) return;
}

}  // namespace parley
