// Breadth-first search of every run. A state is skipped if a known one differs from it only by a zone that includes its
// own, because that one has all its runs.
#include <cstring>
#include <deque>

#include "checker/explore/coins/coin_search.hpp"
#include "checker/explore/schedules/moves.hpp"
#include "checker/explore/schedules/search_log.hpp"
#include "support/strong_components.hpp"

namespace parley::explore::schedules {
namespace {

// Zones share most of their rows.
class ZoneTable {
 public:
  std::uint32_t number(const Zone& zone) {
    std::vector<std::uint32_t> rows(zone.size());
    for (std::size_t row = 0; row < rows.size(); ++row)
      rows[row] = rows_.intern(std::as_bytes(zone.bounds().subspan(row * rows.size(), rows.size()))).id;
    return zones_.intern(rows).id;
  }

  Zone operator[](std::uint32_t id) const {
    const std::span<const std::uint32_t> rows = zones_[id];
    std::vector<Time> bounds(rows.size() * rows.size());
    for (std::size_t row = 0; row < rows.size(); ++row)
      std::memcpy(&bounds[row * rows.size()], rows_[rows[row]].data(), rows.size() * sizeof(Time));
    return {static_cast<std::uint32_t>(rows.size()), std::move(bounds)};
  }

  // Whether `compare` holds between each bound of a numbered zone and that of `zone`, which has the same size.
  template <class Compare>
  bool all_bounds(std::uint32_t id, Compare compare, const Zone& zone) const {
    const Time* other = zone.bounds().data();
    for (const std::uint32_t row : zones_[id]) {
      const std::span<const std::byte> bytes = rows_[row];
      for (std::size_t at = 0; at < bytes.size(); at += sizeof(Time)) {
        Time own = 0;
        std::memcpy(&own, &bytes[at], sizeof own);
        if (!compare(own, *other++)) return false;
      }
    }
    return true;
  }

  std::size_t bytes() const { return rows_.bytes() + zones_.bytes(); }

 private:
  Interner<std::byte> rows_;
  Interner<std::uint32_t> zones_;
};

class FullSearch {
 public:
  explicit FullSearch(Instance& instance) : instance_(instance), log_(instance), state_(instance.initial()) {}

  ExploreResult run() {
    log_.run([this] {
      find_or_add(state_, {});
      for (std::uint32_t id = 0; id < nodes_.size() && !log_.is_over(); ++id) expand(id);
    });
    ExploreResult result = log_.result();
    result.collision_probability = 0;  // states are compared whole
    if (result.outcome != Outcome::kExhausted) return result;
    for (std::size_t index = 0; index < result.properties.size(); ++index) {
      PropertyReport& report = result.properties[index];
      if (!is_liveness(report.property.kind) || report.trace) continue;
      const bool may_stall = has_unfulfilled_cycle(index, report.property.kind == PropertyKind::kEventuallyAlways);
      result.cyclic |= may_stall;
      report.verdict = may_stall || result.cuts > 0 ? Verdict::kUnknown : Verdict::kHolds;
    }
    return result;
  }

 private:
  struct Node {
    std::uint32_t parent = kNone;
    std::uint32_t depth = 0;
    Move move = {};
    std::uint32_t packed = 0;
    std::uint32_t zone = 0;
    std::uint32_t sibling = kNone;  // the next node with the same packed state that none includes
    std::uint32_t included_in = kNone;
    std::size_t edges_end = 0;
  };

  void expand(std::uint32_t id) {
    Node& node = nodes_[id];
    moves_.clear();
    if (node.included_in != kNone) {
      edges_.push_back(node.included_in);
    } else {
      unpack(packed_[node.packed], state_);
      state_.zone = zones_[node.zone];
      list_all_moves(instance_, state_, moves_);
    }
    for (const Move& move : moves_) {
      if (log_.is_over() || !log_.may_extend(node.depth)) break;
      next_ = state_;
      log_.add_transition(next_, instance_.take(next_, move), [&] { return path(id, move); });
      edges_.push_back(find_or_add(next_, {id, node.depth + 1, move}));
      log_.check_limits(packed_.bytes() + zones_.bytes() + nodes_.size() * sizeof(Node) +
                        (edges_.size() + newest_.size()) * sizeof(std::uint32_t));
    }
    node.edges_end = edges_.size();
  }

  std::uint32_t find_or_add(const State& state, Node node) {
    pack(state, words_);
    node.packed = packed_.intern(words_).id;
    newest_.resize(packed_.size(), kNone);
    for (std::uint32_t known = newest_[node.packed]; known != kNone; known = nodes_[known].sibling)
      if (zones_.all_bounds(nodes_[known].zone, std::greater_equal<>(), state.zone)) return known;
    const auto id = static_cast<std::uint32_t>(nodes_.size());
    for (std::uint32_t* link = &newest_[node.packed]; *link != kNone;) {
      Node& known = nodes_[*link];
      if (zones_.all_bounds(known.zone, std::less_equal<>(), state.zone)) {
        known.included_in = id;
        *link = known.sibling;
      } else {
        link = &known.sibling;
      }
    }
    node.zone = zones_.number(state.zone);
    node.sibling = std::exchange(newest_[node.packed], id);
    nodes_.push_back(node);
    log_.add_state(state, node.depth);
    return id;
  }

  std::vector<Move> path(std::uint32_t id, const Move& last) const {
    std::vector<Move> moves{last};
    for (; id != 0; id = nodes_[id].parent) moves.push_back(nodes_[id].move);
    std::ranges::reverse(moves);
    return moves;
  }

  // Every run follows the edges. Without such a cycle, it ends or fulfils the property again and again. If the
  // property `must_stay` fulfilled, one unfulfilled state of a cycle is enough.
  bool has_unfulfilled_cycle(std::size_t property, bool must_stay) {
    std::vector<bool> is_open;
    for (const Node& node : nodes_) {
      unpack(packed_[node.packed], state_);
      is_open.push_back(instance_.steps().monitor(state_.monitor).unfulfilled().contains(property));
    }
    const auto successors = [&](std::uint32_t id) {
      std::vector<std::uint32_t> targets;
      for (std::size_t edge = id == 0 ? 0 : nodes_[id - 1].edges_end; edge < nodes_[id].edges_end; ++edge)
        if (must_stay || is_open[id]) targets.push_back(edges_[edge]);
      return targets;
    };
    bool is_found = false;
    for_each_strong_component(nodes_.size(), successors, [&](std::span<const std::uint32_t> members, bool) {
      is_found = std::ranges::any_of(members, [&](std::uint32_t id) -> bool { return is_open[id]; }) &&
                 (members.size() > 1 || std::ranges::count(successors(members.front()), members.front()) > 0);
      return !is_found;
    });
    return is_found;
  }

  Instance& instance_;
  SearchLog log_;
  Interner<std::uint32_t> packed_;
  ZoneTable zones_;
  std::deque<Node> nodes_;
  std::deque<std::uint32_t> edges_;    // their targets, in order of their sources
  std::vector<std::uint32_t> newest_;  // a node, by packed state
  State state_;
  State next_;
  std::vector<Move> moves_;
  std::vector<std::uint32_t> words_;
};

}  // namespace

ExploreResult search_all(const ErasedConfig& config, const ExploreOptions& options, const Assumptions& assumptions) {
  return search_each_coin(config.n, options, [&](const ExploreOptions& fixed) {
    Instance instance(config, fixed, assumptions, false);
    return FullSearch(instance).run();
  });
}

}  // namespace parley::explore::schedules
