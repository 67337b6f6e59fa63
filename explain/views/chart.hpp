// Charts as SVG documents that need no style sheet, so the same text serves a page and a download.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace parley::explain::chart {

// A mean with its confidence interval.
struct Sample {
  double x = 0;
  double mean = 0;
  double low = 0;
  double high = 0;
};

struct Series {
  std::string name;
  std::vector<Sample> samples;
};

struct Quantity {
  std::string name = {};
  std::string unit = {};  // empty: unknown or none

  std::string label() const { return unit.empty() ? name : name + " (" + unit + ")"; }
};

struct Chart {
  Quantity value;
  Quantity x = {};
  Quantity rows = {};  // what distinguishes the series, for a heat map
  std::vector<Series> series = {};
};

// A line chart with more series than this repeats its colours.
inline constexpr std::size_t kColours = 8;

// One line per series. The x axis is logarithmic when the x values grow geometrically.
std::string lines(const Chart& chart);

// One row per series, one column per x value.
std::string heat_map(const Chart& chart);

// One labelled row per series, for categories; x is not used.
std::string dot_plot(const Chart& chart);

// The chart as HTML, with a link that saves it as `name`.svg.
std::string figure(const std::string& svg, const std::string& name);

}  // namespace parley::explain::chart
