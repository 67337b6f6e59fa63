// Invariants of Paxos (Lamport, "The part-time parliament", conditions B1 to B3). They are declared in paxos.hpp.
#include "protocols/consensus/paxos/paxos.hpp"
#include "protocols/core/equal.hpp"

namespace parley::paxos {

bool promises_are_durable(const Config&, ProcessId, const State& state, const Durable& durable) {
  return equal(state.known, durable) && (!durable.voted || durable.voted->ballot <= durable.promised);
}

bool ballots_agree(const Config&, const State& a, const State& b) {
  const std::optional<Proposal>& ours = a.known.voted;
  const std::optional<Proposal>& theirs = b.known.voted;
  return !ours || !theirs || ours->ballot != theirs->ballot || ours->value == theirs->value;
}

bool promises_bind(const Config&, const State& before, const State& after) {
  const bool has_voted = !equal(before.known.voted, after.known.voted);
  return after.known.promised >= before.known.promised &&
         (!has_voted || (after.known.voted && after.known.voted->ballot >= before.known.promised));
}

}  // namespace parley::paxos
