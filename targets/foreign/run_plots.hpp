// Latency and rate over the time of a run, with its faults shaded.
#pragma once

#include "targets/foreign/figures/record.hpp"

namespace parley::targets {

// Sections for page_html(). REQUIRES: the record has a call.
std::string run_plots(const foreign::RunRecord& record, const foreign::Instance& instance);

}  // namespace parley::targets
