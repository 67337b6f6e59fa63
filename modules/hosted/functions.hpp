// Reads the functions whose coverage a program reports.
#pragma once

#include "modules/hosted/schema.hpp"
#include "support/place.hpp"

namespace parley::hosted {

faults::ReportedFunction read_function(const support::Place& place);

}  // namespace parley::hosted
