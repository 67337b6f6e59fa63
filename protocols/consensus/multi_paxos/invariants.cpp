// Invariants of Multi-Paxos (Lamport, "The part-time parliament", conditions B1 to B3, for each slot). They are
// declared in multi_paxos.hpp.
#include <algorithm>

#include "protocols/consensus/multi_paxos/multi_paxos.hpp"
#include "protocols/core/equal.hpp"

namespace parley::multi_paxos {
namespace {

const Server* server_in(const State& state) {
  return std::get_if<Server>(&state.part);
}

}  // namespace

bool promises_are_durable(const Config&, ProcessId, const State& state, const Durable& durable) {
  const Server* server = server_in(state);
  return server == nullptr ||
         (server->promised == durable.promised && equal(server->votes, durable.votes) &&
          std::ranges::all_of(server->votes, [&](const Vote& vote) { return vote.ballot <= server->promised; }));
}

bool ballots_agree(const Config&, const State& first, const State& second) {
  const Server* a = server_in(first);
  const Server* b = server_in(second);
  if (a == nullptr || b == nullptr) return true;
  for (std::size_t slot = 0; slot < std::min(a->votes.size(), b->votes.size()); ++slot) {
    const bool must_agree = a->votes[slot].ballot == b->votes[slot].ballot || slot < std::min(a->chosen, b->chosen);
    if (must_agree && a->votes[slot].command != b->votes[slot].command) return false;
  }
  return a->chosen != b->chosen || equal(a->machine, b->machine);
}

// An acknowledgement is a vote in the leader's ballot, which only a later ballot replaces.
bool counted_votes_exist(const Config&, std::span<const State* const> states) {
  for (const State* state : states) {
    const Server* leader = state == nullptr ? nullptr : server_in(*state);
    if (leader == nullptr || leader->role != Role::kLeader) continue;
    bool all_exist = true;
    for (std::size_t index = 0; index < leader->accepted.size(); ++index)
      leader->accepted[index].for_each([&](ProcessId id) {
        const Server* voter = states[id.value] == nullptr ? nullptr : server_in(*states[id.value]);
        const Slot slot = leader->chosen + index;
        if (voter != nullptr) all_exist &= slot < voter->votes.size() && voter->votes[slot].ballot >= leader->promised;
      });
    if (!all_exist) return false;
  }
  return true;
}

bool promises_bind(const Config&, const State& before, const State& after) {
  const Server* old = server_in(before);
  const Server* now = server_in(after);
  return old == nullptr || (now->promised >= old->promised && now->chosen >= old->chosen);
}

}  // namespace parley::multi_paxos
