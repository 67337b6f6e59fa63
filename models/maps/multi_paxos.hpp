// A run of multi-decree Paxos as instances of models/paxos.ta: one projection for each slot and each two neighbouring
// ballots a < b of those in which somebody voted in it. The field table is that of models/maps/paxos.hpp, with, for
// slot s,
//
//   paxos::State                 multi_paxos::Server
//   known.promised               promised
//   known.voted                  votes[s - 1], where it has a ballot
//   attempt.ballot               promised, of who is no follower
//   attempt.proposed             a leader's vote in s is of its ballot, or it knows s to be chosen: then it will
//   propose what
//                                was chosen to anybody who misses it
//   attempt.promises             promises
#pragma once

#include <string_view>
#include <vector>

#include "models/maps/projection.hpp"
#include "models/maps/state_view.hpp"
#include "protocols/consensus/multi_paxos/multi_paxos.hpp"

namespace parley {

template <>
struct ModelMap<multi_paxos::Protocol> {
  static constexpr std::string_view kModels[] = {"Paxos"};
  static constexpr std::string_view kSettings = R"({"clients": 2})";

  static std::vector<Projection> projections(const multi_paxos::Config& config, const ProcessSet& correct,
                                             const std::vector<StateView<multi_paxos::Protocol>>& steps);
};

}  // namespace parley
