// Reads the functions whose coverage a program reports.
#pragma once

#include "support/place.hpp"
#include "targets/hosted/schema.hpp"

namespace parley::hosted {

faults::ReportedFunction read_function(const faults::Place& place);

}  // namespace parley::hosted
