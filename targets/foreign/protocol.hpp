// A deterministic foreign program as a protocol, so that the common campaign, shrinker and replay run it. A node's
// state is a hash of its inputs; its handlers forward each event to a process of the NodePool. Clients and services
// are ordinary processes.
#pragma once

#include <functional>

#include "experiment/experiment.hpp"
#include "experiment/traces/foreign_body.hpp"
#include "faults/plan.hpp"
#include "net/foreign/node_pool.hpp"
#include "targets/foreign/workloads/monitor.hpp"

namespace parley::foreign {

// Makes the protocol known to find_protocol.
void register_protocol();

// Throws InputError.
Instance instance_of(const Experiment& experiment);

// What the faults twins and mutate make of the Byzantine node; empty without them.
faults::FaultPlan byzantine_plan(const Instance& instance);

// While one lives, the protocol's handlers use its pool. A protocol table has no other way to reach the command line.
class Attachment {
 public:
  Attachment(const Program& program, const Roster& roster);
  // With the tracer, if the instance has one. Throws EnvironmentError if this build has none.
  Attachment(const Program& program, const Instance& instance);
  ~Attachment();
  Attachment(const Attachment&) = delete;
  Attachment& operator=(const Attachment&) = delete;

  NodePool pool;
  std::function<void(ProcessId, const Output&)> observer;  // optional; for single runs
};

}  // namespace parley::foreign
