#include "verbs/sweep/quantas/quantas_values.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>

namespace parley::verbs::quantas {

namespace {

// What a type of peers, or a member of theirs, reads here.
std::vector<std::string_view> read_by(std::string_view reader) {
  if (reader == "pbft") return {"byzantine_count", "committee_id", "view_change_delay", "checkpoint_interval"};
  if (reader == "raft" || reader == "paxos")
    return {"committee_id",         "crash_count", "crash_odds",      "crash_recovery_round",
            "crash_recovery_delay", "submit_rate", "timeout_spacing", "timeout_jitter"};
  if (reader == "bitcoin" || reader == "ethereum")
    return {"submitRate", "mineRate",    "defaultMineRate", "mineRates",
            "mineScaler", "miner_count", "parasiteFault",   "parasiteLead"};
  if (reader == "parasiteFault") return {"leadThreshold", "publicBlockThreshold", "peerIndices", "count"};
  if (reader == "altbit" || reader == "stabledatalink") return {"timeOutRate"};
  if (reader == "example" || reader == "example2") return {"parameter1", "parameter2", "parameter3", "changePeerType"};
  if (reader == "churnexample")
    return {"parameter1", "parameter2", "initiallyPresentPeerIds", "initiallyAbsentPeerIds", "events"};
  if (reader == "chord" || reader == "linearchord" || reader == "kademlia")
    return {"initialPeers", "stopAfterSatisfiedRequests"};
  return {};
}

}  // namespace

std::string lower(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

double chance_or_none(const Place& place, std::string_view member) {
  const auto found = place.find(member);
  return found ? found->probability() : 0;
}

void note_unread(std::string_view reader, const Place& payload, Notes& notes) {
  const std::vector<std::string_view> known = read_by(reader);
  for (const auto& [name, member] : payload.members()) {
    if (std::find(known.begin(), known.end(), name) == known.end()) {
      notes.emplace_back(member.path(), "is not supported and has no effect");
    } else if (name == "parasiteFault") {
      note_unread(name, member, notes);
    }
  }
}

}  // namespace parley::verbs::quantas
