// Traces of another release. Where a handler has been corrected since, the file is still the record of what happened.
#pragma once

#include <filesystem>

#include "experiment/result.hpp"
#include "net/world/trace.hpp"

namespace parley::targets {

bool is_of_other_release(const std::filesystem::path& trace_file);

// For a replay that diverges: adds the length and the verdict of the run as `recorded` has them.
void report_as_recorded(const world::Trace& recorded, VerbResult& result);

}  // namespace parley::targets
