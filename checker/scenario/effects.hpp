// A handler's effects as a scenario writes them, such as [{persist: Voted}, {send: Vote{view: 2}, to: p0}].
#pragma once

#include "checker/campaign/model/execution.hpp"
#include "checker/scenario/term.hpp"

namespace parley::scenario {

Term effect_term(const Effect<faults::campaign::Faulty>& effect);

// Why no list of the protocol's effects can match; empty if one can.
std::string effects_misfit(const Term& pattern, const ProtocolTable& table);

}  // namespace parley::scenario
