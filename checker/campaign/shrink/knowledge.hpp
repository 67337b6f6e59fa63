// What Byzantine processes can say in a candidate of the shrinker. A made-up message stays as it is when earlier steps
// are removed, so it may come to quote something that nobody has said.
#pragma once

#include <map>
#include <set>
#include <unordered_set>
#include <vector>

#include "checker/campaign/model/snapshot.hpp"

namespace parley::faults::campaign {

using MadeUp = std::shared_ptr<const Erased::Message>;
// By made-up message, the keys, digests and the like that it has invented in the original run.
using Guesses = std::map<MadeUp, std::set<Bytes>>;

// An edited message may guess what the original did, and what the edit has put in.
void inherit_guesses(const MadeUp& original, const MadeUp& edited, Guesses& guesses);

class Knowledge {
 public:
  Knowledge(const ProcessSet& liars, Guesses& guesses) : liars_(liars), guesses_(guesses) {}

  // Whether correct processes have sent all their statements in it, and it guesses no more than when it was first
  // asked about. `inboxes` holds all that was sent, by receiver, and only grows.
  bool allows(const MadeUp& message, const std::vector<std::vector<Packet>>& inboxes);

 private:
  void read(const std::vector<std::vector<Packet>>& inboxes);

  const ProcessSet& liars_;
  Guesses& guesses_;
  std::vector<std::size_t> read_;  // by inbox
  std::unordered_set<const Payload*> payloads_;
  std::set<std::pair<std::string_view, Bytes>> statements_;
  std::set<Bytes> secrets_;
};

}  // namespace parley::faults::campaign
