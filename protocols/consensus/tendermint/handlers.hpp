// A validator's handlers. After each of them, advance() applies the rules that have become enabled.
#pragma once

#include "protocols/consensus/tendermint/tendermint.hpp"

namespace parley::tendermint {

struct Node {
  const Config& config;
  Validator& self;
  Context<Protocol>& context;
  Committee committee = config;
};

inline consensus::WindowPart<Context<Protocol>> batch_window(const Node& node) {
  return {node.self.window, node.config.timeout_ticks, node.context};
}

// rounds.cpp
void handle(const Node& node, ProcessId from, const Proposal& proposal);
void handle(const Node& node, ProcessId from, const Signed<Prevote>& vote);
void handle(const Node& node, ProcessId from, const Signed<Precommit>& vote);
void handle(const Node& node, ProcessId from, const ValidBlock& value);
void on_timeout(const Node& node, Step step);
void keep(const Node& node, Record record);
void start_round(const Node& node, Round round);
void advance(const Node& node);
void decide(const Node& node, Commit commit);
void execute(const Node& node, const Commit& commit, bool answers);
void note_position(const Node& node, ProcessId who, const Position& position);
// The id of the decided block at that height; nil at height 0. REQUIRES: kept.pruned() <= height.
Digest decided_at(const Validator& self, Height height);
bool extends_chain(const Validator& self, const Block& block);

// checkpoints.cpp
void handle(const Node& node, ProcessId from, const Signed<Claim>& claim);
void handle(const Node& node, ProcessId from, const Checkpoint& checkpoint);
// REQUIRES: the block of that height was the last to be executed.
bool take_snapshot_if_due(const Node& node, Height height);
void claim_snapshot(const Node& node);
void prune(Durable& durable, const Checkpoint& checkpoint);
// Rebuilds the registers from what is durable.
void restore(const Node& node);

// gossip.cpp
void handle(const Node& node, ProcessId from, const Status& status);
void handle(const Node& node, ProcessId from, const Commits& message);
void handle(const Node& node, ProcessId from, const Fork& fork);
void on_status_due(const Node& node);

}  // namespace parley::tendermint
