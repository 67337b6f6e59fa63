// Finds the fields that a stall depends on: if the last change of such a field is undone, the run makes progress.
#pragma once

#include "explain/code/script.hpp"
#include "explain/code_report.hpp"

namespace parley::explain {

// The run has settled after `settled` steps. The experiments take about `budget` steps in all.
std::vector<BlockingField> find_blocking_fields(const Script& script, PropertySet unfulfilled, std::size_t settled,
                                                std::size_t budget);

}  // namespace parley::explain
