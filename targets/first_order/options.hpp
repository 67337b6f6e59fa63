// The target of first-order models (.pyv). This header declares its options, and first_order_run.hpp keeps a violation
// in a file and replays it.
#pragma once

#include <atomic>

#include "targets/core/target.hpp"
#include "verbs/conform/first_order/plugin.hpp"

namespace parley::targets {

// Throws InputError if the extension is that of no model format.
bool is_first_order_model(const std::filesystem::path& file);

// Whether the command names .pyv models. Throws InputError if it mixes them, or their options, with automata.
bool names_first_order_models(const Command& command);

extern const TargetType kFirstOrderTarget;

// The entry point. Throws InputError.
Target open_first_order(Command command);

struct FirstOrderPlugin : verbs::FirstOrderEngines {
  decltype(&open_first_order) open = open_first_order;
};

}  // namespace parley::targets
