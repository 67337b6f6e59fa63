// States the instance of a trace, and the faults that led to its violation.
#pragma once

#include <set>
#include <string>

#include "experiment/traces/causality.hpp"
#include "explain/explanation.hpp"

namespace parley::explain {

// Those that the header or the fault plan calls faulty, ascending.
std::vector<std::uint32_t> faulty_in(const world::Trace& trace);

// Those whose only strategy is `crash`.
std::set<std::uint32_t> crash_only_in(const world::Trace& trace);

// As in "bracha, n=4, t=1, sender=3; faulty: p3 (equivocate)".
std::string configuration_of(const world::Trace& trace);

// The forged messages that arrive in `steps`, the crashes among them, and what was withheld.
Section describe_faults(const world::Trace& trace, const traces::Causality& causality,
                        const std::vector<Tampering>& tamperings, const std::vector<bool>& steps,
                        const traces::TypedValues* typed = nullptr);

}  // namespace parley::explain
