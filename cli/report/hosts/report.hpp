// The page, figures and tables of real runs.
#pragma once

#include <filesystem>
#include <vector>

#include "experiment/result.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::cli::hosts {

// `sweep` has the results of the first of `points`. Returns the page. Throws EnvironmentError.
std::filesystem::path write_report(const std::vector<SweepPoint>& points, const VerbResult& sweep,
                                   const std::filesystem::path& out);

}  // namespace parley::cli::hosts
