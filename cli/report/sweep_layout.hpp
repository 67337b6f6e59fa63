// Chooses the axes and series that show a sweep, from the parameters that vary between its points.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace parley::cli {

// Points that agree on every parameter except the panel's axis.
struct PanelSeries {
  std::string name;    // "n = 4, network/loss = 0.1"
  std::string values;  // "4, 0.1"
  std::vector<std::size_t> points = {};
};

// One chart per metric.
struct Panel {
  std::string axis = {};
  std::vector<double> x = {};  // by point; empty when no numeric parameter varies
  std::vector<std::string> series_by = {};
  std::vector<PanelSeries> series = {};
};

struct SweepLayout {
  std::vector<Panel> panels;           // every point is in at least one
  std::vector<std::string> dependent;  // parameters that vary, but only together with those of the panels
};

// `points` is the non-empty list of sweep.json. A grid of parameters gives one panel; a sweep that varies one parameter
// at a time gives one for each. Throws json::exception for any other JSON value.
SweepLayout lay_out_sweep(const nlohmann::json& points);

}  // namespace parley::cli
