// A validator's handlers. After each of them, advance() grows the DAG and proposes what is due.
#pragma once

#include "protocols/consensus/bullshark/bullshark.hpp"

namespace parley::bullshark {

struct Node {
  const Config& config;
  Validator& self;
  Context<Protocol>& context;
  Committee committee = config;
};

inline consensus::WindowPart<Context<Protocol>> batch_window(const Node& node) {
  return {node.self.window, node.config.status_ticks, node.context};
}

// dag.cpp
void handle(const Node& node, ProcessId from, const Vertex& vertex);
void handle(const Node& node, ProcessId from, const Signed<Ack>& ack);
void handle(const Node& node, ProcessId from, const Certificate<Ack>& acks);
void handle(const Node& node, ProcessId from, const CertifiedVertex& certified);
void advance(const Node& node);
// Asks for acknowledgements of its own vertex, unless that is certified.
void publish(const Node& node);
void keep(const Node& node, Record record);
const Layer& layer_of(const Validator& self, Round round);

// parents.cpp
bool has_parents(const Validator& self, const Vertex& vertex);
void fetch_parents(const Node& node, ProcessId holder, const Vertex& vertex);
void handle(const Node& node, ProcessId from, const Fetch& fetch);

// ordering.cpp
ProcessId leader_of(const Node& node, Round round);
// The authors of the next round whose vertices have an edge to the anchor of `round`.
ProcessSet voters_for(const Node& node, Round round);
void try_to_commit(const Node& node, Round round);

// checkpoints.cpp
void handle(const Node& node, ProcessId from, const Signed<Claim>& claim);
void handle(const Node& node, ProcessId from, const Checkpoint& checkpoint);
void handle(const Node& node, ProcessId from, const Status& status);
void take_snapshot(const Node& node);
// Goes on from the durable checkpoint, and orders what the DAG has after it.
void restore(const Node& node);
void on_status_due(const Node& node);

}  // namespace parley::bullshark
