// The figures of one real run, for the page of a local `up` or `load` and for each run on the page of a sweep.
#pragma once

#include <string>
#include <vector>

#include "deploy/cluster/life_cycle.hpp"
#include "explain/views/curves.hpp"

namespace parley::cli {

// `operations` is as describe_operations() gives it. The charts are SVG documents, and empty without anything to draw.
std::string throughput_svg(const nlohmann::json& operations, std::vector<explain::chart::Mark> faults);
std::string distribution_svg(const nlohmann::json& operations);

// The page of a run on this machine.
std::string run_page(const VerbResult& result);

}  // namespace parley::cli
