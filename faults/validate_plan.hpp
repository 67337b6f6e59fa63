// Whether a plan fits a protocol: what the reader of plans, which knows no protocol, cannot tell.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "faults/attack.hpp"
#include "faults/plan.hpp"
#include "protocols/core/process.hpp"

namespace parley::faults {

// Why `plan` cannot be carried out on the protocol; the parameter is a path such as
// "faults/byzantine/0/strategies/1/messages".
std::optional<ConfigProblem> validate_plan(const ProtocolFacts& facts, const FaultPlan& plan, std::uint32_t processes);

template <Process P>
std::optional<ConfigProblem> validate_plan(const FaultPlan& plan, std::uint32_t processes) {
  return validate_plan(kFactsOf<P>, plan, processes);
}

}  // namespace parley::faults
