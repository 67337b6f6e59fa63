#include "studies/population/stabilisation.hpp"

#include <algorithm>

#include "studies/common/state_search.hpp"
#include "studies/population/configurations.hpp"
#include "support/strong_components.hpp"

namespace parley::population {
namespace {

constexpr std::size_t kBottomsKept = 16;
constexpr std::uint32_t kStepsBetweenStops = 1U << 12;

constexpr std::uint8_t kSaysNo = 1;
constexpr std::uint8_t kSaysYes = 2;

// The bottom components that one configuration reaches.
class ComponentSearch {
 public:
  ComponentSearch(const Moves& moves, const std::vector<std::uint8_t>& output, std::size_t agents, std::uint32_t most,
                  const StudyConditions& conditions)
      : packing_(moves.states(), agents),
        successors_(moves, packing_),
        output_(output),
        most_(most),
        conditions_(conditions) {}

  Stabilisation run(const std::vector<State>& initial) {
    std::uint32_t steps = 0;
    bool is_cut = false;
    const auto next = [&](std::uint32_t from, Successors::Cursor& cursor) -> std::optional<std::uint32_t> {
      is_cut = is_cut || (++steps % kStepsBetweenStops == 0 && conditions_.is_stopped());
      Packed to = 0;
      if (is_cut || !successors_.next(numbering_[from], cursor, to)) return std::nullopt;
      const auto [node, fresh] = numbering_.number(to);
      is_cut = fresh && node == most_;
      return node;
    };
    const auto visit = [&](std::span<const std::uint32_t> members, bool is_bottom) {
      if (is_bottom && !is_cut) add_bottom(members);
      return !is_cut;
    };
    const std::uint32_t root = numbering_.number(packing_.pack(initial)).first;
    if (!StrongComponents<Successors::Cursor>().search_from(root, next, visit)) return unfinished();
    result_.configurations = numbering_.size();
    result_.consensus = seen_ == kSaysYes  ? Consensus::kAccepts
                        : seen_ == kSaysNo ? Consensus::kRejects
                                           : Consensus::kUndecided;
    return result_;
  }

 private:
  void add_bottom(std::span<const std::uint32_t> members) {
    for (const std::uint32_t node : members)
      for (std::size_t agent = 0; agent < packing_.agents(); ++agent)
        seen_ |= output_[packing_.state(numbering_[node], agent)] != 0 ? kSaysYes : kSaysNo;
    ++result_.bottom_components;
    if (result_.bottoms.size() < kBottomsKept) result_.bottoms.push_back(packing_.unpack(numbering_[members[0]]));
  }

  Stabilisation unfinished() {
    result_.configurations = numbering_.size();
    result_.consensus = Consensus::kUnfinished;
    return result_;
  }

  Packing packing_;
  Successors successors_;
  const std::vector<std::uint8_t>& output_;
  std::uint32_t most_;
  const StudyConditions& conditions_;
  Numbering numbering_ = {};
  std::uint8_t seen_ = 0;
  Stabilisation result_ = {};
};

}  // namespace

bool fits(std::size_t states, std::size_t agents) {
  return agents * static_cast<std::size_t>(std::max(1, static_cast<int>(std::bit_width(states - 1)))) <= 64;
}

Stabilisation stabilise(const Moves& moves, const std::vector<std::uint8_t>& output, const std::vector<State>& initial,
                        std::uint32_t most, const StudyConditions& conditions) {
  return ComponentSearch(moves, output, initial.size(), most, conditions).run(initial);
}

std::vector<State> initial_configuration(const Protocol& protocol, const Word& word) {
  std::vector<State> configuration;
  for (const Letter letter : word) configuration.push_back(protocol.input[letter]);
  return configuration;
}

std::vector<std::vector<State>> shortest_run(const Moves& moves, const std::vector<State>& initial,
                                             const std::vector<State>& target, std::uint32_t most,
                                             const StudyConditions& conditions) {
  const Packing packing(moves.states(), initial.size());
  const Successors successors(moves, packing);
  const Packed goal = packing.pack(target);
  const auto expand = [&](Packed from, std::vector<Packed>& next) {
    Successors::Cursor cursor{};
    for (Packed to = 0; successors.next(from, cursor, to);) next.push_back(to);
  };
  const auto is_goal = [&](Packed packed) { return packed == goal; };
  std::vector<std::vector<State>> run;
  for (const Packed packed : studies::search_states(packing.pack(initial), expand, is_goal, most, conditions).run)
    run.push_back(packing.unpack(packed));
  return run;
}

}  // namespace parley::population
