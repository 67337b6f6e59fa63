#include "verbs/sweep/quantas/quantas_churn.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "verbs/sweep/quantas/quantas_values.hpp"

namespace parley::verbs::quantas {

namespace {

// Whether a peer is present from each tick on. Their step s takes effect in round s + 1, which is tick s here.
using Presence = std::map<std::uint64_t, bool>;

std::map<std::uint64_t, Presence> read_schedule(const Place& parameters, std::uint64_t peers) {
  const auto list = [&](const char* member) {
    const auto found = parameters.find(member);
    return found ? found->elements() : std::vector<Place>();
  };
  std::map<std::uint64_t, Presence> schedule;
  for (const Place& id : list("initiallyAbsentPeerIds")) schedule[id.whole(0, peers - 1)][0] = false;
  for (const Place& id : list("initiallyPresentPeerIds")) schedule[id.whole(0, peers - 1)][0] = true;
  for (const Place& event : list("events")) {
    event.only({"step", "action", "peerId"});
    const std::uint64_t tick = std::max<std::uint64_t>(1, whole_or(event, "step", 0, kMostTicks));
    const bool joins = event.require("action").one_of({"leave", "join"}) == 1;
    schedule[event.require("peerId").whole(0, peers - 1)][tick] = joins;
  }
  return schedule;
}

}  // namespace

void read_membership(const Place& parameters, std::uint64_t peers, nlohmann::json& document) {
  for (const auto& [peer, presence] : read_schedule(parameters, peers)) {
    std::vector<std::uint64_t> changes;  // leaves at even positions, returns at odd ones
    for (const auto& [tick, present] : presence)
      if (present == (changes.size() % 2 == 1)) changes.push_back(tick);
    if (changes.size() == 2 && changes[0] == 0) {
      document["joins"].push_back({{"process", peer}, {"at_tick", changes[1]}});
      continue;
    }
    for (std::size_t at = 0; at < changes.size(); at += 2) {
      nlohmann::json crash{{"process", peer}, {"at_tick", changes[at]}};
      if (at + 1 < changes.size()) crash["restart_at_tick"] = changes[at + 1];
      document["faults"]["crashes"].push_back(std::move(crash));
    }
  }
}

}  // namespace parley::verbs::quantas
