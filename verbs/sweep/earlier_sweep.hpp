// The files of the sweep that an output folder already has.
#pragma once

#include <filesystem>
#include <string>

namespace parley::verbs {

// The folder in which an unfinished sweep of real runs keeps their results.
inline constexpr const char* kUnfinishedRuns = ".parley-unfinished";

// The verb that made it; empty if there is none.
std::string verb_of_sweep_in(const std::filesystem::path& out);

// Moves it aside with its tables, figures and runs. The runs stay while they can be resumed. A sweep that `measures`
// needs the names of the tables and figures, whoever wrote those. Throws EnvironmentError.
void move_sweep_aside(const std::filesystem::path& out, bool measures = false);

}  // namespace parley::verbs
