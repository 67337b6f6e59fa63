// What the command adds to the result of an engine.
#pragma once

#include "verbs/attack/attack_command.hpp"
#include "verbs/command/command.hpp"

namespace parley::verbs {

// Adds the command line, the settings that the verb does not read, and what the verb never covers. With --require, a
// result that is too weak gets an unknown verdict. Call it before a result is shown; a second call adds nothing.
void settle_result(const Command& command, VerbResult& result);

// Whether the user has said how long a campaign is to take.
inline bool has_own_budget(const Command& command) {
  return command.runs || command.effort || command.own<AttackCommand>().time_limit || command.timeout_seconds > 0;
}

}  // namespace parley::verbs
