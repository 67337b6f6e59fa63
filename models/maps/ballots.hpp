// One decision of Paxos, seen through the ballots in which somebody voted: what models/maps/paxos.hpp and
// models/maps/multi_paxos.hpp have in common. The field table is in the former.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/maps/projection.hpp"
#include "protocols/consensus/paxos/paxos.hpp"

namespace parley {

// How a process stands towards the decision after one step.
struct BallotSight {
  std::size_t step = 0;
  std::uint32_t process = 0;
  paxos::Ballot promised;
  std::optional<paxos::Proposal> voted;
  // Of its own ballot, while it has one: whether it has proposed, and how many promises it has.
  std::optional<paxos::Ballot> attempt;
  bool proposed = false;
  std::int64_t promises = 0;
};

// One projection onto models/paxos.ta for each two neighbouring ballots a < b of those in which somebody voted; for the
// first of them, a is ballot 0, in which nobody votes. Labels begin with `label`.
std::vector<Projection> project_ballots(const std::string& label, std::uint32_t n,
                                        const std::vector<BallotSight>& sights);

}  // namespace parley
