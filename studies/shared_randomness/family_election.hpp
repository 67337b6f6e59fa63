// Algorithm A of the card for nodes that do not know how many they are (RECON): what they see describes a network that
// theirs covers, as far as they hear; whether it is theirs, they judge by what else they know.
#pragma once

#include <map>

#include "studies/shared_randomness/election.hpp"
#include "studies/shared_randomness/quasi_covering.hpp"

namespace parley::shared_randomness {

enum class Caution : std::uint8_t {
  kMonteCarlo,  // stop if what is seen is a member of the family
  kLasVegas,    // and if no larger member can look the same
};

// Nodes that know a family. They refine and gossip for as many rounds as the largest member has nodes.
// REQUIRES: 2 to kMostViewNodes nodes in each member. Not for several threads at a time.
class FamilyElection {
 public:
  explicit FamilyElection(const Family& family, Mutant mutant = Mutant::none);

  // One phase with given bits, by node.
  Election elect(const Network& network, const Sources& bits, Caution caution);

 private:
  struct Judgement {
    bool is_member = false;  // what is seen can be a member
    bool is_other = false;   // or one of another size can look like that
  };
  Judgement judge(const LabelledNetwork& seen) const;

  const Family& family_;
  Mutant mutant_;
  std::uint32_t longest_ = 0;
  std::map<LabelledNetwork, Judgement> judgements_ = {};
};

// Nodes that know no more than that there are three of them. They suppose to be k = 3, 4, ...: `patience` * k rounds of
// refinement and one more, which must tell nobody apart who was not before; as many of gossip; whoever then knows k ids
// stops. So it has seen the network as far as some multiple of k: to be on the safe side, the radius of quasi-coverings
// of what it sees would have to be known. Until all have stopped, or k exceeds the true size. REQUIRES: network.size()
// < kMostViewNodes.
Election elect_without_size(const Network& network, const Sources& bits, std::uint32_t patience);

// After so many rounds a node stops that takes itself for one of k.
inline std::uint32_t rounds_without_size(std::uint32_t k, std::uint32_t patience) {
  return 2 * patience * k + 1;
}

}  // namespace parley::shared_randomness
