// MPI ranks compare their code and inputs before they share any work. All calls are collective, throw EnvironmentError
// on every rank if two differ, and do nothing in a single process. Paths may differ; contents may not.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "verbs/sweep/sweep.hpp"

namespace parley::verbs {

void require_same_text(std::string_view what, const std::string& text);
void require_same_file(std::string_view what, const std::filesystem::path& file);

// The program, the experiments, the files that they name, and their modules.
void require_same_job(const Experiment& experiment, bool uses_probe);
void require_same_job(const std::vector<SweepPoint>& points);

// Of the experiment and of its module, by what people call them. This one is not collective.
std::map<std::string, std::string> digests_of_job(const Experiment& experiment);

}  // namespace parley::verbs
