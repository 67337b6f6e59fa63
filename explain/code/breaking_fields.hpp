// Finds the fields that break an invariant: if the last step's change of such a field is undone, the invariant holds.
#pragma once

#include "explain/code/script.hpp"
#include "explain/code_report.hpp"

namespace parley::explain {

// The innermost such fields, at the first step that breaks one of `wanted`.
std::vector<BlockingField> find_breaking_fields(const Script& script, PropertySet wanted);

}  // namespace parley::explain
