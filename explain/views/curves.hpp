// Draws every chart with two numeric axes: a frame, a marker shape for each colour, and a legend above.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explain/views/chart_parts.hpp"

namespace parley::explain::chart {

struct CurvePoint {
  Sample sample;
  double x_margin = 0;  // half of the confidence interval of x
};

// Its points are joined in their order, so it may turn back.
struct Curve {
  std::string name;
  std::size_t colour = 0;
  std::size_t dashes = 0;  // 0: a solid line with filled markers
  std::vector<CurvePoint> points = {};
  bool is_scatter = false;                // small dots, not joined
  std::vector<std::size_t> crossed = {};  // the points that are drawn as a cross
};

// An event at some x.
struct Mark {
  double x = 0;
  std::string text;
};

// A shaded range of x, with a bar in its lane above the frame.
struct Span {
  double from = 0;
  double to = 0;
  std::string lane;
  std::string text;
};

struct CurveChart {
  Quantity value;
  Quantity x;
  std::vector<Curve> curves = {};
  std::vector<Mark> marks = {};
  bool is_timeline = false;  // flat, without markers, and linear in x
  std::vector<Span> spans = {};
  std::optional<Axis> x_axis = {};
  std::optional<Axis> y_axis = {};
  std::string cross_name = {};  // what a cross means, for the legend
};

// An axis that is not given starts at 0, or is logarithmic if its values span more than a factor of 12.
std::string draw_curves(const CurveChart& chart);

}  // namespace parley::explain::chart
