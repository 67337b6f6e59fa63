// Adds batches up to one result.
#pragma once

#include "verbs/driver/driver.hpp"

namespace parley::driver {

// Its verdicts, metrics, lines and scope.
void add_batch(const Route& route, const Batch& batch, Journal& journal);

VerbResult result_of(const Route& route, const Plan& plan, const Journal& journal, Ending ending);

// By the name of the first limit in a scope.
Ending ending_named(std::string_view name);

}  // namespace parley::driver
