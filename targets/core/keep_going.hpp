// attack --keep-going: campaigns one after another within one budget, and their distinct findings.
#pragma once

#include "verbs/core/protocol_entry.hpp"

namespace parley::cli {

using OneAttack = std::function<VerbResult(const Experiment&, const VerbOptions&)>;

VerbResult keep_attacking(Experiment experiment, VerbOptions verb, const OneAttack& attack);

}  // namespace parley::cli
