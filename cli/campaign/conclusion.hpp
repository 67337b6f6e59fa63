// The last lines of a campaign: its verdict, what was tested, and what to try next.
#pragma once

#include "cli/command.hpp"
#include "experiment/driver/journal.hpp"

namespace parley::cli {

// A sweep, or a test of several files, has a journal for each.
std::string conclusion_text(const Command& command, const VerbResult& result,
                            const std::vector<driver::Journal>& journals);

}  // namespace parley::cli
