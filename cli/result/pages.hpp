// The pages that are drawn from a result, whatever its target.
#pragma once

#include "targets/core/outcome.hpp"

namespace parley::cli {

// Writes the page that the outcome asks for, and says where it is. REQUIRES: the result is settled. Throws
// EnvironmentError.
void write_pages(const Command& command, const targets::VerbOutcome& outcome);

// Leaves kSweepTable, kSweepObject and kSweepPage in `folder`. Returns their paths. Throws EnvironmentError.
std::vector<std::filesystem::path> store_sweep(const VerbResult& result, const std::filesystem::path& folder);

}  // namespace parley::cli
