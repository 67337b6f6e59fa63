// Experiments over plain models: {"system": NAME, "parameters": {...}} instead of a protocol. They can be explored, and
// what the explorer found can be replayed.
#pragma once

#include <memory>

#include "checker/explore/walk.hpp"
#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "modules/plugin.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// REQUIRES: experiment.is_plain. All throw InputError when the system or a parameter is unknown.
VerbResult explore_plain(const Experiment& experiment, const VerbOptions& verb);
VerbResult replay_plain(const Experiment& experiment, const world::Trace& trace);
std::unique_ptr<explore::Walk> walk_plain(const Experiment& experiment);

struct PlainPlugin : modules::Plugin {
  static constexpr const char* kName = "plain";
  decltype(&explore_plain) explore = explore_plain;
  decltype(&replay_plain) replay = replay_plain;
  decltype(&walk_plain) walk = walk_plain;
};

}  // namespace parley::verbs
