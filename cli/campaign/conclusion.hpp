// What a campaign adds to the last lines of a verb: its findings, and what to try next.
#pragma once

#include "cli/result/ending.hpp"
#include "verbs/driver/journal.hpp"

namespace parley::cli {

// A sweep, or a test of several files, has a journal for each.
ClosingRemarks campaign_remarks(const Command& command, const VerbResult& result,
                                const std::vector<driver::Journal>& journals);

}  // namespace parley::cli
