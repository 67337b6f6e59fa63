// A trace as events of the reference interpreter, whichever engine wrote it.
#pragma once

#include <vector>

#include "experiment/experiment.hpp"
#include "faults/mixed.hpp"
#include "net/world/trace.hpp"
#include "net/world/world.hpp"
#include "protocols/core/erased.hpp"

namespace parley::explain {

using Scripted = faults::Mixed<Erased>;
using ScriptEvent = world::Event<Scripted>;
using ScriptWorld = world::World<Scripted>;

struct Script {
  Scripted::Config config;
  ProcessSet correct = {};
  std::vector<ScriptEvent> events = {};  // with the failing one; ends before one that is not of this protocol

  // `table` must outlive every value that its handlers make.
  void use_handlers_of(const ProtocolTable& table);
};

// Throws InputError.
Script script_of(const Experiment& experiment, const world::Trace& trace);

}  // namespace parley::explain
