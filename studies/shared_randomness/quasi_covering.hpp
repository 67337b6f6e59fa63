// When nodes that do not know their network cannot elect: it may be one of a family, and another member may look the
// same for as long as they listen. A quasi-covering of radius r looks like G, unrolled, up to r steps from some node,
// which does in r rounds what a node of G does. Without randomness a family elects exactly if no member covers a
// smaller network and for each member the radii of its quasi-coverings in the family are bounded (E. Godard, Y.
// Metivier, "A characterization of families of graphs in which election is possible", 2002).
//
// With sources of randomness (RECON): they never show more than which node reads which. So (G, sigma) has to be minimal
// with sigma as labels; and (H, tau) imitates it if by chance the sources of H show what those of G do, unrolled: every
// source of H lies over one source of G. An algorithm that never errs must then not stop in G. One that may err seldom
// may, as long as H has few places for such chance: in a finite family.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "studies/shared_randomness/network.hpp"

namespace parley::shared_randomness {

struct LabelledNetwork {
  Network network = {};
  Sources labels = {};  // by node: its source, or the bits that it has drawn
  friend auto operator<=>(const LabelledNetwork&, const LabelledNetwork&) = default;
};

inline constexpr std::uint32_t kEverywhere = UINT32_MAX;

struct QuasiCovering {
  std::uint32_t radius = 0;  // the greatest; kEverywhere: a covering
  Sources shown = {};        // by node of the larger: which label of the smaller its source has to show for that
};

// How far `larger` looks around `centre` as `smaller` does around `image`, if the sources that are the labels of
// `larger` may show any labels of `smaller`, all nodes of one the same. None if not even the two nodes are alike.
// O(edges).
std::optional<QuasiCovering> quasi_covering(const LabelledNetwork& larger, std::uint32_t centre,
                                            const LabelledNetwork& smaller, std::uint32_t image);

// What the sources of `larger` have to show for it to cover `smaller`, by node. None if it cannot.
std::optional<Sources> imitation(const LabelledNetwork& larger, const LabelledNetwork& smaller);

// The network of the classes of an equitable partition that keeps labels. May have loops and double edges.
LabelledNetwork quotient(const LabelledNetwork& network, const std::vector<std::uint32_t>& classes);

// What nodes know: theirs is one of these, with these sources. Finite, so that radii are bounded unless one covers
// another.
using Family = std::vector<LabelledNetwork>;

// A member that covers a smaller network and keeps the sources, by index: nothing elects in it. If there is none, an
// algorithm elects in every member with as little error as wanted.
std::optional<std::size_t> find_symmetric(const Family& family);

struct Imitation {
  std::size_t imitated = 0;  // by index
  std::size_t imitator = 0;
  Sources shown = {};  // by node of the imitator
};
// If there is none, and no symmetric member, an algorithm elects in every member with probability 1 and never errs.
std::optional<Imitation> find_imitation(const Family& family);

}  // namespace parley::shared_randomness
